import { defineOperation } from '../../../runner/operation.ts';

export const connectOperation = defineOperation(() => import('./run.ts'));
