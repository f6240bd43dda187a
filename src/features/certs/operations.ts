import { defineOperation } from '../../runner/operation.ts';

export const revokeOperation = defineOperation(() => import('./revoke/run.ts'));
export const rotateCaOperation = defineOperation(() => import('./rotate-ca/run.ts'));
