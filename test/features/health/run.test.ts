/** `health` of a cluster in memory: what it says, and its exit code. */
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { ClusterHealth } from '../../../src/health/types.ts';
import { MemoryCluster } from '../../support/memory-cluster.ts';

const cluster = new MemoryCluster();
const { etcd, hosts } = cluster;
const HEALTH = 'health ./lab.yaml';

/** Without what differs from run to run, and of JSON only the judgement. */
const show = async (...given: Parameters<typeof cluster.show>) =>
  (await cluster.show(...given))
    .replaceAll(/ +\d+(?:\.\d)? ms +/g, '  LATENCY  ')
    .replaceAll(/DATE \d\d:\d\d/g, 'MOMENT')
    .replaceAll(/^\{"state":"(?!unknown).*$/gm, (line) => {
      const { state, quorum, members, remarks } = JSON.parse(line) as ClusterHealth;
      return JSON.stringify({
        state,
        quorum,
        members: members.map(({ name, role, up }) => ({ name, role, up })),
        remarks,
      });
    });

it('tells a healthy cluster from one without a member, without a quorum and without an answer', async () => {
  const shown = [await show(HEALTH), await show(`${HEALTH} --json`)];
  const [pi1, pi2] = etcd.members;
  Object.assign(pi2 ?? {}, { isDown: true });
  shown.push(await show(HEALTH), await show(`${HEALTH} --json`));
  Object.assign(pi1 ?? {}, { isDown: true });
  shown.push(await show(HEALTH));
  for (const member of etcd.members) Object.assign(member, { isDown: false });
  await expect(shown.join('\n')).toMatchFileSnapshot('run.txt');
});

it('checks the cluster that is meant: a profile, addresses, or the only saved one', async () => {
  cluster.clear('.config');
  const exported = await cluster.pin(['certs', 'export', './lab.yaml', '--client', 'root', '--out', 'root']);
  expect(exported.code, exported.stderr).toBe(0);
  const url = etcd.members[0]?.clientUrl ?? '';
  const files = '--cacert root/ca.pem --cert root/root.pem --key root/root-key.pem';
  const shown = [
    await show(`health --endpoints ${url} ${files}`),
    await show(`health ./lab.yaml --endpoints ${url}`),
    await show('health', { env: { ETCDCTL_ENDPOINTS: url, ETCDCTL_CACERT: 'root/none.pem' } }),
  ];
  await cluster.pin(['profile', 'import', './lab.yaml', '--yes']);
  shown.push(await show('health'));
  await cluster.pin(['profile', 'import', './lab.yaml', '--name', 'attic', '--yes']);
  shown.push(await show('health'), await show('health attic'), await show('health attic --json'));
  await expect(shown.join('\n')).toMatchFileSnapshot('target.txt');
});

it('reports what the hosts do by themselves', async () => {
  await cluster.configure('snapshots: { every: 1d, keep: 3 }\nnotify: { to: "ntfy:https://ntfy.example/lab" }');
  await cluster.pin(['certs', 'list', './lab.yaml', '--accept-new-host-keys']);
  const now = Math.floor(Date.now() / 1000);
  hosts.pi1.answer = () => ({ stdout: `ok ${now} Saved revision 7.\n` });
  hosts.pi2.answer = () => ({ stdout: `failed ${now} The disk is full.\n` });
  const shown = [await show(HEALTH)];
  await cluster.configure();
  await expect(shown.join('\n')).toMatchFileSnapshot('hosts.txt');
});

it('goes on until it is interrupted', async () => {
  const signal = AbortSignal.timeout(1500);
  const options = { signal };
  const { code, stdout } = await cluster.pin([...HEALTH.split(' '), '--watch', '--interval', '0.2'], options);
  expect(code).toBe(0);
  expect(stdout.match(/^● healthy/gm)?.length).toBeGreaterThan(1);
});

it('does not take damaged records for a lost quorum', async () => {
  const damaged = join(cluster.state.folder, 'issued.json');
  await writeFile(damaged, '{');
  const shown = [await show(HEALTH), await show(`${HEALTH} --json`)];
  await rm(damaged);
  await expect(shown.join('\n')).toMatchFileSnapshot('damaged.txt');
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
