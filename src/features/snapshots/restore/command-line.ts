import { quoteAll } from '../../../base/quote.ts';

/** The flags of `snapshot restore` that a repeated command has to keep. */
export interface RestoreConsents {
  over?: string;
  otherCluster?: boolean;
  skipRevocations?: boolean;
  takeOver?: string[];
}

export const formatRestoreCommand = (
  reference: string,
  path: string,
  { over, otherCluster, skipRevocations, takeOver = [] }: RestoreConsents,
): string =>
  quoteAll([
    ...['etcd-wizard', 'snapshot', 'restore', reference, path],
    ...(over === undefined ? [] : ['--over', over]),
    ...(otherCluster ? ['--other-cluster'] : []),
    ...(skipRevocations ? ['--skip-revocations'] : []),
    ...takeOver.flatMap((host) => ['--take-over', host]),
  ]);
