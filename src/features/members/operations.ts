import { defineOperation } from '../../runner/operation.ts';

/** The operation behind the `member` commands. Its code is loaded on first use. */
export const membersOperation = defineOperation(() => import('./run.ts'));
