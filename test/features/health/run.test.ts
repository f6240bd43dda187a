/** `health` of a cluster in memory: what it says, and its exit code. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { ClusterHealth } from '../../../src/health/types.ts';
import { WAIT_MS } from '../../setup/limits.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving');
const { etcd, hosts } = cluster;
const HEALTH = 'health ./lab.yaml';

const show = async (line: string) => (await cluster.show(line)).replaceAll(/ +\d+(?:\.\d)? ms +/g, '  LATENCY  ');

it('reports a cluster that is healthy, degraded or without a quorum, each with its exit code', async () => {
  const shown = [await show(HEALTH)];
  for (const member of etcd.members.toReversed()) {
    member.isDown = true;
    shown.push(await show(HEALTH));
  }
  await expect(shown.join('\n')).toMatchFileSnapshot('run.txt');
  await cluster.expectRun(`${HEALTH} --json`, 1, '{"state":"no-quorum","quorum":"0 of 2 up, quorum lost: 2 needed"');
});

it('checks the endpoints of flags or of etcdctl’s variables', async () => {
  await cluster.show('certs export ./lab.yaml --client root --out root');
  const url = etcd.members[0]?.clientUrl ?? '';
  const files = '--cacert root/ca.pem --cert root/root.pem --key root/root-key.pem';
  await cluster.expectRun(`health --endpoints ${url} ${files}`, 0, '1 of 2 up, 1 not checked; the cluster has quorum');
  const env = { ETCDCTL_ENDPOINTS: url, ETCDCTL_CACERT: 'root/none.pem' };
  await cluster.expectRun('health', 65, 'root/none.pem cannot be used.', { env });
});

it('checks the only saved cluster, and refuses to guess among several', async () => {
  await cluster.show('profile import ./lab.yaml --yes');
  await cluster.expectRun('health', 0, '● healthy 2 of 2 up');
  await cluster.show('profile import ./lab.yaml --name attic --yes');
  await cluster.expectRun(
    'health',
    64,
    'Specify a cluster: 2 are saved. Next: etcd-wizard health attic etcd-wizard health lab',
  );
  await cluster.expectRun('health attic', 6, 'This computer has no client certificate for attic.');
  await cluster.expectRun('health attic --json', 6, '{"state":"unknown","members":[],"error":{"code":"not-looked"');
});

it('reports what the hosts do by themselves', async () => {
  await cluster.configure('snapshots: { every: 1d, keep: 3 }');
  await cluster.run(['certs', 'list', './lab.yaml', '--accept-new-host-keys']);
  const now = Math.floor(Date.now() / 1000);
  hosts.pi1.answer = () => ({ stdout: `ok ${now} Saved revision 7.\n` });
  hosts.pi2.answer = () => ({ stdout: `failed ${now} The disk is full.\n` });
  await cluster.expectRun(HEALTH, 3, ['pi2: its host is not taking snapshots. The disk is full.']);
});

it('gives one command for all hosts that lack the backups, and none once they have them', async () => {
  await cluster.configure('snapshots: { every: 1d, keep: 3 }');
  await cluster.run(['certs', 'list', './lab.yaml', '--accept-new-host-keys']);
  const saved = () => ({ stdout: `ok ${Math.floor(Date.now() / 1000)} Saved revision 7.\n` });
  const listAdvice = async (): Promise<string[]> => {
    const { remarks, members } = JSON.parse((await cluster.run(`${HEALTH} --json`.split(' '))).stdout) as ClusterHealth;
    return [...remarks, ...members.flatMap((member) => member.remarks)].filter((each) => each.includes('replay'));
  };
  hosts.pi1.answer = () => ({ stdout: '' });
  hosts.pi2.answer = () => ({ stdout: '' });
  expect(await listAdvice()).toEqual([expect.stringMatching(/pi1 and pi2.*: etcd-wizard replay \S*lab\.yaml$/)]);
  // The replay would be refused if that member's host is off.
  for (const isDown of [true, false]) {
    for (const member of etcd.members.slice(1)) member.isDown = isDown;
    expect(await listAdvice()).toHaveLength(isDown ? 0 : 1);
  }
  hosts.pi1.answer = saved;
  hosts.pi2.answer = saved;
  expect(await listAdvice()).toEqual([]);
});

it('goes on until it is interrupted', async () => {
  const stop = new AbortController();
  const before = etcd.calls;
  await show(HEALTH);
  const perCheck = etcd.calls - before;
  const running = cluster.run([...HEALTH.split(' '), '--watch', '--interval', '0.2'], { signal: stop.signal });
  // Until the third check has begun.
  await vi.waitFor(() => expect(etcd.calls).toBeGreaterThan(before + 3 * perCheck), { timeout: WAIT_MS, interval: 10 });
  stop.abort();
  const { code, stdout } = await running;
  expect(code).toBe(0);
  expect(stdout.match(/^● healthy/gm)?.length).toBeGreaterThan(1);
});

it('does not take damaged records for a lost quorum', async () => {
  await writeFile(join(cluster.state.folder, 'issued.json'), '{');
  await cluster.expectRun(HEALTH, 6, 'issued.json is corrupt.');
  await cluster.expectRun(`${HEALTH} --json`, 6, '{"state":"unknown"');
});

it('notes when the cluster was last healthy, for the doctor', async () => {
  const { lastHealthy } = cluster.state;
  await lastHealthy.save({ healthyAt: 1, members: {}, hosts: {} });
  etcd.isFull = true;
  await show(HEALTH);
  expect((await lastHealthy.read())?.healthyAt).toBe(1);
  etcd.isFull = false;
  const before = Date.now();
  await show(HEALTH);
  expect((await lastHealthy.read())?.healthyAt).toBeGreaterThanOrEqual(before);
});
