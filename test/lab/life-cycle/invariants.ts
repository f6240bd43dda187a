/** What must hold after every step, whatever came before it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { inspectCertificates } from '../../../src/pki/certificate.ts';
import { expectAllWell } from '../all-well.ts';
import type { Host } from '../host.ts';
import { type Cluster, STATE } from './cluster.ts';

const listNames = (hosts: readonly { name: string }[]): string[] => hosts.map(({ name }) => name).sort();

/** @returns whether `health` calls the newest pack out of date */
export async function expectInvariants(cluster: Cluster): Promise<{ isPackOutdated: boolean }> {
  const { lab, members, features, version } = cluster;
  const health = await expectAllWell(lab, 'homelab', cluster.env);
  expect(health.unfinished).toBeUndefined();
  expect(listNames(health.members)).toEqual(listNames(members));
  if (version) expect(health.members.map(({ sample }) => sample.version)).toEqual(members.map(() => version));

  await expectWrites(cluster);
  await expectNoEmptyVoter(
    cluster,
    health.members.map(({ sample }) => sample.memberId ?? ''),
  );

  const listAccepting = async (pair: string, key: string) => {
    const results = members.map((host) => cluster.etcdctl(['get', key], { pair, hosts: [host] }));
    return listNames((await Promise.all(results)).flatMap(({ code }, index) => (code === 0 && members[index]) || []));
  };
  const laptop = `${STATE}/clients/laptop.pem`;
  expect(await listAccepting(laptop, '/app/key'), 'members that accept the client').toEqual(listNames(members));
  expect(await listAccepting(laptop, '/other'), 'members without limits').toEqual(
    features.users ? [] : listNames(members),
  );
  const accepting = await Promise.all(cluster.revoked.map((pair) => listAccepting(pair, '/app/key')));
  expect(accepting.flat(), 'members that accept a revoked certificate').toEqual([]);
  // The doctor would rightly report a client that keeps dialing with a certificate of a retired CA.
  const inspect = (file: string) => inspectCertificates(readFileSync(join(lab.controller.home, file), 'utf8'));
  const trusted = inspect(`${STATE}/ca.pem`).map(({ subjectKeyId }) => subjectKeyId);
  cluster.revoked = cluster.revoked.filter((pair) => trusted.includes(inspect(pair)[0]?.authorityKeyId));

  for (const host of members) expect(await readFeatures(host), host.name).toEqual({ ...features, users: undefined });
  return { isPackOutdated: health.remarks.some((remark) => remark.includes('is out of date')) };
}

export async function expectNoEmptyVoter({ lab, votes }: Cluster, voterIds?: readonly string[]): Promise<void> {
  await Promise.all(lab.hosts.map((host) => votes.read(host)));
  votes.expectNoEmptyVoter(voterIds);
}

/** All members are down before the first one starts, so each has to come back without the help of a running cluster. */
export async function expectRestartAtOnce(cluster: Cluster): Promise<void> {
  // The unit gives etcd a minute to stop, before systemd kills it.
  await Promise.all(cluster.members.map((host) => host.sh('systemctl stop etcd', { timeoutMs: 90_000 })));
  await Promise.all(cluster.members.map((host) => host.sh('systemctl start --no-block etcd')));
  await cluster.waitForMembers();
  await expectWrites(cluster);
  await expectNoEmptyVoter(cluster);
}

async function expectWrites(cluster: Cluster): Promise<void> {
  const acknowledged = [...cluster.acknowledged];
  const read = await cluster.etcdctl(['get', 'written/', '--prefix', '--keys-only']);
  expect(read, read.stderr).toMatchObject({ code: 0 });
  const stored = new Set(read.stdout.split('\n'));
  expect(
    acknowledged.filter((key) => !stored.has(key)),
    'lost writes',
  ).toEqual([]);
}

async function readFeatures(host: Host) {
  const succeeds = async (script: string) => (await host.exec(script)).code === 0;
  return {
    alerts: await succeeds('systemctl is-active etcd-wizard-notify.timer'),
    snapshots: await succeeds('systemctl is-active etcd-wizard-snapshot.timer'),
    copies: await succeeds('grep -q "^copy_to=" /etc/etcd-wizard/snapshots/settings'),
  };
}
