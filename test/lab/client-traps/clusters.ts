/** The clusters whose clients are repaired. Each has one member, authentication, and a revoked client. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { HandBuiltCluster, PEER_DOMAIN } from '../hand-built/cluster.ts';
import { LAYOUTS } from '../hand-built/layouts.ts';
import { type Pair, revoke } from '../hand-built/pki.ts';
import type { Host } from '../host.ts';
import type { Lab } from '../lab.ts';

/** Each may read the key NAME/key. Only root may read the others' keys too. */
export const ETCD_USERS = ['root', 'orders', 'billing', 'contractor'] as const;
export type EtcdUser = (typeof ETCD_USERS)[number];

/** The password of the etcd user "database", which is also a secret in the clients' settings. */
export const PASSWORD = 'tr4p-s3cret';

/** On this computer, beside the CA's certificate. */
export const CA_KEY = 'ca/ca-key.pem';

export interface Cluster {
  member: Host;
  /** A DNS name in the member's certificate. */
  name: string;
  /** The key of a saved cluster's CA is not known. */
  ca: Pair;
  /** The contractor's is revoked. */
  pairs: Record<EtcdUser, Pair>;
  /** The contractor's pair from before. */
  expiredRevoked?: Pair;
  /** Runs etcdctl as root. */
  administer(command: string): Promise<void>;
}

async function createAdministrator(member: Host, ca: string, root: Pair): Promise<Cluster['administer']> {
  // The doctor must not find these files, so they are not in etcd's folders.
  await member.write('/run/admin/ca.pem', ca);
  await member.write('/run/admin/root.pem', root.certificate + root.key, { mode: 0o600 });
  const flags = `--endpoints=https://${member.address}:2379 --cacert=ca.pem --cert=root.pem --key=root.pem`;
  return async (command) =>
    void (await member.sh(`cd /run/admin && etcdctl ${flags} --command-timeout=30s ${command}`));
}

/** The CA's key is on the member and on this computer. */
export async function buildByHand(lab: Lab): Promise<Cluster> {
  const member = lab.host(0);
  await LAYOUTS.flags.prepare(member);
  const cluster = new HandBuiltCluster(lab, LAYOUTS.flags, { caKey: 'hosts', members: 1 });
  const issue = (name: string, isExpired = false) =>
    cluster.issue({ name, signer: cluster.root, usages: 'clientAuth', isExpired });
  const revoked: Pair[] = [];
  await cluster.build(async () => {
    revoked.push(await issue('contractor'), await issue('contractor', true));
    await member.write('/etc/etcd/revoked.crl', await revoke(join(lab.controller.home, 'pki'), cluster.root, revoked));
    Object.assign(cluster.settings(member), { 'client-crl-file': '/etc/etcd/revoked.crl', 'bcrypt-cost': '4' });
  });
  const [contractor, expiredRevoked] = revoked as [Pair, Pair];
  const pairs = {
    root: await issue('root'),
    orders: await issue('orders'),
    billing: await issue('billing'),
    contractor,
  };

  const administer = await createAdministrator(member, cluster.root.certificate, pairs.root);
  for (const user of [...ETCD_USERS, 'database']) {
    await administer(user === 'database' ? `user add ${user}:${PASSWORD}` : `user add ${user} --no-password`);
    await administer(`role add ${user}`);
    // Patroni's keys begin with a slash.
    await administer(`role grant-permission ${user} readwrite ${user === 'database' ? '/' : ''}${user}/ --prefix`);
    await administer(`user grant-role ${user} ${user}`);
    await administer(`put ${user}/key value`);
  }
  await administer('auth enable');

  const name = `${member.name}.${PEER_DOMAIN}`;
  await lab.dns({ [name]: member.address });
  await mkdir(join(lab.controller.home, 'ca'));
  await writeFile(join(lab.controller.home, 'ca/ca.pem'), cluster.root.certificate);
  await writeFile(join(lab.controller.home, CA_KEY), cluster.root.key, { mode: 0o600 });
  return { member, name, ca: cluster.root, pairs, expiredRevoked, administer };
}

export async function buildSaved(lab: Lab, member: Host): Promise<Cluster> {
  const run = async (line: string) => {
    const { code, stdout, stderr } = await lab.run(line.split(' '));
    expect(code, `${line}\n${stdout}${stderr}`).toBe(0);
  };
  const clients = ETCD_USERS.map((commonName) => ({
    commonName,
    ...(commonName !== 'root' && { access: [{ prefix: `${commonName}/`, may: 'write' }] }),
  }));
  const hosts = [{ name: member.name, address: member.address, dnsNames: [member.dnsName], ssh: { user: 'pi' } }];
  await run(`profile import ${await lab.controller.profile({ hosts, certificates: { clients } })} --yes`);
  await run('replay homelab --yes');

  const read = (name: string) => readFile(join(lab.controller.home, 'exported', name), 'utf8');
  const exportPair = async (user: EtcdUser): Promise<Pair> => {
    await run(`certs export homelab --client ${user} --out exported/${user}`);
    return { certificate: await read(`${user}/${user}.pem`), key: await read(`${user}/${user}-key.pem`) };
  };
  const pairs = {
    root: await exportPair('root'),
    orders: await exportPair('orders'),
    billing: await exportPair('billing'),
    contractor: await exportPair('contractor'),
  };
  await run('certs revoke homelab contractor --yes');

  const ca = { certificate: await read('root/ca.pem'), key: '' };
  const administer = await createAdministrator(member, ca.certificate, pairs.root);
  for (const user of ETCD_USERS) await administer(`put ${user}/key value`);
  return { member, name: member.dnsName, ca, pairs, administer };
}
