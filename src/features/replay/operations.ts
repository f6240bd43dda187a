import { defineOperation } from '../../runner/operation.ts';

export const replayOperation = defineOperation(() => import('./run.ts'));
export const settingsOperation = defineOperation(() => import('./settings.ts'));
