/** Changes that are killed in a released version. `released-changes-others.test.ts` has the other combinations. */
import { RESTORE, ROTATE_CA, testChanges } from './released-changes.ts';

await testChanges({
  '616d8f1': [{ command: 'certs renew homelab --all', killedAt: 4, named: 'replay homelab' }],
  '34db9607': [
    {
      command: 'member add homelab pi4 --address pi@10.77.0.14',
      killedAt: 10,
      named: 'member add homelab pi4',
      members: ['pi1', 'pi2', 'pi3', 'pi4'],
    },
  ],
  cf997bfa: [RESTORE],
  b2427efa: [ROTATE_CA],
});
