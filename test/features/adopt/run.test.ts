/** `adopt` of a cluster on hosts in memory: what it says, and the profile that it saves. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { KEYS } from '../../../src/ca/vault/host-renewal.ts';
import { createAppServices } from '../../../src/commands/app/services.ts';
import { RENEWAL } from '../../../src/etcd/host-timers.ts';
import { LOGIN_FILE } from '../../../src/features/certs/host-renewal/plan.ts';
import LOGIN_KEY_SCRIPT from '../../../src/hosts/scripts/login-key.sh';
import { ClusterState } from '../../../src/state/cluster.ts';
import { CAUTIOUS, fakeIo } from '../../commands/app/fake-io.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { ADDRESSES, FakeCluster, type Name, PORTS } from '../../support/fake-cluster.ts';
import { typing } from '../../support/home.ts';
import { KUBEADM_PKI, loginOf, runByUnit, runInPod } from './foreign-members.ts';

const cluster = new FakeCluster('empty', { members: [] });
const { pi1, pi2 } = cluster.hosts;
const ADOPT = `adopt ${loginOf('pi1')} --accept-new-host-keys`;

const adopt = (options: string, code: number, ...parts: string[]) =>
  cluster.expectRun(`${ADOPT} ${options}`, code, parts);
const readProfile = (name: string) => readFile(join(cluster.path, `.config/etcd-wizard/profiles/${name}.yaml`), 'utf8');
const parseProfile = async (name = 'etcd') => parse(cluster.nameWords(await readProfile(name)));

async function start(name: Name, ...flags: string[]): Promise<void> {
  runByUnit(cluster, name, flags);
  await cluster.serve(name);
}

describe('a cluster without TLS', () => {
  it('is read from one member, with what a replay would change', async () => {
    await start('pi1', '--heartbeat-interval=200', '--auto-compaction-retention=8');
    await start('pi2', '--heartbeat-interval=300', '--auto-compaction-retention=8');
    const shown = await cluster.show(ADOPT);
    await expect(`${shown}\n${cluster.nameWords(await readProfile('etcd'))}`).toMatchFileSnapshot('run.txt');
    await adopt('--name etcd', 65, 'A cluster named etcd already exists on this computer.');
    await adopt('--name other --json', 0, '"members":[{"name":"pi1","address":"10.0.11.1","version":"3.5.16"');
  });

  it.each([
    ['0.0.0.0', '127.0.0.1'],
    ['[::]', '::1'],
  ])('is asked on a member that listens on %s at %s if its advertised address does not answer', async (all, own) => {
    const port = await cluster.etcd.start('pi1');
    Object.assign(cluster.etcd.members[0] ?? {}, { peerUrl: `http://${ADDRESSES.pi1}:${PORTS.peer}` });
    runByUnit(cluster, 'pi1', [`--listen-client-urls=http://${all}:${PORTS.client}`]);
    pi1.routes.set(`${own}:${PORTS.client}`, port);
    await adopt('', 0, '1 member inspected, nothing changed.');
  });

  it('keeps the place of a member that does not serve', async () => {
    await start('pi1');
    await cluster.serve('pi2');
    await cluster.etcd.halt('pi2');
    pi2.records = [];
    await adopt('', 0, 'pi2 does not serve requests.', 'etcd-wizard member replace etcd pi2');
    expect((await parseProfile()).hosts[1]).toMatchObject({ name: 'pi2', address: '10.0.11.2' });
    pi2.refusesLogins = true;
    await adopt('--name refused --json', 0, '"failed":[');
  });

  it('takes no member for failed whose login the user interrupts', async () => {
    await start('pi1');
    await cluster.serve('pi2');
    await cluster.etcd.halt('pi2');
    const stop = new AbortController();
    const login = vi.spyOn(pi2, 'refusesLogins', 'get').mockImplementation(() => {
      stop.abort();
      return true;
    });
    await cluster.expectRun(ADOPT, 130, 'Interrupted', { signal: stop.signal }).finally(() => login.mockRestore());
    await expect(readProfile('etcd')).rejects.toMatchObject({ code: 'ENOENT' });
  });

  it('is refused while a member serves whose host cannot be read', async () => {
    await start('pi1');
    await cluster.serve('pi2');
    pi2.records = [];
    await adopt('', 1, 'etcd is not running on 10.0.11.2. Start it with its existing setup first.');
    pi2.refusesLogins = true;
    await adopt('', 1, 'denied the login for USER.', 'If the members use different logins, specify each one:');
  });

  it('is refused without an answer, with a host of another cluster, and with members that are elsewhere', async () => {
    for (const name of ['pi1', 'pi2'] as const) runByUnit(cluster, name);
    await adopt('', 1, 'No member returned the member list.');
    await cluster.serve('pi1');
    await adopt(loginOf('pi2'), 1, 'etcd on 10.0.11.2 belongs to a different cluster than etcd on 10.0.11.1.');
    await cluster.serve('pi2');
    Object.assign(cluster.etcd.members[1] ?? {}, { name: '' });
    await adopt('', 1, 'The cluster lists an unnamed member at http://10.0.11.2:2380, but it is not running there.');
    cluster.etcd.members.pop();
    pi1.records = pi1.records.filter(({ key }) => key !== 'ip');
    await adopt('', 1, 'The other members reach pi1 at 10.0.11.1, which is not an address of its host');
  });

  it('gets back its name, its timers and the password of its copies if etcd-wizard built it', async () => {
    await start('pi1', '--wal-dir=/wal/etcd', '--initial-cluster-token=lab-1');
    const write = (path: string, text: string) => pi1.files.set(path, { text });
    write('/etc/etcd/etcd.conf', '# Written by etcd-wizard for the cluster garage: the next replay …\n');
    write(
      '/etc/etcd-wizard/snapshots/settings',
      "every=43200\nkeep=5\nfolder='/srv/etcd/garage'\ncopy_to=/mnt/disk\ncopy_keep=9\n",
    );
    write('/etc/etcd-wizard/snapshots/copies/password', 'correct horse');
    write('/etc/etcd-wizard/notify/settings', "service='ntfy'\nurl='https://ntfy.example'\ntopic='garage'\n");
    await adopt('', 0, 'etcd-wizard built this cluster: a replay changes only what differs from the profile.');
    expect(await parseProfile('garage')).toMatchObject({
      etcd: { walDir: '/wal/etcd', token: 'lab-1' },
      snapshots: { every: '12h', keep: 5, directory: '/srv/etcd', copies: { to: '/mnt/disk', keep: 9 } },
      notify: { to: 'ntfy:https://ntfy.example/garage' },
    });
    const state = new ClusterState(join(cluster.path, '.local/state/etcd-wizard'), 'garage');
    expect(await state.copies.read()).toEqual({ password: 'correct horse' });
  });

  it('is adopted in the plain menu, which asks for a host and a name', async () => {
    await start('pi1');
    const menu = (part: string, ...lines: string[]) =>
      cluster.expectRun('--plain', 0, part, typing('adopt a cluster', ...lines, 'q'));
    await menu('Any cluster host, such as pi@10.0.11.1', '<');
    expect(await menu('Found: 1 member inspected, nothing changed.', loginOf('pi1'), 'y', '<')).not.toContain('Saved');
    await menu('Saved ~/.config/etcd-wizard/profiles/etcd.yaml', loginOf('pi1'), '');
  });

  it.each([
    ['installs no SSH key by default', '', false],
    ['installs the SSH key if the user asks for it', 'y', true],
  ])('%s after a password login', async (_title, reply, isInstalled) => {
    await start('pi1');
    pi1.acceptsLogin = ({ method }) => method === 'password';
    const answer = vi.spyOn(pi1, 'answer');
    await cluster.expectRun(ADOPT, 0, 'Use an SSH key', typing('correct-horse', reply));
    expect(answer.mock.calls.some(([{ script }]) => script === LOGIN_KEY_SCRIPT)).toBe(isInstalled);
  });

  it('is read for the app from logins that are typed in one field', async () => {
    await start('pi1');
    const reading: string[] = [];
    const { members, failed } = await createAppServices(fakeIo(cluster.path)).readRunningCluster(
      { hosts: ` ${loginOf('pi1')}, `, caKey: '' },
      CAUTIOUS,
      (host) => void reading.push(host),
      new AbortController().signal,
    );
    expect([reading, failed]).toEqual([[ADDRESSES.pi1], []]);
    expect(members).toMatchObject([{ name: 'pi1', service: 'etcd', dataDir: '/var/lib/etcd' }]);
  });
});

it.each([
  ['root:secret@pi1.invalid', 'Do not include a password; you will be prompted for it.'],
  ["'a b'", '"a b" is not a valid SSH host.'],
])('refuses the host %s', async (host, message) => {
  expect(await cluster.expectRun(`adopt ${host}`, 64, message)).not.toContain('secret');
});

describe('a cluster with TLS', () => {
  const SSL = '/etc/etcd/ssl';
  const TLS = [`--cert-file=${SSL}/server.pem`, `--trusted-ca-file=${SSL}/ca.pem`];
  let authority: Awaited<ReturnType<typeof makeAuthority>>;
  const write = (name: Name, file: string, text: string) => cluster.hosts[name].files.set(`${SSL}/${file}`, { text });

  /** @returns the certificate of the member */
  async function serve(name: Name, dnsNames: string[] = []): Promise<string> {
    const { certificatePem: cert, keyPem: key } = await authority.issue({
      role: 'server',
      dnsNames,
      ipAddresses: [ADDRESSES[name]],
    });
    await cluster.serve(name, { cert, key });
    return cert;
  }

  async function startWithTls(name: Name, ...flags: string[]): Promise<void> {
    runByUnit(cluster, name, [...TLS, ...flags], 'https');
    write(name, 'server.pem', await serve(name));
    write(name, 'ca.pem', authority.caPem);
  }

  async function leaveClient(): Promise<void> {
    const { certificatePem, keyPem } = await authority.issue({ role: 'client' });
    write('pi1', 'client.pem', certificatePem);
    write('pi1', 'client-key.pem', keyPem);
  }

  beforeAll(async () => {
    authority = await makeAuthority('old CA');
  });

  it('needs the key of its CA, or at least a client’s certificate', async () => {
    await startWithTls('pi1', '--client-cert-auth');
    await adopt('', 1, 'No member has the key of the CA "old CA" or a client certificate');
    await leaveClient();
    await adopt('--name keyless', 0, 'so no certificates can be issued');
    expect((await parseProfile('keyless')).ca.existing).toEqual({
      certFile: '~/.local/state/etcd-wizard/keyless/ca.pem',
    });
    write('pi1', 'ca-key.pem', authority.caKeyPem);
    await adopt('', 0, '1 member inspected, nothing changed.');
    expect((await parseProfile()).ca.existing).toEqual({
      certFile: `${SSL}/ca.pem`,
      keyFile: `${SSL}/ca-key.pem`,
      host: 'pi1',
    });
  });

  it('is searched for that key on the hosts of its first start, as far as they allow a login', async () => {
    const initial = (['pi1', 'pi2'] as const).map((name) => `${name}=https://${ADDRESSES[name]}:${PORTS.peer}`);
    for (const name of ['pi1', 'pi2'] as const)
      await startWithTls(name, '--client-cert-auth', `--initial-cluster=${initial}`);
    write('pi2', 'ca-key.pem', authority.caKeyPem);
    await adopt('', 0, '2 members inspected, nothing changed.');
    expect((await parseProfile()).ca.existing.host).toBe('pi2');
    pi2.refusesLogins = true;
    await adopt('--name gone', 1, 'The key may be on 10.0.11.2, which could not be read');
  });

  it('keeps the way in which its hosts log in to Vault', async () => {
    await startWithTls('pi1');
    await leaveClient();
    const pairs = ['server', 'peer', 'client'].map((name) => `${name}|pki/sign/${name}s||${KEYS['ecdsa-p384']}`);
    for (const [path, text] of Object.entries({
      [RENEWAL.settings]: 'host=vault.home:8200\nlogin=auth/approle/login\nvalidity=2592000\n',
      [`${RENEWAL.folder}/pairs`]: pairs.join('\n'),
      [`${RENEWAL.folder}/vault-ca.pem`]: authority.caPem,
      // As the script prints it.
      [LOGIN_FILE]: 'role-pi1\n',
    }))
      pi1.files.set(path, { text });
    await adopt('', 0, 'Clients need a certificate from the cluster’s CA; until now, any client was accepted.');
    expect(await parseProfile()).toMatchObject({
      ca: {
        vault: {
          address: 'https://vault.home:8200',
          caFile: '~/.local/state/etcd-wizard/etcd/vault-ca.pem',
          roleId: 'role-{host}',
        },
      },
      certificates: { keyAlgorithm: 'ecdsa-p384', validityDays: 30 },
    });
  });

  describe('in static pods', () => {
    const OLDER = 'registry.k8s.io/etcd:3.5.21-0';

    beforeEach(async () => {
      const names = { pi1: ['localhost', 'pi1', 'ETCD.example'], pi2: ['pi2', 'etcd.example', 'only.example'] };
      for (const name of ['pi1', 'pi2'] as const) {
        cluster.hosts[name].files.set(`${KUBEADM_PKI}/server.crt`, { text: await serve(name, names[name]) });
        cluster.hosts[name].files.set(`${KUBEADM_PKI}/ca.crt`, { text: authority.caPem });
      }
      pi1.files.set(`${KUBEADM_PKI}/ca.key`, { text: authority.caKeyPem });
    });

    it('keeps its image and all names of its certificates', async () => {
      const image = 'registry.example/etcd:3.5.24-0';
      for (const name of ['pi1', 'pi2'] as const) runInPod(cluster, name, { image });
      await adopt('', 0, 'pi1 10.0.11.1 etcd 3.5.16 kubelet /var/lib/etcd');
      expect(await parseProfile()).toMatchObject({
        runtime: 'static-pod',
        etcd: { image },
        certificates: { extraSans: ['etcd.example', 'only.example'] },
      });
    });

    it('is left to kubeadm in a control plane, whose members may run different images', async () => {
      runInPod(cluster, 'pi1', { isControlPlane: true });
      runInPod(cluster, 'pi2', { isControlPlane: true, image: OLDER });
      await adopt(
        '',
        0,
        'kubeadm still manages its settings',
        'New server certificates are not valid for only.example.',
      );
      expect(await parseProfile()).toMatchObject({
        topology: 'stacked',
        certificates: { extraSans: ['etcd.example'] },
      });
    });

    it.each([
      [{ image: OLDER }, `The members run different images: registry.k8s.io/etcd:3.5.24-0 and ${OLDER}.`],
      [{ isControlPlane: true }, 'Only pi2 belongs to a Kubernetes control plane'],
      [{ data: '/srv/etcd' }, 'its data is in /srv/etcd on the host but in /var/lib/etcd in the container.'],
    ])('is refused if one member has %j', async (difference, message) => {
      runInPod(cluster, 'pi1');
      runInPod(cluster, 'pi2', difference);
      await adopt('', 1, message);
    });
  });
});
