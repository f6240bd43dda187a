/** Hosts that are off, lose their link or their power while a new cluster is made on them. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Result } from '../setup/process.ts';
import { cable } from './faults.ts';
import { startAgain } from './interruption.ts';
import { Lab } from './lab.ts';
import { expectHealthy, expectNothingToDo } from './outcome.ts';

/** What a replay writes to on a host. */
const WATCHED = ['/etc/etcd', '/etc/systemd/system', '/var/backups', '/run/etcd-wizard.lock'];

let lab: Lab;
let profile: string;
beforeAll(async () => {
  lab = await Lab.start({ hosts: 3 });
  profile = await lab.controller.profile();
});
afterAll(async () => await lab?.stop());

const readFileTrees = (hosts = lab.hosts) => Promise.all(hosts.map((host) => host.tree(...WATCHED)));
const started = (kind: string) => new RegExp(`"kind":"${kind}","state":"started"`);
/** The next replay finishes the work, and one more finds nothing to do. */
async function expectRecovery(after: Result): Promise<void> {
  const next = await lab.run(['replay', profile, '--yes']);
  expect(next, `${after.stdout}${after.stderr}\n${next.stdout}${next.stderr}`).toMatchObject({ code: 0 });
  await expectHealthy(lab, profile);
  await expectNothingToDo(lab, profile);
}

describe('replay of a new cluster', () => {
  it('changes nothing when a host is off and reports only that host', async () => {
    const before = await readFileTrees();
    await cable(lab.host(2), 'down');
    const replay = await lab.run(['replay', profile, '--yes']);
    await cable(lab.host(2), 'up');
    expect(replay, replay.stderr).toMatchObject({ code: 1 });
    expect(replay.stderr).toMatch(/✗ pi3 could not be reached\.\n.*(is unreachable|is not responding)/);
    expect(replay.stdout).not.toContain('peer port');
    expect(await readFileTrees()).toEqual(before);
    expect(await lab.controller.exec('ls', ['.local/state/etcd-wizard/homelab'])).not.toMatchObject({ code: 0 });
  });

  it('finishes the other hosts when one loses its network, and the next replay completes the cluster', async () => {
    const running = lab.controller.start(['replay', profile, '--yes', '--json']);
    await running.until(/"id":"files:pi3".*"state":"started"/);
    await cable(lab.host(2), 'down');
    const ended = await running.done;
    await cable(lab.host(2), 'up');
    expect(ended, ended.stdout).toMatchObject({ code: 4 });
    expect(ended.elapsedMs, 'signs of life every 10 s, three of them missed').toBeLessThan(75_000);
    expect(ended.stdout).toContain('The connection to pi3 (10.77.0.13:22) was lost.');
    expect(ended.stdout).toContain('stopped responding');
    expect(ended.stdout).toContain(`etcd-wizard replay ${profile}`);
    for (const name of ['pi1', 'pi2'])
      expect(ended.stdout).toContain(
        `{"type":"action","id":"files:${name}","host":"${name}","kind":"files","state":"done"`,
      );
    for (const index of [0, 1]) expect(await lab.host(index).exists('/run/etcd-wizard.lock')).toBe(false);
    await expectRecovery(ended);
  });

  it('reports a host that loses power while members start, and the next replay completes the cluster', async () => {
    await startAgain(lab);
    const running = lab.controller.start(['replay', profile, '--yes', '--json']);
    await running.until(started('start'));
    await lab.host(2).kill();
    const ended = await running.done;
    await lab.host(2).boot();
    expect(ended, ended.stdout).toMatchObject({ code: 4 });
    expect(ended.stdout).toContain('The connection to pi3 (10.77.0.13:22) was lost.');
    await expectRecovery(ended);
  });
});
