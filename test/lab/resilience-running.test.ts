/** A running cluster whose hosts are off, stopped, without their log, or lose their power all at once. */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import type { Result } from '../setup/process.ts';
import { waitFor } from '../setup/process.ts';
import { cable } from './faults.ts';
import { Lab } from './lab.ts';
import { expectHealthy, expectNothingToDo, stopsOf } from './outcome.ts';

/** What a replay writes to on a host. */
const WATCHED = ['/etc/etcd', '/etc/systemd/system', '/var/backups', '/run/etcd-wizard.lock'];

let lab: Lab;
let profile: string;
beforeAll(async () => {
  lab = await Lab.start({ hosts: 3 });
  profile = await lab.controller.profile();
  const replay = await lab.run(['replay', profile, '--yes']);
  expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
});
afterAll(async () => await lab?.stop());

const readFileTrees = (hosts = lab.hosts) => Promise.all(hosts.map((host) => host.tree(...WATCHED)));
/** When each member's process began: the same number means that it was left alone. */
const processes = () =>
  Promise.all(lab.hosts.map((host) => host.sh('systemctl show -p ExecMainStartTimestampMonotonic --value etcd')));

/** The next replay finishes the work, and one more finds nothing to do. */
async function expectRecovery(after: Result): Promise<void> {
  const next = await lab.run(['replay', profile, '--yes']);
  expect(next, `${after.stdout}${after.stderr}\n${next.stdout}${next.stderr}`).toMatchObject({ code: 0 });
  await expectHealthy(lab, profile);
  await expectNothingToDo(lab, profile);
}

describe('running cluster', () => {
  it('makes replay stop with 1 and health report degraded with 3 when a host is off', async () => {
    const before = await readFileTrees(lab.hosts.slice(0, 2));
    await cable(lab.host(2), 'down');
    const replay = await lab.run(['replay', profile, '--yes']);
    const health = await lab.run(['health', profile, '--once', '--json']);
    await cable(lab.host(2), 'up');
    expect(replay, replay.stderr).toMatchObject({ code: 1 });
    expect(replay.stderr).toContain('pi3 could not be reached.');
    expect(replay.stderr).toContain('The cluster itself is running (2 of 3 members)');
    expect(replay.stderr).toContain(`member replace ${profile} pi3 --address 10.77.0.13`);
    expect(health).toMatchObject({ code: 3 });
    expect(JSON.parse(health.stdout)).toMatchObject({ state: 'degraded', up: 2 });
    expect(await readFileTrees(lab.hosts.slice(0, 2))).toEqual(before);
    // The member that comes back may cost an election: that is waited for, not reported.
    await expectRecovery(replay);
  });

  it('gets a manually stopped member started by replay, and nothing else changed', async () => {
    await lab.host(1).sh('systemctl stop etcd');
    const before = { trees: await readFileTrees(), times: await processes() };
    const replay = await lab.run(['replay', profile, '--yes', '--json']);
    expect(replay, replay.stdout).toMatchObject({ code: 0 });
    expect(replay.stdout.match(/"type":"action","id":"[^"]*"/g)).toEqual(
      Array(2).fill('"type":"action","id":"restart:pi2"'),
    );
    expect(await readFileTrees()).toEqual(before.trees);
    const [pi1, pi2, pi3] = await processes();
    expect([pi1, pi3]).toEqual([before.times[0], before.times[2]]);
    expect(pi2).not.toBe(before.times[1]);
  });

  it('is left unchanged by replay while a member’s log is missing, and fully started once it is back', async () => {
    const log = '/var/lib/etcd/homelab/member/wal';
    await lab.host(1).sh(`systemctl stop etcd; mv ${log} /root/wal`);
    for (const down of [[], [0, 2]]) {
      for (const index of down) await lab.host(index).sh('systemctl stop etcd');
      const before = await readFileTrees();
      const replay = await lab.run(['replay', profile, '--yes', '--json']);
      expect(replay, replay.stdout).toMatchObject({ code: 1 });
      const remedy = expect.arrayContaining([`etcd-wizard member replace ${profile} pi2 --address 10.77.0.12`]);
      expect(stopsOf(replay)).toMatchObject([{ id: 'wal-lost', hosts: ['pi2'], remedy }]);
      expect(await readFileTrees()).toEqual(before);
      expect((await lab.host(1).exec('systemctl is-active etcd')).stdout).toBe('inactive\n');
    }
    await lab.host(1).sh(`mv /root/wal ${log}`);
    const replay = await lab.run(['replay', profile, '--yes', '--json']);
    expect(replay, replay.stdout).toMatchObject({ code: 0 });
    expect(new Set(replay.stdout.match(/"type":"action","id":"[^"]*"/g))).toEqual(
      new Set(['pi1', 'pi2', 'pi3'].map((name) => `"type":"action","id":"start:${name}"`)),
    );
  });

  it('recovers with its data after all hosts lose power and get their addresses 20 s late', async () => {
    const bundle = join(lab.controller.home, 'root-bundle');
    await rm(bundle, { recursive: true, force: true });
    await lab.run(['certs', 'export', profile, '--client', 'root', '--out', bundle]);
    const { etcdctl } = await etcdBinaries('3.5');
    const etcd = (...args: string[]) =>
      lab.controller.exec(etcdctl, [
        `--endpoints=${lab.hosts.map(({ address }) => `https://${address}:2379`).join(',')}`,
        ...[`--cacert=${bundle}/ca.pem`, `--cert=${bundle}/root.pem`, `--key=${bundle}/root-key.pem`],
        ...args,
      ]);
    expect(await etcd('put', 'kept', 'through the power cut')).toMatchObject({ code: 0 });
    await lab.powerCut();
    await lab.boot({ addressAfterMs: 20_000 });
    await waitFor(
      'the cluster is healthy again',
      async () => (await lab.run(['health', profile, '--once'])).code === 0,
      90_000,
      1000,
    );
    expect((await etcd('get', 'kept', '--print-value-only')).stdout).toBe('through the power cut\n');
    await expectNothingToDo(lab, profile);
    expect(
      await readFile(join(lab.controller.home, '.local/state/etcd-wizard/homelab/journal.ndjson'), 'utf8'),
    ).not.toContain('PRIVATE KEY');
  });
});
