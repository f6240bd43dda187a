/** Names of steps in the user's language. */
import { t } from './language.ts';

/** By the step's name in errors and JSON, which is the same in every language. */
const STEPS: Readonly<Record<string, string>> = {
  check: t`check`,
  clock: t`clock`,
  connecting: t`connecting`,
  files: t`files`,
  'find etcd': t`find etcd`,
  install: t`install`,
  membership: t`membership`,
  mend: t`repair`,
  preflight: t`preflight`,
  proof: t`verify`,
  'reading the SSH key': t`reading the SSH key`,
  renew: t`renew`,
  restart: t`restart`,
  start: t`start`,
  stop: t`stop`,
  user: t`user`,
};

export const formatStep = (step: string): string => STEPS[step] ?? step;
