import { defineOperation } from '../../runner/operation.ts';

export const alertsOperation = defineOperation(() => import('./run.ts'));
