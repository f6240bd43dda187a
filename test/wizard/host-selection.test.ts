/** Which hosts of a list are preselected, and when the list is ambiguous. All samples are invented. */
import { describe, expect, it } from 'vitest';
import { findProposal } from '../../src/wizard/host-list.ts';
import { readListOrDocument } from '../../src/wizard/host-lists/read.ts';
import { listSelectedWords } from '../../src/wizard/host-lists/selection.ts';
import { read } from './read-hosts.ts';

const each = (write: (number: number) => string) => [1, 2, 3].map(write).join('\n');
const NAMED = ['n1=10.0.0.11', 'n2=10.0.0.12', 'n3=10.0.0.13'];
const NAMELESS = ['pi1=10.0.0.11', 'pi2=10.0.0.12', 'pi3=10.0.0.13'];
const propose = async (text: string) => findProposal(await readListOrDocument(text));

describe('a clear list', () => {
  it.each<[label: string, text: string, hosts: string[]]>([
    ['a group with etcd in its name', '[etcd_nodes] # three\n10.0.0.[11:13]\n[masters]\n10.0.0.21', NAMELESS],
    ['a group of etcd’s clients', '[etcd-hosts]\n10.0.0.[11:13]\n[etcd_clients]\n10.0.0.21', NAMELESS],
    [
      'roles next to an unknown one',
      `name,ip,role\n${each((n) => `n${n},10.0.0.1${n},Control Plane`)}\nx,10.0.0.9,edge`,
      NAMED,
    ],
    [
      'roles as flags',
      `nodes:\n${each((n) => `- {name: n${n}, ip: 10.0.0.1${n}, controlPlane: true}`)}\n- {name: n4, ip: 10.0.0.9}`,
      NAMED,
    ],
    ['roles as headings', 'Masters:\n10.0.0.11-13\n# workers\n10.0.0.21', NAMELESS],
    ['TOML tables', each((n) => `[[servers]]\nname = "n${n}"\nip = "10.0.0.1${n}"\ntags = []`), NAMED],
    ['etcd’s own file', 'name: a\ninitial-cluster: a=https://10.0.0.11:2380\nlog:\n  level: info', ['a=10.0.0.11']],
    ['roles as keys', 'nodes: [10.0.0.21]\nmasters: [10.0.0.11, 10.0.0.12, 10.0.0.13]', NAMELESS],
    ['variables', 'lb_ip = "10.0.0.5"\netcd_ips = tolist([\n"10.0.0.11", "10.0.0.12", "10.0.0.13",\n])', NAMELESS],
    [
      'a container bridge above the real interface',
      '| NAME | IPV4 |\n| n1 | 10.42.0.1 (cni0) |\n|  | 10.0.0.11 (eth0) |\n| n2 | 10.0.0.12 (eth0) |\n| n3 | 10.0.0.13 (eth0) |',
      NAMED,
    ],
    ['IPv6 lines and blocked names', `0.0.0.0 ads.example\nfd00::11 n1\n${each((n) => `10.0.0.1${n} n${n}`)}`, NAMED],
    ['etcd’s port in a column', `name,ip,port\n${each((n) => `n${n},10.0.0.1${n},2380`)}`, NAMED],
    [
      'neighbors with the router and a broadcast address',
      `? (10.0.0.1) at 0:11:22:0:0:1 on en0\n${each((n) => `n${n} (10.0.0.1${n}) at 0:11:33:0:0:${n} on en0`)}\n? (10.0.0.255) at ff:ff:ff:ff:ff:ff on en0`,
      NAMED,
    ],
    [
      'other operating systems',
      `10.0.0.5  mine  me@  windows  -\n${each((n) => `10.0.0.1${n}  n${n}  me@  linux  -`)}`,
      NAMED,
    ],
    [
      'XML with network settings',
      `<net>\n<pool><from>10.0.0.50</from><to>10.0.0.99</to></pool>\n${each((n) => `<fixed><ip>10.0.0.1${n}</ip><hostname>n${n}</hostname></fixed>`)}\n</net>`,
      NAMED,
    ],
    [
      'names far above their addresses',
      `services:\n${each((n) => `  n${n}:\n    networks: {back: {ipv4_address: 10.0.0.1${n}}}`)}`,
      NAMED,
    ],
    [
      'TOML with lines of a hosts file',
      `[dns]\nupstreams = ["10.0.0.53"]\nhosts = [\n${each((n) => `"10.0.0.1${n} n${n}",`)}\n]`,
      NAMED,
    ],
    ['a line of a program', 'box.vm.network "private_network", ip: "10.0.0.11"', ['pi1=10.0.0.11']],
    ['an address to bind', '[etcd]\n192.0.2.1 bind_address=10.0.0.11', ['pi1=10.0.0.11 ssh=192.0.2.1']],
    ['an address that all hosts share', '[etcd]\n10.0.0.[11:13]\n[all:vars]\nbind_address=127.0.0.1', NAMELESS],
    ['the port of a service', `name,ip,port,status\n${each((n) => `n${n},10.0.0.1${n},4648,alive`)}`, NAMED],
    [
      'a private network next to a public address',
      `NAME  IPV4       PRIVATE NET\n${each((n) => `n${n}    192.0.2.${n}  10.0.0.1${n} (back)`)}`,
      NAMED.map((host, index) => `${host} ssh=192.0.2.${index + 1}`),
    ],
    [
      'etcd in an unknown column',
      `name,ip,job\n${each((n) => `n${n},10.0.0.1${n},db + etcd`)}\nn4,10.0.0.14,db`,
      NAMED,
    ],
    [
      'etcd under unknown headers',
      `Nazwa;Adres;Cel\n${each((n) => `n${n};10.0.0.1${n};etcd`)}\nn4;10.0.0.14;baza`,
      NAMED,
    ],
    ['etcd in an unknown flag', `[db]\n10.0.0.[11:13] with_etcd=true\n10.0.0.14`, NAMELESS],
    ['aligned headers in another script', `имя  адрес\n${each((n) => `n${n}   10.0.0.1${n}`)}`, NAMED],
    ['the URL of a service', 'api = "https://10.0.0.5:8006/"\nvms = ["10.0.0.11", "10.0.0.12", "10.0.0.13"]', NAMELESS],
    ['a jump host', '[etcd]\n10.0.0.11\n[all:vars]\nansible_ssh_common_args=-J me@gate', ['pi1=10.0.0.11 me@gate']],
    [
      'public and private addresses in separate lists',
      '{"public_ips": ["192.0.2.1", "192.0.2.2"], "private_ips": ["10.0.0.11", "10.0.0.12"]}',
      ['pi1=10.0.0.11 ssh=192.0.2.1', 'pi2=10.0.0.12 ssh=192.0.2.2'],
    ],
  ])('is used without questions: %s', async (_label, text, hosts) => {
    expect(await read(text)).toMatchObject({ hosts, problem: undefined });
  });

  it.each([
    ['name,ip\nУзел 1,10.0.0.11', 'these hosts got new ones: pi1=10.0.0.11'],
    ['[etcd]\n10.0.0.11 ansible_ssh_common_args="-J a,b"', 'SSH proxy setting was ignored'],
  ])('reports what it cannot use of %j', async (text, note) => {
    expect((await read(text)).note).toContain(note);
  });
});

