/** What the wizard is told of a host as soon as its address is typed, for hosts in memory. */
import { connect, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { probeHost } from '../../../src/commands/app/probe-host.ts';
import { createAppServices } from '../../../src/commands/app/services.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import { plainServer } from '../../health/servers.ts';
import { process as etcdProcess, record } from '../../hosts/discovery/report.ts';
import { WAIT_MS } from '../../setup/limits.ts';
import { ADDRESSES, FakeCluster } from '../../support/fake-cluster.ts';
import { listFacts } from '../../support/fake-facts.ts';
import { CAUTIOUS, fakeIo } from './fake-io.ts';

const home = new FakeCluster('serving', { members: [], clients: [] });
const { pi1 } = home.hosts;
const environment = { HOME: home.path, PATH: process.env.PATH };
const io = { environment, paths: controllerPaths(environment), secrets: {} };
const questions = { acceptHostKey: async () => true, secret: async () => undefined };

const os = (field: string, value: string) => record('os', [field, value]);

const FACTS = [
  os('PRETTY_NAME', 'Debian GNU/Linux 13 (trixie)'),
  ...listFacts(pi1.files, {
    name: 'pi1',
    address: '10.0.11.1',
    peers: [],
    candidate: '3.5.16',
    installed: '3.5.16',
    running: undefined,
    dataDir: undefined,
  }),
];

const ip = (index: number, device: string, address: string, more = '') =>
  record('ip', [
    `${index}: ${device}    ${address.includes(':') ? 'inet6' : 'inet'} ${address}/24 scope global ${more}${device}`,
  ]);
const listening = (local: string) => record('ss', [`LISTEN 0 4096 ${local} 0.0.0.0:*`]);

const CASES: Readonly<Record<string, { more?: typeof FACTS; without?: readonly string[] }>> = {
  'with etcd': {},
  'without etcd': {
    without: ['etcd', 'etcdversion', 'installed', 'package', 'policy'],
  },
  'without an init system that is known': { more: [record('init', ['runit'])], without: ['init'] },
  'at another address': { more: [ip(2, 'eth0', '10.0.11.7'), ip(3, 'lo', '127.0.0.1')], without: ['ip'] },
  'only at addresses of its own': { more: [ip(3, 'lo', '127.0.0.1')], without: ['ip'] },
  'with addresses that change, and others that only containers reach': {
    more: [
      ...[ip(2, 'eth0', 'fd00::11'), ip(2, 'eth0', 'fd00::99', 'dynamic '), ip(2, 'eth0', 'fd00::77', 'dynamic ')],
      ...[ip(3, 'docker0', '172.17.0.1'), ip(4, 'wlan0', '10.0.12.1', 'dynamic '), listening('[fd00::77]:2380')],
      ...[listening('10.0.11.1:2379'), listening('10.0.12.1:22')],
    ],
  },
  'with another etcd': { more: etcdProcess({ pid: 7, service: 'etcd', argv: ['--data-dir=/srv/etcd'] }) },
};

it('names its system, what is in the way, and the addresses that others can reach', async () => {
  const shown: string[] = [];
  for (const [name, { more = [], without = [] }] of Object.entries(CASES)) {
    pi1.records = [...FACTS.filter(({ key }) => !without.includes(key)), ...more];
    const host = { name: 'pi1', address: '10.0.11.1', ssh: { host: ADDRESSES.pi1, port: pi1.port, user: 'root' } };
    const found = await probeHost(io, host, questions, new AbortController().signal);
    const lines = Object.entries(found).map(([field, value]) => `${field}: ${JSON.stringify(value)}`);
    shown.push(`=== ${name}`, ...lines, '');
  }
  // A busy machine answers late.
  await expect(shown.join('\n').replaceAll(/clock [+−]0\.\d s/g, 'clock +0.0 s')).toMatchFileSnapshot('probe-host.txt');
});

it.each<[string, Parameters<typeof probeHost>[4], boolean]>([
  ['ends with the test if the host is not watched', undefined, false],
  ['of a watched host ends with the signal, which is no loss', vi.fn(), true],
])('the connection %s', async (_, onLost, isKept) => {
  const { port, sockets } = await relay();
  const stop = new AbortController();
  await probeHost(io, at(port), questions, stop.signal, onLost);
  if (isKept) expect(sockets.map(({ destroyed }) => destroyed)).toEqual([false]);
  if (isKept) stop.abort();
  await vi.waitFor(() => expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true]), { timeout: WAIT_MS });
  if (onLost) expect(onLost).not.toHaveBeenCalled();
});

it('tells the app of a watched host that is unplugged', async () => {
  const { port, sockets } = await relay();
  const lost = new Promise((resolve) => {
    const { signal } = new AbortController();
    void createAppServices(fakeIo(home.path))
      .probeHost(at(port), CAUTIOUS, signal, resolve)
      .then(() => sockets[0]?.destroy());
  });
  expect(await lost).toEqual({
    state: 'failed',
    what: 'connection lost',
    why: 'The host is unplugged or powered off, or the network is down. You can continue in the meantime.',
    next: [],
    isUnreachable: true,
  });
});

const at = (port: number) => ({ name: 'pi1', address: '10.0.11.1', ssh: { host: '127.0.0.1', port, user: 'root' } });

/** A port in front of the host, whose connections the test sees. */
async function relay() {
  pi1.records = FACTS;
  const sockets: Socket[] = [];
  const server = await plainServer((socket) => {
    sockets.push(socket);
    pipeline(socket, connect(pi1.port, ADDRESSES.pi1), socket, () => socket.destroy());
  });
  onTestFinished(async () => void (await server.close()));
  return { port: server.port, sockets };
}
