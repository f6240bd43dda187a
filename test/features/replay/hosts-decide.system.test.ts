/** The hosts say what is in effect, and the record only says who changed it. */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type Computer, createComputers, readFile, setUpComputers } from './sequences.ts';

const { cluster, run, edit, getSaved, readHost } = setUpComputers();
const [a, b] = createComputers();
const old = { ...b, isOld: true };

async function expectRun(computer: Computer, line: string, code = 0, part = ''): Promise<void> {
  const result = await run(computer, `${line} --accept-new-host-keys`);
  expect(result.code, result.output).toBe(code);
  expect(result.output).toContain(part);
}

it('keeps what a run by path has applied, until the saved profile pulls it', async () => {
  const own = join(cluster.path, 'own.yaml');
  edit(getSaved(a), 'names', 1, own);
  edit(own, 'keep', 5);
  await expectRun(a, `replay ${own}`);
  await expectRun(a, 'certs revoke lab app');
  await expectRun(a, 'plan lab', 1, '"profile-outdated"');
  await expectRun(a, 'profile pull lab');
  expect(readFile(getSaved(a))).toMatchObject({ names: 'n1.home', keep: '15' });
  expect(readHost('pi1')).toMatchObject({ names: 'n1.home', keep: '15' });
});

it('removes no name in a renewal', async () => {
  edit(getSaved(a), 'names', 1);
  await expectRun(a, 'replay lab');
  edit(getSaved(a), 'names', 1);
  await expectRun(a, 'certs renew lab --all', 0, '"settings-differ"');
  expect(readHost('pi1').names).toBe('n1.home');
});

it('lets every job with the same pack set its value', async () => {
  const [home, pack] = [join(cluster.path, 'b'), join(cluster.path, 'imported')];
  cpSync(home, pack, { recursive: true });
  for (const keep of ['30', '30', '10']) {
    rmSync(home, { recursive: true });
    cpSync(pack, home, { recursive: true });
    await expectRun(b, `snapshot schedule lab --keep ${keep}`);
    expect(readHost('pi1').keep).toBe(keep);
  }
});

it('neither stops an upgraded computer nor pulls what the hosts contradict', async () => {
  edit(getSaved(b), 'members', 0);
  await expectRun(old, 'member add lab pi3');
  await expectRun(old, 'snapshot schedule lab --keep 100');
  await expectRun(b, 'plan lab', 2);
  await expectRun(b, 'profile pull lab');
  expect(readFile(getSaved(b))).toEqual(readHost('pi1'));
});

it('keeps a flag in a fix that a release without a record has set', async () => {
  edit(getSaved(b), 'flag', 1);
  await expectRun(old, 'replay lab');
  await cluster.etcd.halt('pi2');
  await expectRun(a, 'doctor lab --fix');
  expect(readHost('pi1')).toMatchObject({ flag: '5001', members: 'pi1,pi2' });
});

it('gives a new member the names and flags in effect, and leaves the other members’ settings alone', async () => {
  edit(getSaved(b), 'names', 1);
  await expectRun(old, 'replay lab');
  edit(getSaved(a), 'flag', 1);
  edit(getSaved(a), 'keep', 1);
  edit(getSaved(a), 'members', 0);
  await expectRun(a, 'member add lab pi3', 0, '"settings-differ"');
  for (const name of ['pi1', 'pi3'] as const) expect(readHost(name)).toMatchObject({ names: 'n1.home', flag: '' });
  expect(readHost('pi1').keep).toBe('10');
});

it('stops an uninstall that would leave a member behind', async () => {
  edit(getSaved(a), 'members', 0);
  await expectRun(a, 'member add lab pi3');
  await expectRun(b, 'uninstall lab --confirm lab', 1, '"profile-outdated"');
  await expectRun(b, 'profile pull lab');
  await expectRun(b, 'uninstall lab --confirm lab');
  expect(cluster.etcd.isRunning('pi3')).toBe(false);
});
