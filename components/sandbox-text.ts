/** Texts about the sandbox (the practice cluster of `etcd-wizard try`), shared by the app and the plain-text menu. */

import { basename, dirname } from 'node:path';
import { t } from '../src/base/language.ts';
import type { Sandbox } from '../src/health/types.ts';

export const describeAccess = ({ endpoints, files: { ca, cert, key } }: Sandbox): string[] => [
  t`Endpoints: ${endpoints.join(', ')}`,
  t`Files: ${[ca, cert, key].map((path) => basename(path)).join(', ')} in ${dirname(ca)}`,
];

/** The first choice has no id, which stands for a random fault. */
export const listFaultChoices = ({ faults }: Sandbox): { id?: string; title: string }[] => [
  { title: t`Surprise me` },
  ...faults,
];

export const STOP_SANDBOX = {
  what: t`This stops the sandbox cluster and deletes its data and certificates.`,
  question: t`Stop the cluster?`,
};
