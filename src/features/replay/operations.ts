import { defineOperation } from '../../runner/operation.ts';

/** Makes the hosts match the profile. Its code is loaded on first use. */
export const replayOperation = defineOperation(() => import('./run.ts'));
/** Edits the profile, and applies the edit in the same run. */
export const settingsOperation = defineOperation(() => import('./settings.ts'));
