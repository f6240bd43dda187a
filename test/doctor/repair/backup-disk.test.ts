/** A repair on hosts whose /var/backups belongs on a separate disk. The evidence is a fake. */
import { expect, it } from 'vitest';
import { NoStepsError } from '../../../src/doctor/repair/plan/change.ts';
import type { Repair } from '../../../src/doctor/repair/plan/repair.ts';
import type { Break } from '../clusters/break.ts';
import { planProgramRepair } from './failing-program.ts';
import { plan, trustsOtherCa } from './plans.ts';

const expectsDisk =
  (name: string, point: string, mounted: string[] = [], realPath = '/var/backups'): Break =>
  ({ evidence }) => {
    const member = evidence.members.find((each) => each.name === name) ?? expect.fail(name);
    const disks = { mounts: [{ path: '/var/backups', realPath }], mountPoints: { mounted, inFstab: [point] } };
    Object.assign(member, { facts: { privilege: 'sudo', hostname: name, etcdProcesses: [], listeners: [], ...disks } });
  };

const listWriters = ({ steps }: Repair) =>
  steps
    .flatMap(({ tasks }) => tasks)
    .filter(({ commands }) => commands.join().includes('mkdir -p -m 700 /var/backups'));

it.each([
  ['/var/backups', '/var/backups'],
  ['/mnt/usb', '/mnt/usb'],
])('a member whose disk at %s is missing gets no steps', async (point, realPath) => {
  await expect(plan(trustsOtherCa, expectsDisk('pi2', point, [], realPath))).rejects.toThrow(NoStepsError);
});

it('another missing disk does not matter', async () => {
  expect(listWriters(await plan(trustsOtherCa, expectsDisk('pi2', '/mnt/usb')))).not.toEqual([]);
});

it('the steps check a mounted disk again before they write', async () => {
  const disks = ['pi1', 'pi2', 'pi3'].map((name) => expectsDisk(name, '/var/backups', ['/var/backups']));
  const writers = listWriters(await plan(trustsOtherCa, ...disks));
  expect(writers.length).toBeGreaterThan(1);
  for (const { commands } of writers) expect(commands.join()).toMatch(/ \/var\/backups " \/proc\/mounts.*mkdir/s);
});

it('the snapshot is saved on a host that has its disk', async () => {
  const { steps } = await plan(trustsOtherCa, expectsDisk('pi1', '/var/backups'));
  expect(steps.find(({ snapshotPath }) => snapshotPath)?.host).toMatch(/pi[23]/);
});

it('a client’s host needs its disk, too', async () => {
  const planWith = (isMounted: boolean) =>
    planProgramRepair(({ failing }) => Object.assign(failing, { backupDisk: { point: '/var/backups', isMounted } }));
  await expect(planWith(true)).resolves.toBeDefined();
  await expect(planWith(false)).rejects.toThrow(NoStepsError);
});
