/**
 * A changed setting on a running cluster, ended at one of its steps: the cluster keeps its quorum, the next replay finishes.
 * A selection of steps; LAB_EVERY_STEP=1 tries each with both signals.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { actionsOf, errorOf, replayUntil, runUntil } from './interruption.ts';
import { Lab } from './lab.ts';
import { askEtcd, whileWriting } from './while-writing.ts';

describe('rolling change that is interrupted', () => {
  let lab: Lab;
  let heartbeat = 100;
  /** Events of an uninterrupted change. */
  let events: string[];

  /** A profile with a setting that no member has yet: every member has to be restarted for it. */
  const writeChangedProfile = () => {
    heartbeat += 1;
    return lab.controller.profile({ etcd: { extraArgs: { 'heartbeat-interval': heartbeat } } });
  };
  /** What every member runs with, by its process. */
  const readHeartbeats = () =>
    Promise.all(
      lab.hosts.map((host) =>
        host.sh(
          "tr '\\0' '\\n' </proc/$(systemctl show -p MainPID --value etcd)/environ | sed -n 's/^ETCD_HEARTBEAT_INTERVAL=//p'",
        ),
      ),
    );
  const everyStep = process.env.LAB_EVERY_STEP === '1';

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3 });
    const first = await lab.run(['replay', await lab.controller.profile(), '--yes']);
    expect(first, first.stderr).toMatchObject({ code: 0 });
    const run = await lab.run(['replay', await writeChangedProfile(), '--yes', '--json']);
    expect(run, run.stdout).toMatchObject({ code: 0 });
    events = actionsOf(run).map(({ kind, state }) => `${kind} ${state}`);
    expect(events).toEqual(Array(3).fill(['files started', 'files done', 'restart started', 'restart done']).flat());
  });
  afterAll(async () => await lab?.stop());

  it.each([
    ['SIGINT', [2, 3]],
    ['SIGKILL', [7, 8]],
  ] as const)(
    'keeps the quorum and is finished by the next replay after %s',
    async (signal, selection) => {
      for (const n of everyStep ? events.map((_, index) => index + 1) : selection) {
        const profile = await writeChangedProfile();
        const ended = await replayUntil(lab.controller, profile, n, signal);
        const at = `${n}, ${events[n - 1]}:\n${ended.stdout}${ended.stderr}`;
        if (signal === 'SIGINT' && n < events.length) {
          expect(ended, at).toMatchObject({ code: 130 });
          expect(errorOf(ended), at).toMatchObject({ code: 'interrupted', partial: true });
          for (const host of lab.hosts) expect(await host.exists('/run/etcd-wizard.lock'), at).toBe(false);
        }
        // The member that was being restarted may still be on its way; the others never stopped.
        const health = await lab.run(['health', profile, '--once', '--json']);
        expect(JSON.parse(health.stdout).state, `${at}\n${health.stdout}`).toMatch(/^(healthy|degraded)$/);
        const next = await lab.run(['replay', profile, '--yes']);
        expect(next, `${at}\n${next.stdout}${next.stderr}`).toMatchObject({ code: 0 });
        expect(await readHeartbeats(), at).toEqual(Array(3).fill(`${heartbeat}\n`));
        const again = await lab.run(['replay', profile]);
        expect(again.stdout, at).toContain('nothing to do');
      }
    },
    900_000,
  );

  it('defrag brings a full database back under a writing client, also after it was killed', async () => {
    const profile = await lab.controller.profile({
      etcd: { extraArgs: { 'heartbeat-interval': heartbeat, 'quota-backend-bytes': 16 * 2 ** 20 } },
    });
    expect(await lab.run(['replay', profile, '--yes'])).toMatchObject({ code: 0 });
    expect(await lab.run(['certs', 'export', profile, '--client', 'root', '--out', 'root'])).toMatchObject({ code: 0 });
    const value = 'x'.repeat(100_000);
    for (let n = 0; !(await askEtcd(lab, 'alarm', 'list')).includes('NOSPACE'); n += 1)
      await askEtcd(lab, 'put', `fill/${n % 10}`, value);

    await lab.host(2).sh('systemctl stop etcd');
    const refused = await lab.run(['defrag', profile, '--yes']);
    expect(refused, refused.stdout).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('pi3 does not currently participate'),
    });
    await lab.host(2).sh('systemctl start etcd');

    await whileWriting(lab, async () => {
      // The compaction, then the first member that is defragmented.
      const killed = await runUntil(lab.controller, ['defrag', profile, '--yes', '--json'], 3, 'SIGKILL');
      expect(killed.sent, killed.stdout).toBe(true);
      const done = await lab.run(['defrag', profile, '--yes']);
      expect(done, done.stderr).toMatchObject({
        code: 0,
        stdout: expect.stringContaining('etcd is accepting writes again.'),
      });
      expect(done.stdout + done.stderr).not.toMatch(/(free|out of) disk space/i);
      const countWritten = async () => (await askEtcd(lab, 'get', 'write/', '--prefix', '--keys-only')).length;
      await expect.poll(countWritten, { timeout: 30_000 }).toBeGreaterThan(50);
      return done;
    });
    expect((await lab.run(['defrag', profile, '--usage'])).stdout).toMatch(/^fill\/… +10 +97\d KiB/m);
  });
});
