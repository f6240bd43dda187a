/** Confirmation text that all front ends show before deleting a saved profile. */
import { t } from '../base/language.ts';
export const describeDeletion = (name: string): { what: string; question: string } => ({
  what: t`This deletes the saved profile ${name}. The hosts, the cluster and its certificates are not affected.`,
  question: t`Delete profile ${name}?`,
});
