/** `adopt` of a cluster on hosts in memory: what it says, and the profile that it saves. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { KEYS } from '../../../src/ca/vault/host-renewal.ts';
import { RENEWAL } from '../../../src/etcd/host-timers.ts';
import { LOGIN_FILE } from '../../../src/features/certs/host-renewal/plan.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { ForeignCluster } from './foreign-cluster.ts';

const cluster = new ForeignCluster();
const { pi1, pi2 } = cluster.hosts;
const SSL = '/etc/etcd/ssl';
const LISTED = { '127.0.0.2': 'pi2', '127.0.0.1': 'pi1' };

it('finds the other member in the cluster’s list, and names what a replay would change', async () => {
  cluster.start('pi1', { flags: ['--heartbeat-interval=200', '--auto-compaction-retention=8'] });
  cluster.start('pi2', { flags: ['--heartbeat-interval=300', '--auto-compaction-retention=8'] });
  await cluster.serve(LISTED);
  const shown = [
    await cluster.adopt(),
    await cluster.showProfile('etcd'),
    await cluster.adopt('--name etcd'),
    await cluster.adopt('--name other --json'),
  ];
  await expect(shown.join('\n')).toMatchFileSnapshot('run-plain.txt');
});

it('keeps the place of a member that does not serve, unless only its host cannot be read', async () => {
  cluster.start('pi1');
  const port = await cluster.serve(LISTED);
  const shown = [await cluster.adopt('--name failed'), await cluster.adopt('--name failed-json --json')];
  pi1.routes.set(`127.0.0.2:${port}`, port);
  shown.push(await cluster.adopt('--name serving'));
  pi2.refusesLogins = true;
  shown.push(await cluster.adopt('--name refused'));
  await expect(shown.join('\n')).toMatchFileSnapshot('run-failed.txt');
});

it('refuses hosts of two clusters, members that are elsewhere, and a cluster without a quorum', async () => {
  cluster.start('pi1');
  cluster.start('pi2');
  const shown = [await cluster.adopt()];
  await cluster.serve({ '127.0.0.1': 'pi1' });
  shown.push(await cluster.show(`adopt ${cluster.login('pi1')} ${cluster.login('pi2')} --accept-new-host-keys`));
  await cluster.serve({ '127.0.0.1': '' });
  shown.push(await cluster.adopt());
  await cluster.serve(LISTED);
  pi1.records = pi1.records.filter(({ key }) => key !== 'ip');
  shown.push(
    await cluster.adopt(),
    await cluster.show('adopt root:secret@127.0.0.1'),
    await cluster.show("adopt 'a b'"),
  );
  await expect(shown.join('\n')).toMatchFileSnapshot('run-refused.txt');
});

it('takes over a CA with its key, does without the key where a client’s certificate is there, and else refuses', async () => {
  const authority = await makeAuthority('old CA');
  const issue = (role: 'server' | 'client') => authority.issue({ role, commonName: role, ipAddresses: ['127.0.0.1'] });
  const [server, client] = await Promise.all([issue('server'), issue('client')]);
  const flags = ['cert-file', 'key-file', 'trusted-ca-file'].map((flag, index) => {
    const path = `${SSL}/${['server.pem', 'server-key.pem', 'ca.pem'][index]}`;
    return [`--${flag}=${path}`, `--peer-${flag}=${path}`];
  });
  cluster.start('pi1', {
    flags: [...flags.flat(), '--client-cert-auth', '--peer-client-cert-auth'],
    scheme: 'https',
  });
  await cluster.serve({ '127.0.0.1': 'pi1' }, { pair: { cert: server.certificatePem, key: server.keyPem } });
  const write = (name: string, text: string) => pi1.files.set(`${SSL}/${name}`, { text });
  write('server.pem', server.certificatePem);
  write('ca.pem', authority.caPem);
  const shown = [await cluster.adopt('--name none')];
  write('server-key.pem', server.keyPem);
  write('ca-key.pem', authority.caKeyPem);
  shown.push(await cluster.adopt('--name key'), await cluster.showProfile('key'));
  pi1.files.delete(`${SSL}/ca-key.pem`);
  write('client.pem', client.certificatePem);
  write('client-key.pem', client.keyPem);
  shown.push(await cluster.adopt('--name keyless'), await cluster.showProfile('keyless'));
  await expect(shown.join('\n')).toMatchFileSnapshot('run-tls.txt');
});

it('recovers a cluster that etcd-wizard built: its name, its timers, the password of its copies', async () => {
  cluster.start('pi1', { flags: ['--wal-dir=/wal/etcd', '--initial-cluster-token=lab-1'] });
  await cluster.serve({ '127.0.0.1': 'pi1' });
  const write = (path: string, text: string) => pi1.files.set(path, { text });
  write('/etc/etcd/etcd.conf', '# Written by etcd-wizard for the cluster garage: the next replay …\n');
  write(
    '/etc/etcd-wizard/snapshots/settings',
    "every=43200\nkeep=5\nfolder='/srv/etcd/garage'\ncopy_to=/mnt/disk\ncopy_keep=9\n",
  );
  write('/etc/etcd-wizard/notify/settings', "service='ntfy'\nurl='https://ntfy.example'\ntopic='garage'\n");
  const shown = [await cluster.adopt('--name without'), await cluster.showProfile('without')];
  write('/etc/etcd-wizard/snapshots/copies/password', 'correct horse');
  shown.push(await cluster.adopt(), await cluster.showProfile('garage'));
  await expect(shown.join('\n')).toMatchFileSnapshot('run-recovered.txt');
  const state = new ClusterState(join(cluster.path, '.local/state/etcd-wizard'), 'garage');
  expect(await state.copies.read()).toEqual({ password: 'correct horse' });
});

it('looks for the CA’s key on the hosts of the first start, as far as they let it in', async () => {
  const authority = await makeAuthority();
  const server = await authority.issue({ role: 'server', ipAddresses: ['127.0.0.1'] });
  const initial = '--initial-cluster=pi1=https://127.0.0.1:2380,pi2=https://127.0.0.2:2380';
  const flags = [`--cert-file=${SSL}/server.pem`, `--trusted-ca-file=${SSL}/ca.pem`, '--client-cert-auth', initial];
  for (const name of ['pi1', 'pi2'] as const) {
    cluster.start(name, { scheme: 'https', flags });
    cluster.hosts[name].files.set(`${SSL}/ca.pem`, { text: authority.caPem });
  }
  pi2.files.set(`${SSL}/ca-key.pem`, { text: authority.caKeyPem });
  await cluster.serve(LISTED, { pair: { cert: server.certificatePem, key: server.keyPem } });
  const shown = [await cluster.adopt('--name found'), await cluster.showProfile('found')];
  pi2.refusesLogins = true;
  shown.push(await cluster.adopt('--name gone'));
  await expect(shown.join('\n')).toMatchFileSnapshot('run-initial.txt');
});

it('reads from a host that renews its certificates how it logs in to Vault', async () => {
  const authority = await makeAuthority();
  const server = await authority.issue({ role: 'server', ipAddresses: ['127.0.0.1'] });
  const client = await authority.issue({ role: 'client' });
  cluster.start('pi1', {
    scheme: 'https',
    flags: [`--cert-file=${SSL}/server.pem`, `--trusted-ca-file=${SSL}/ca.pem`],
  });
  const pairs = ['server', 'peer', 'client'].map((name) => `${name}|pki/sign/${name}s||${KEYS['ecdsa-p384']}`);
  for (const [path, text] of Object.entries({
    [`${SSL}/ca.pem`]: authority.caPem,
    [`${SSL}/client.pem`]: client.certificatePem,
    [`${SSL}/client-key.pem`]: client.keyPem,
    [RENEWAL.settings]: 'host=vault.home:8200\nlogin=auth/approle/login\nvalidity=2592000\n',
    [`${RENEWAL.folder}/pairs`]: pairs.join('\n'),
    [`${RENEWAL.folder}/vault-ca.pem`]: authority.caPem,
    // As the script prints it.
    [LOGIN_FILE]: 'role-pi1\n',
  }))
    pi1.files.set(path, { text });
  await cluster.serve({ '127.0.0.1': 'pi1' }, { pair: { cert: server.certificatePem, key: server.keyPem } });
  const shown = [await cluster.adopt('--name vault'), await cluster.showProfile('vault')];
  await expect(shown.join('\n')).toMatchFileSnapshot('run-vault.txt');
});
