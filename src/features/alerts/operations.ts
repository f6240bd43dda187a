import { defineOperation } from '../../runner/operation.ts';

/** The `notify` operation. Its code is loaded on first use. */
export const alertsOperation = defineOperation(() => import('./run.ts'));
