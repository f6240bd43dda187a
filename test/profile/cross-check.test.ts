/** Fields of a profile that do not go together, each beside the same field where it is right. */
import { expect, it } from 'vitest';
import { parseProfile } from '../../src/profile/parse.ts';

const HOSTS = ['pi1', 'pi2'].map((name, index) => ({ name, address: `10.0.${index}.1` }));
const vault = (more: object) => ({
  ca: {
    source: 'vault',
    vault: { address: 'https://vault.home', roles: { server: 'a', peer: 'a', client: 'a' }, ...more },
  },
});
const existing = (more: object = {}, ca: object = {}) => ({
  ca: { source: 'existing', existing: { certFile: 'ca.pem', ...more }, ...ca },
});
const etcd = (more: object, fields: object = {}) => ({ etcd: more, ...fields });
const APPROLE = { auth: 'approle', roleId: 'etcd-{host}', renewOnHosts: true };
const POD = { runtime: 'static-pod' };

const ROOT = { commonName: 'root' };
const APP = { commonName: 'app', access: [{ prefix: '/a/', may: 'write' }] };
const clients = (...list: object[]) => ({ certificates: { clients: list } });
const ARCHIVE = { arch: 'arm64', path: './etcd.tar.gz' };

it.each<[field: string, expected: string, wrong: object, right: object]>([
  [
    'hosts[1].peerPort',
    'a port other than the client port',
    { hosts: [HOSTS[0], { ...HOSTS[1], peerPort: 2379 }] },
    { hosts: [HOSTS[0], { ...HOSTS[1], peerPort: 2381 }] },
  ],
  ['ca.existing', 'because ca.source is existing', { ca: { source: 'existing' } }, existing()],
  [
    'ca.peers',
    'same: one CA signs everything',
    existing({}, { peers: 'separate' }),
    existing({ intermediate: true, keyFile: 'ca.key' }, { peers: 'separate' }),
  ],
  [
    'ca.existing.keyFile',
    'because intermediate is true',
    existing({ intermediate: true }),
    existing({ intermediate: true, certFile: 'ca.p12' }),
  ],
  ['ca.existing.host', 'the name of one of the hosts', existing({ host: 'pi3' }), existing({ host: 'pi2' })],
  [
    'ca.vault.address',
    'plainHttp: true below it',
    vault({ address: 'http://vault.home' }),
    vault({ address: 'http://vault.home', plainHttp: true }),
  ],
  ['ca.vault.renewOnHosts', 'each host needs its own login', vault({ ...APPROLE, roleId: 'etcd' }), vault(APPROLE)],
  [
    'ca.vault.renewOnHosts',
    'each host needs its own login',
    vault({ renewOnHosts: true }),
    vault({ renewOnHosts: true, auth: 'userpass', username: '{host}' }),
  ],
  [
    'ca.vault.renewOnHosts',
    'their logins need an https:// address',
    vault({ ...APPROLE, address: 'http://vault.home', plainHttp: true }),
    vault(APPROLE),
  ],
  [
    'ca.vault.renewOnHosts',
    'with the kubeadm layout, renewal restarts the members',
    { ...vault(APPROLE), certificates: { directory: '/etc/kubernetes/pki' } },
    vault(APPROLE),
  ],
  [
    'runtime',
    'because topology is stacked',
    { topology: 'stacked', runtime: 'systemd' },
    { topology: 'stacked', ...POD },
  ],
  [
    'etcd.install',
    'static pods run a container image',
    etcd({ install: 'archive', version: '3.5.36' }, POD),
    etcd({ install: 'archive', version: '3.5.36' }),
  ],
  [
    'etcd.program',
    'it applies only to etcd.install: present',
    etcd({ program: '/opt/etcd' }),
    etcd({ install: 'present', program: '/opt/etcd' }),
  ],
  [
    'etcd.program',
    'without static pods',
    etcd({ install: 'present', program: '/opt/etcd' }, POD),
    etcd({ install: 'present' }, POD),
  ],
  [
    'etcd.archives[1].arch',
    'archives[0] has the same one',
    etcd({ install: 'archive', archives: [ARCHIVE, ARCHIVE] }),
    etcd({ install: 'archive', archives: [ARCHIVE, { ...ARCHIVE, arch: 'amd64' }] }),
  ],
  [
    'certificates.clients[0].access',
    'always has full access',
    clients({ ...APP, commonName: 'root' }),
    clients(ROOT, APP),
  ],
  [
    'certificates.clients[1].commonName',
    'a host’s certificate already uses',
    clients(ROOT, { ...APP, commonName: 'pi1' }),
    clients(ROOT, APP),
  ],
  [
    'certificates.clients[1].access[1].prefix',
    'each prefix only once',
    clients(ROOT, { ...APP, access: [...APP.access, ...APP.access] }),
    clients(ROOT, { ...APP, access: [...APP.access, { prefix: '/b/', may: 'read' }] }),
  ],
  ['certificates.clients', 'an entry { commonName: root }', clients(APP), clients({ commonName: 'app' })],
  [
    'certificates.clients',
    'an entry { commonName: root }',
    clients({ ...ROOT, anonymous: true }, APP),
    clients(ROOT, APP),
  ],
  [
    'etcd.plainHttp',
    'access needs client names',
    etcd({ plainHttp: true }, clients(ROOT, APP)),
    etcd({ plainHttp: true }, clients(ROOT)),
  ],
  [
    'certificates.clients[0].anonymous',
    'false: Vault requires a common name',
    { ...vault({}), certificates: { clients: [{ commonName: 'a', anonymous: true }] } },
    { certificates: { clients: [{ commonName: 'a', anonymous: true }] } },
  ],
])('%s: %s', (field, expected, wrong, right) => {
  const problemsOf = (fields: object) => {
    const parsed = parseProfile({ schemaVersion: 1, name: 'lab', hosts: HOSTS, ...fields });
    return parsed.ok ? [] : parsed.problems;
  };
  expect(problemsOf(wrong)).toContainEqual(
    expect.objectContaining({ field, expected: expect.stringContaining(expected) }),
  );
  expect(problemsOf(right)).toEqual([]);
});

it.each<[string, object, string[]]>([
  [
    'a misspelt name that is shorter',
    { addressing: 'dns', hosts: [{ ...HOSTS[0], dnsName: 'pi1' }] },
    ['hosts[0].dnsName'],
  ],
  ['a misspelt name that is longer', existing({ intermediate: true, keyFiles: 'ca.key' }), ['ca.existing.keyFiles']],
  ['the same field', { addressing: 'dns', hosts: [{ ...HOSTS[0], dnsNames: 'pi1' }] }, ['hosts[0].dnsNames']],
  ['another field', { name: 'no name', ca: { source: 'vault' } }, ['name', 'ca.vault']],
])('a rule across fields is reported unless it follows from an error: %s', (_title, fields, expected) => {
  const parsed = parseProfile({ schemaVersion: 1, name: 'lab', hosts: HOSTS, ...fields });
  expect(parsed.ok ? [] : parsed.problems.map(({ field }) => field)).toEqual(expected);
});
