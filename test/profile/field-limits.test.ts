/** Fields of a profile at the border of their rules. */
import { expect, it } from 'vitest';
import { hostOrIp, line, program } from '../../src/profile/fields.ts';
import { parseProfile } from '../../src/profile/parse.ts';

it.each([
  ['x', []],
  ['x'.repeat(1024), []],
  ['', ['a word']],
  [5, ['a word']],
  ['x'.repeat(1025), ['a word']],
  ['\u0007', ['a word, without control or invisible characters']],
])('checks a line of text: %$', (text, problems) => {
  expect(
    line('a word')
      .safeParse(text)
      .error?.issues.map(({ message }) => message) ?? [],
  ).toEqual(problems);
});

const at = (address: string, index = 0) => ({ name: `pi${index}`, address });
const limited = (commonName: string) => ({
  hosts: [{ ...at('10.0.0.1'), dnsNames: ['first.home', 'second.home'] }],
  certificates: { clients: [{ commonName: 'root' }, { commonName, access: [{ prefix: '/a', may: 'read' }] }] },
});
const vault = { address: 'https://vault.home', mount: 'pki', roles: { server: 'a', peer: 'a', client: 'a' } };
const renewing = (username: string) => ({
  ca: { source: 'vault', vault: { ...vault, auth: 'userpass', username, renewOnHosts: true } },
});

it.each<[string, object, string[]]>([
  ['one address in two spellings', { hosts: ['fd00::a', 'FD00::A'].map(at) }, ['hosts[1].address']],
  [
    'one name for two clients',
    { certificates: { clients: [{ commonName: 'a' }, { commonName: 'a' }] } },
    ['certificates.clients[1].commonName'],
  ],
  ['one user at Vault for all hosts', renewing('etcd'), ['ca.vault.renewOnHosts']],
  ['a user at Vault for each host', renewing('etcd-{host}'), []],
  ['a limited client with the first name of a host', limited('first.home'), ['certificates.clients[1].commonName']],
  ['a limited client with its second name', limited('second.home'), []],
])('checks a profile with %s', (_, more, fields) => {
  const parsed = parseProfile({ schemaVersion: 1, name: 'lab', hosts: [at('10.0.0.1')], ...more });
  expect(parsed.ok ? [] : parsed.problems.map(({ field }) => field)).toEqual(fields);
});

it('takes addresses for hosts, and only plain absolute paths for programs', () => {
  expect(['fd00::1', 'a b'].map((text) => hostOrIp.safeParse(text).success)).toEqual([true, false]);
  expect(['/opt/etcd', 'etcd', '/opt/../etcd'].map((path) => program.safeParse(path).success)).toEqual([
    true,
    false,
    false,
  ]);
});
