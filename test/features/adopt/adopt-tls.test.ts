/** Reading a cluster with TLS, whose members answer only to a client of their CA. */
import { beforeAll, describe, expect, it } from 'vitest';
import { renderHostRenewal } from '../../../src/ca/vault/host-renewal.ts';
import { readCluster } from '../../../src/features/adopt/adopt.ts';
import { nameProfile } from '../../../src/features/adopt/build-profile.ts';
import { AdoptionError } from '../../../src/features/adopt/error.ts';
import { LOGIN_FILE } from '../../../src/features/certs/host-renewal/plan.ts';
import { createCa } from '../../../src/pki/ca.ts';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { profileWith } from '../../handoff/profile.ts';
import { makeAuthority } from '../../health/cluster.ts';
import type { EtcdTls } from '../../health/servers.ts';
import { process, record, text } from '../../hosts/discovery/report.ts';
import { type FakeHost, hostOf, listedOf, startCluster } from './fake-hosts.ts';

const PKI = '/etc/kubernetes/pki/etcd';
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const FLAGS = {
  'cert-file': `${PKI}/server.crt`,
  'key-file': `${PKI}/server.key`,
  'trusted-ca-file': `${PKI}/ca.crt`,
  'initial-cluster': 'pi1=https://10.0.0.1:2380,pi9=https://10.0.0.9:2380,broken,pi2=https://10.0.0.2:2380',
};
let authority: Awaited<ReturnType<typeof makeAuthority>>;
let tls: EtcdTls;
let caKey: Record<string, string>;
let clientPair: Record<string, string>;

const issueServer = async (dnsNames: string[], ipAddresses: string[] = []) => ({
  [FLAGS['cert-file']]: (await authority.issue({ role: 'server', dnsNames, ipAddresses })).certificatePem,
});

beforeAll(async () => {
  authority = await makeAuthority();
  const server = await authority.issue({ role: 'server', ipAddresses: ['10.0.0.1', '10.0.0.2'] });
  const client = await authority.issue({ role: 'client', commonName: 'admin' });
  tls = { cert: server.certificatePem, key: server.keyPem, ca: authority.caPem, requestCert: true };
  caKey = { [`${PKI}/ca.key`]: authority.caKeyPem };
  clientPair = { [`${PKI}/client.crt`]: client.certificatePem, [`${PKI}/client.key`]: client.keyPem };
});

const service = (number: number, files: FakeHost['files'] = {}, scheme = 'https'): FakeHost => ({
  ...hostOf(number, FLAGS, scheme),
  files: { [FLAGS['trusted-ca-file']]: authority.caPem, ...files },
});

function controlPlane(number: number, files: FakeHost['files'] = {}, scheme = 'https'): FakeHost {
  const host = service(number, { ...files, '/etc/kubernetes/manifests/kube-apiserver.yaml': 'kind: Pod' }, scheme);
  const argv = Object.entries(host.flags ?? {}).map(([flag, value]) => `--${flag}=${value}`);
  const container = { command: ['etcd', ...argv], image: 'registry.k8s.io/etcd:3.5.24-0' };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'etcd' }, spec: { containers: [container] } };
  const records = [
    process({ pid: 7, container: 'f00', user: 'root', argv }),
    record('manifest', [MANIFEST]),
    text(MANIFEST, JSON.stringify(pod)),
  ];
  return { ...host, records };
}

/** The user names the first one. */
async function adopt(...members: FakeHost[]) {
  const hosts = Object.fromEntries(members.map((host) => [host.address, host]));
  const list = members.map((_, index) => listedOf(index + 1, {}, 'https'));
  const { options, seen } = await startCluster({ hosts, list, tls }, '10.0.0.1');
  return { ...(await readCluster(options)), ...seen };
}

describe('the client of this machine', () => {
  it('is issued by the CA on the named member, without a search for its key', async () => {
    const { client, file, ca, logins } = await adopt(service(1, caKey), service(2));
    expect(logins).toEqual(['pi@10.0.0.1', 'pi@10.0.0.2']);
    expect(client?.spec).toMatchObject({ id: 'client/root', keyAlgorithm: 'ecdsa-p256', validityDays: 1825 });
    expect(inspectCertificate(client?.certificatePem ?? '').commonName).toBe('root');
    expect(ca?.trusted).toEqual({ client: authority.caPem });
    expect(file.ca).toEqual({
      source: 'existing',
      existing: { certFile: `${PKI}/ca.crt`, keyFile: `${PKI}/ca.key`, host: 'pi1' },
    });
    expect(nameProfile(file, 'lab', '/state')).toStrictEqual({ ...file, name: 'lab' });
  });

  it('is issued by the CA on another member of the first start, although one of them has left', async () => {
    const { file, logins } = await adopt(service(1), service(2, caKey));
    expect(logins).toEqual(['pi@10.0.0.1', 'pi@10.0.0.9', 'pi@10.0.0.2']);
    expect(file.ca?.existing?.host).toBe('pi2');
  });

  it('is one that lies on a member if the key of the CA is on none', async () => {
    const { client, file } = await adopt(service(1), service(2, clientPair));
    expect(client?.certificatePem).toBe(clientPair[`${PKI}/client.crt`]);
    expect(nameProfile(file, 'lab', '/state').ca).toEqual({
      source: 'existing',
      existing: { certFile: '/state/ca.pem' },
    });
  });

  it('is missed with the hosts that could not be searched', async () => {
    await expect(adopt(service(1), service(2))).rejects.toStrictEqual(
      new AdoptionError([
        'The key of the CA "test-ca" is on none of the members, and no certificate for clients either: without one the members do not answer. Name the key’s file on this machine with --ca-key FILE.',
        'The key may be on 10.0.0.9, which could not be read: 10.0.0.9 refuses the login.',
      ]),
    );
  });
});

