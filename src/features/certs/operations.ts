import { defineOperation } from '../../runner/operation.ts';

/** The operations behind `certs revoke` and `certs rotate-ca`. Their code is loaded on first use. */
export const revokeOperation = defineOperation(() => import('./revoke/run.ts'));
export const rotateCaOperation = defineOperation(() => import('./rotate-ca/run.ts'));
