/** One member is far away: it is measured, the plan says what heartbeat and election timeout fit, and they do. */
import { readFile, writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sleep } from '../setup/process.ts';
import { Lab } from './lab.ts';
import { slowWay } from './slow-network.ts';

const FAR_MS = 200;

describe('plan for a member with high latency', () => {
  let lab: Lab;
  let profile: string;
  let recommended: Record<string, number>;
  let end: (() => Promise<void>) | undefined;

  beforeAll(async () => {
    lab = await Lab.start();
    profile = await lab.controller.profile();
    end = await slowWay(lab.host(2), lab.hosts.slice(0, 2), FAR_MS);
  });
  afterAll(async () => {
    await end?.();
    await lab?.stop();
  });

  it('reports the latency and recommends a heartbeat interval and an election timeout', async () => {
    const { stdout, stderr } = await lab.run(['plan', profile]);
    const output = stdout + stderr;
    const latencyMs = Number(/pi[12] and pi3 are (\d+) ms apart/.exec(output)?.[1]);
    // The way from here to the hosts is taken off, as far as a busy machine lets it be measured.
    expect(latencyMs, output).toBeGreaterThan(FAR_MS * 0.7);
    expect(latencyMs).toBeLessThan(FAR_MS * 2);
    expect(output).toContain('Every write also takes that long.');
    const [heartbeat, election] = ['heartbeat-interval', 'election-timeout'].map((flag) =>
      Number(new RegExp(`${flag}: (\\d+)`).exec(output)?.[1]),
    ) as [number, number];
    expect(heartbeat).toBeGreaterThanOrEqual(1.4 * latencyMs);
    expect(election).toBe(10 * heartbeat);
    recommended = { 'heartbeat-interval': heartbeat, 'election-timeout': election };
  });

  it('accepts the recommended values, with which the cluster keeps its leader', async () => {
    await writeFile(
      profile,
      JSON.stringify({ ...JSON.parse(await readFile(profile, 'utf8')), etcd: { extraArgs: recommended } }),
    );
    const plan = await lab.run(['plan', profile]);
    expect(plan.stdout + plan.stderr).not.toContain('ms apart');
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stderr).toMatchObject({ code: 0 });
    for (const host of lab.hosts)
      expect(await host.sh('tr "\\0" "\\n" </proc/$(pgrep -x etcd)/environ')).toContain(
        `ETCD_HEARTBEAT_INTERVAL=${recommended['heartbeat-interval']}\n`,
      );
    const leadership = async () => {
      const { stdout } = await lab.run(['health', profile, '--once', '--json']);
      const { leader, term, up } = JSON.parse(stdout);
      return { leader, term, up };
    };
    const before = await leadership();
    expect(before.up).toBe(3);
    // Several election timeouts.
    await sleep(6000);
    expect(await leadership()).toEqual(before);
  });
});
