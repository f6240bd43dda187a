/** A rescue whose newest data is in a recovery kit, on a fake cluster. */
import { expect, it } from 'vitest';
import { findFilesWith } from '../../support/find-files.ts';
import { Disaster, RESCUE } from './disaster.ts';

const cluster = new Disaster();
const env = { ETCD_WIZARD_PASSPHRASE: 'correct horse battery' };
const SECRET = 'the stored secret';

it('takes the kit if it has the passphrase, stops otherwise, and keeps no decrypted copy', async () => {
  cluster.etcd.keys.set('app/password', SECRET);
  await cluster.expectRun('snapshot save lab --to kit --with-state', 0, [], { env });
  await cluster.loseMajority();
  cluster.disks.set('pi1', { revision: 5 });
  await cluster.expectRun(RESCUE, 64, '--passphrase-file');
  await cluster.expectRun(RESCUE, 65, 'passphrase is wrong', { env: { ETCD_WIZARD_PASSPHRASE: 'mistyped horse' } });
  await cluster.expectRun(`${RESCUE} --passphrase-file missing.txt`, 65, 'move the kit away');
  expect((await cluster.state.read()).restore).toBeUndefined();
  expect(await cluster.expectRun(`${RESCUE} --json`, 0, '.tar.age', { env })).not.toContain('backup-unused');
  expect(findFilesWith(SECRET, [cluster.path])).toEqual([]);
});
