import { defineOperation } from '../../runner/operation.ts';

export const upgradeOperation = defineOperation(() => import('./run.ts'));
