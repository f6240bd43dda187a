/** The combinations of release and killed change that `released-changes.test.ts` leaves out. */
import { RESTORE, ROTATE_CA, testChanges, UNINSTALL } from './released-changes.ts';

const REPLACE = 'member replace homelab pi3 --address pi@10.77.0.14';

await testChanges({
  '34db9607': [
    { command: 'member replace homelab pi3 --address pi@10.77.0.14', killedAt: 10, named: 'member add homelab pi3' },
    RESTORE,
    ROTATE_CA,
    UNINSTALL,
  ],
  '40685530': [ROTATE_CA],
  // stranded.test.ts has its member changes.
  cf997bfa: [ROTATE_CA, UNINSTALL],
  '6eda1390': [ROTATE_CA],
  '9c78cbe7': [ROTATE_CA, RESTORE, UNINSTALL],
  f9a41ad6: [ROTATE_CA, RESTORE, UNINSTALL],
  // rescue-guards.test.ts has its rescues.
  '53b894f8': [ROTATE_CA, RESTORE, UNINSTALL],
  '27814d65': [ROTATE_CA, RESTORE, UNINSTALL],
  cb621e9b: [ROTATE_CA, RESTORE, UNINSTALL],
  f07bf974: [{ command: REPLACE, killedAt: 10, named: REPLACE }, RESTORE, ROTATE_CA],
  b2427efa: [RESTORE],
});