describe('an ambiguous list', () => {
  it.each<[label: string, text: string, suggested: string]>([
    ['no group for etcd', '[web]\n10.0.0.[1:2]\n[db]\n10.0.0.[3:4]', ''],
    ['other computers', `10.0.0.5 nas\n${each((n) => `10.0.0.1${n} n${n}`)}`, 'n1 n2 n3'],
    ['a member that is off', 'NAME  STATE    IP\nn1    running  10.0.0.11\nn2    stopped  10.0.0.12', 'n1'],
    ['a state of unknown meaning', 'name,ip,status\nn1,10.0.0.11,active\nn2,10.0.0.12,repair', 'n1'],
    ['a note on a host', `${each((n) => `n${n} 10.0.0.1${n}`)}\nn4 10.0.0.14 # retired`, 'n1 n2 n3'],
    ['one computer’s settings', 'net:\n  ports:\n    eth0:\n      addresses: [10.0.0.11/24]', ''],
    ['a private address with an unknown title', 'name,ip,inside\nn1,192.0.2.1,10.0.0.11', '192.0.2.1'],
    ['a group that could be the cluster', '[blue]\n10.0.0.[1:5]\n[kv]\n10.0.0.[1:3]', ''],
    ['a rival of the control plane', '[control_plane]\n10.0.0.9\n[kv]\n10.0.0.[1:3]', '10.0.0.9'],
    ['two networks', 'name,front ip,back ip\nn1,10.0.0.11,10.0.1.11', '10.0.0.11'],
  ])('adds no host, but suggests some: %s', async (_label, text, suggested) => {
    const { doubt, candidates = [] } = (await propose(text)) ?? {};
    expect(listSelectedWords(candidates).join(' ')).toBe(suggested);
    expect(await read(text)).toEqual({ hosts: [], problem: doubt ?? 'a doubt' });
  });
});

it.each(['nas=10.0.0.1\nrouter=10.0.0.2\na=10.0.0.3\nb=10.0.0.4', '10.0.0.1 pi1\n10.0.0.2 pi2', '10.0.0.1-9'])(
  'typed hosts need no confirmation: %j',
  async (text) => {
    expect(await propose(text)).toBeUndefined();
    expect((await read(text)).problem).toBeUndefined();
  },
);

it('reports a tab in a nested inventory instead of reading it line by line', async () => {
  const text =
    'all:\n  vars:\n\tansible_user: pi\n  hosts:\n    n1:\n      ansible_host: 10.0.0.11\n      ansible_port: 22';
  expect((await read(text)).problem).toContain('Line 3 is not valid YAML');
});
