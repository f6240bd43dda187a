/** Starts that go wrong on the fake cluster, and what a run reports about them. */
import { expect } from 'vitest';
import type { PreflightFinding } from '../../src/plan/finding.ts';
import { type FakeCluster, type Name, START } from '../support/fake-cluster.ts';

export const CONF = '/etc/etcd/etcd.conf';
export const REASON = 'invalid duration 9999999h';
/** Well-formed, so the plan accepts it, but too long for Go's durations. */
export const OVERFLOW = 'etcd: { extraArgs: { auto-compaction-retention: 9999999h } }';
export const OVERFLOW_SETTING = /^ETCD_AUTO_COMPACTION_RETENTION="9999999h"$/m;

/** @param effect runs in place of the host's start if it returns an answer */
export function onStart(
  cluster: FakeCluster,
  name: Name,
  effect: () => Promise<{ code: number } | undefined> | undefined,
) {
  const host = cluster.hosts[name];
  const { answer } = host;
  const starts: string[] = [];
  host.answer = async (request) => {
    if (request.script.includes('journalctl')) return { stdout: `{"level":"fatal","msg":"${REASON}"}\n` };
    if (!request.script.includes(START)) return answer(request);
    starts.push(host.files.get(CONF)?.text ?? '');
    return (await effect()) ?? answer(request);
  };
  return starts;
}

/** @param code of the service manager @returns the configuration of each start */
export const refuseStarts = (cluster: FakeCluster, name: Name, pattern: RegExp, code = 1) =>
  onStart(cluster, name, async () => {
    if (!pattern.test(cluster.hosts[name].files.get(CONF)?.text ?? '')) return undefined;
    await cluster.etcd.halt(name);
    cluster.refresh();
    return { code };
  });

export const setRevisionAtStart = (cluster: FakeCluster, name: Name, choose: () => number) =>
  onStart(cluster, name, () => {
    cluster.etcd.revision = choose();
    return undefined;
  });

export async function fail(cluster: FakeCluster, line: string) {
  const { code, stdout, stderr } = await cluster.run([...line.split(' '), '--yes', '--json']);
  const lines = `${stdout}${stderr}`.split('\n').filter((each) => each.includes('"error":{'));
  expect(lines, stdout + stderr).toHaveLength(1);
  return { exitCode: code, ...JSON.parse(lines[0] ?? '').error };
}

/** @returns the findings of the first plan, and the summary */
export async function runJson(cluster: FakeCluster, line: string, code: number) {
  const result = await cluster.run([...line.split(' '), '--json']);
  expect(result.code, result.stdout + result.stderr).toBe(code);
  const events = result.stdout
    .trim()
    .split('\n')
    .map((each) => JSON.parse(each));
  const findings: PreflightFinding[] = events.map((each) => (each.plan ?? each).findings).find(Boolean);
  return { findings, ids: findings.map(({ id }) => id), summary: `${events.at(-1).summary}` };
}
