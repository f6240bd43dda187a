/** What /etc/hosts and the table of neighbours say, as each system writes them. */
import { expect, test } from 'vitest';
import { parseHostsFile, parseNeighbours } from '../../../src/commands/app/nearby-hosts.ts';

const ADDRESSES = { '10.0.0.4': undefined, '10.0.0.1': undefined };
const PI = { '10.0.0.7': 'Raspberry Pi' };

test.each([
  [
    'Linux',
    `IP address       HW type     Flags       HW address            Mask     Device
10.0.0.4         0x1         0x2         02:fc:00:00:00:05     *        eth0
10.0.0.7         0x1         0x2         dc:a6:32:0a:0b:0c     *        eth0
10.0.0.8         0x1         0x0         00:00:00:00:00:00     *        eth0
10.0.0.1         0x1         0x2         90:9a:4a:01:02:03     *        eth0`,
  ],
  [
    'macOS',
    `? (10.0.0.4) at 2:fc:0:0:0:5 on en0 ifscope [ethernet]
? (10.0.0.7) at dc:a6:32:a:b:c on en0 ifscope [ethernet]
? (10.0.0.8) at (incomplete) on en0 ifscope [ethernet]
? (10.0.0.1) at 90:9a:4a:1:2:3 on en0 ifscope [ethernet]
? (10.0.0.255) at ff:ff:ff:ff:ff:ff on en0 ifscope [ethernet]
? (224.0.0.251) at 1:0:5e:0:0:fb on en0 ifscope permanent [ethernet]`,
  ],
  [
    'Windows',
    `\r\nInterface: 10.0.0.2 --- 0x4\r
  Internet Address      Physical Address      Type\r
  10.0.0.4              02-fc-00-00-00-05     dynamic\r
  10.0.0.7              dc-a6-32-0a-0b-0c     dynamic\r
  10.0.0.1              90-9a-4a-01-02-03     dynamic\r
  10.0.0.255            ff-ff-ff-ff-ff-ff     static\r
  224.0.0.22            01-00-5e-00-00-16     static\r\n`,
  ],
])('lists neighbours that answered, Raspberry Pis first: %s', (_system, text) => {
  const found = parseNeighbours(text).map(({ host, model }) => [host.address, model]);
  expect(found).toEqual([...Object.entries(PI), ...Object.entries(ADDRESSES)]);
});

test('lists the hosts of /etc/hosts with all their names, without this computer and what blocks advertisements', () => {
  const hosts = parseHostsFile(`127.0.0.1 localhost
::1 localhost ip6-localhost
10.0.0.7  pi1.home pi1   # attic
10.0.0.7  etcd.home
192.168.65.2 host.docker.internal
0.0.0.0 ads.example
#10.0.0.9 old
10.0.0.8\tnas`);
  expect(hosts.map(({ host }) => host)).toEqual([
    { name: 'pi1', address: '10.0.0.7', dnsNames: ['pi1.home', 'etcd.home'], ssh: {} },
    { name: 'nas', address: '10.0.0.8', dnsNames: [], ssh: {} },
  ]);
});

test('takes indented lines, and leaves out what is no name', () => {
  const hosts = parseHostsFile(`  10.0.0.7 pi1\n10.0.0.8 ${'a'.repeat(64)} ok\n10.0.0.9\n`);
  expect(hosts.map(({ from, host }) => `${from} ${host.address} ${host.name}`)).toEqual([
    '/etc/hosts 10.0.0.7 pi1',
    '/etc/hosts 10.0.0.8 ok',
  ]);
});

test('lists a hundred addresses of a long file, with names that come later, too', () => {
  const lines = Array.from({ length: 101 }, (_, index) => `10.0.1.${index} pi${index}`);
  const hosts = parseHostsFile([...lines, '10.0.1.0 late.home'].join('\n'));
  expect([hosts.length, hosts[0]?.host.dnsNames]).toEqual([100, ['late.home']]);
});