describe('further names in the server certificates', () => {
  it('are kept, each once, without those that every certificate gets', async () => {
    const first = await issueServer(['localhost', 'pi1', 'LB.home'], ['127.0.0.1', '::1', '10.0.0.1', '10.0.0.100']);
    const second = await issueServer(['lb.home', 'second.home'], ['10.0.0.2']);
    const { file, dropped } = await adopt(service(1, { ...caKey, ...first }), service(2, second));
    expect(file.certificates).toEqual({ extraSans: ['lb.home', '10.0.0.100', 'second.home'] });
    expect(dropped).toEqual([]);
  });

  it('are kept in a control plane only if all members have them', async () => {
    const [first, second] = [await issueServer(['lb.home']), await issueServer(['lb.home', 'second.home'])];
    const { file, dropped, adopted } = await adopt(controlPlane(1, { ...caKey, ...first }), controlPlane(2, second));
    expect(file.topology).toBe('stacked');
    expect(file.certificates).toEqual({ keyAlgorithm: 'ecdsa-p256', extraSans: ['lb.home'] });
    expect(dropped).toEqual(['New server certificates are not valid for second.home.']);
    expect(adopted.pi1).toMatchObject({ service: 'kubelet', isControlPlane: true });
  });
});

it('refuses a cluster of which only some members belong to a control plane', async () => {
  await expect(adopt(controlPlane(1, caKey), service(2))).rejects.toStrictEqual(
    new AdoptionError(['Only pi1 belongs to a Kubernetes control plane; a profile has one kind of members.']),
  );
});

it('reads back how the hosts renew their certificates at Vault', async () => {
  const roles = { server: 'servers', peer: 'peers', client: 'clients' };
  const settings = { address: 'https://vault.home:8200', mount: 'pki', roles, renewOnHosts: true };
  const vault = { ...settings, auth: 'approle', roleId: 'role-{host}', caFile: '/state/vault-ca.pem' } as const;
  const profile = profileWith({ ca: { source: 'vault', vault } });
  const input = { profile, vault: profile.ca.vault ?? expect.fail('no Vault'), host: 'pi1', caPem: 'PEM' };
  const { files } = renderHostRenewal({ ...input, init: 'systemd', isAlpine: false });
  const texts = Object.fromEntries(files.map(({ path, text }) => [path, text]));
  const { file, vaultCa } = await adopt(
    service(1, { ...clientPair, ...texts, [LOGIN_FILE]: '{"role_id":"role-pi1"}' }),
  );
  expect(nameProfile(file, 'lab', '/state').ca).toEqual({ source: 'vault', vault });
  expect(vaultCa).toBe('PEM');
});

it.each([
  ['a service', service, 'ecdsa-p256'],
  ['a static pod, as kubeadm would', controlPlane, 'ecdsa-p384'],
])('issues a client although only members use TLS yet, with the kind of key for %s', async (_, make, keyAlgorithm) => {
  const ca = await createCa({ commonName: 'ca', keyAlgorithm: 'ecdsa-p384', validityDays: 100, now: Date.now() });
  const host = make(1, { [FLAGS['trusted-ca-file']]: ca.certificatePem, [`${PKI}/ca.key`]: ca.keyPem }, 'http');
  const { options } = await startCluster({ hosts: { '10.0.0.1': host }, list: [listedOf(1)] }, '10.0.0.1');
  expect((await readCluster(options)).client?.spec.keyAlgorithm).toBe(keyAlgorithm);
});

it('takes neither the name of a member nor that in its URL for a further name', async () => {
  const host = service(1, { ...caKey, ...(await issueServer(['attic', 'attic.home'])) });
  const list = [listedOf(1, { name: 'Attic', clientUrls: ['https://attic.home:2379'] }, 'https')];
  const { options } = await startCluster({ hosts: { '10.0.0.1': host }, list, tls }, '10.0.0.1');
  expect((await readCluster(options)).file.certificates).toBeUndefined();
});
