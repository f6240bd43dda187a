/** How a rescue reads the hosts that it leaves out. The hosts are fakes. */
import { expect, it } from 'vitest';
import { readLeftOut } from '../../../src/features/rescue/left-out.ts';
import { openProfile } from '../../../src/profile/store.ts';
import { CAUTIOUS, fakeIo } from '../../commands/app/fake-io.ts';
import { Disaster } from './disaster.ts';

const cluster = new Disaster();
const UNREAD = { host: 'pi2', problem: expect.any(String) };

it.each<[string, () => unknown, object[]]>([
  ['is up', () => cluster.disks.set('pi2', { revision: 40 }), [{ host: 'pi2', content: { revision: 40 } }]],
  ['is off', () => cluster.stopSsh('pi2'), []],
  ['has no data', () => cluster.data.delete('pi2'), []],
  ['refuses the login', () => Object.assign(cluster.hosts.pi2, { refusesLogins: true }), [UNREAD]],
  ['cannot read its disk', () => cluster.disks.set('pi2', { code: 1 }), [UNREAD]],
])('reports what may be lost with a host that %s', async (_title, edit, readings) => {
  await edit();
  const io = fakeIo(cluster.path);
  const rescue = { io, loaded: await openProfile(io, 'lab'), run: { interaction: CAUTIOUS, signal: io.signal } };
  expect(await readLeftOut(rescue as never, ['pi2'])).toMatchObject(readings);
});
