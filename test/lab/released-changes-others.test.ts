/** The changes that `released-changes.test.ts` kills in 1.0, killed in the releases before it. */
import { RESTORE, ROTATE_CA, testChanges, UNINSTALL } from './released-changes.ts';

await testChanges({ '34db9607': [RESTORE, ROTATE_CA, UNINSTALL], '40685530': [ROTATE_CA] });
