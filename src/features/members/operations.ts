import { defineOperation } from '../../runner/operation.ts';

export const membersOperation = defineOperation(() => import('./run.ts'));
