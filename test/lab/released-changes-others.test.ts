/** The changes that `released-changes.test.ts` kills, killed in the other releases. */
import { RESTORE, ROTATE_CA, testChanges, UNINSTALL } from './released-changes.ts';

await testChanges({
  '34db9607': [RESTORE, ROTATE_CA, UNINSTALL],
  '40685530': [ROTATE_CA],
  '6eda1390': [ROTATE_CA],
  '9c78cbe7': [RESTORE, UNINSTALL],
});
