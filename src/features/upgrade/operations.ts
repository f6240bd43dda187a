import { defineOperation } from '../../runner/operation.ts';

/** The upgrade for the command line, the menu and the app. Its code is loaded on first use. */
export const upgradeOperation = defineOperation(() => import('./run.ts'));
