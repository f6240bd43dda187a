/** How the parts of an inspection come together, with hosts in memory and fake members on loopback. */

import { connect } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import type { DialEvidence, Evidence, LogLine } from '../../../src/doctor/evidence.ts';
import { gatherDials } from '../../../src/doctor/gather/dials.ts';
import { type GatherRequest, gatherEvidence } from '../../../src/doctor/gather/index.ts';
import { sampleMembers } from '../../../src/doctor/gather/samples.ts';
import { THIS_COMPUTER } from '../../../src/doctor/progress.ts';
import { encodeMessage } from '../../../src/etcd/protobuf.ts';
import { formatDetour } from '../../../src/health/warnings.ts';
import { DialError, type Transport } from '../../../src/hosts/transport.ts';
import { type Replies, startFakeEtcd } from '../../health/fake-etcd.ts';
import { plainServer, respond, STATUS } from '../../health/servers.ts';
import { process, type Records, record } from '../../hosts/discovery/report.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

/** Answers the facts script with these records, and forbids forwarding. */
function fakeHost(kind: Transport['kind'], ...records: Records): Transport {
  const lines = [record('uptime', ['50.0']), ...records.flat()].flatMap(({ key, fields, data }) => [
    [key, ...fields].join('\t'),
    ...(data.length > 0 ? [data.toString('base64')] : []),
  ]);
  const head = ['@etcd-wizard-clock 1700000050000000000', '@etcd-wizard-look root uid=0(root)', '@etcd-wizard-facts'];
  const host = fakeTransport('pi', () => ({ code: 42, stdout: [...head, ...lines, 'end\t\n'].join('\n') }));
  const dial = () => Promise.reject(new DialError('prohibited', 'administratively prohibited'));
  return Object.assign(host, { kind, label: 'pi@pi', privilege: 'root', dial });
}

/** A port that answers every HTTP request. */
async function startPort(): Promise<string> {
  const server = await plainServer((socket) => socket.on('data', () => respond(socket, '[]')));
  onTestFinished(server.close);
  return `http://127.0.0.1:${server.port}`;
}

async function gather(more: Partial<GatherRequest>) {
  const checks: string[] = [];
  const evidence = await gatherEvidence({
    source: 'endpoints',
    members: [],
    files: {},
    environment: {},
    hosts: new Map(),
    limitMs: 30_000,
    now: () => 7,
    emit: ({ host, check, state }) => void (state === 'done' && checks.push(`${host}: ${check}`)),
    signal: new AbortController().signal,
    ...more,
  });
  return { ...evidence, checks };
}
const listing = (...members: object[]) => members.map((each) => ({ 2: encodeMessage({ ...each }) }));

describe('gatherEvidence', () => {
  it.each([
    ['endpoints', ['a', 'b'], ['a', 'b']],
    ['endpoints', ['a', 'a'], ['first', 'second']],
    ['profile', ['a', 'b'], ['first', 'second']],
  ] as const)('by %s names members that are listed as %j %j', async (source, listed, expected) => {
    const members = await Promise.all(
      ['first', 'second'].map(async (name, index) => {
        const { url } = await startFakeEtcd({
          memberList: listing({ 1: 9n, 2: 'other' }, { 1: 1n, 2: listed[index] }),
        });
        return { name, clientUrl: url };
      }),
    );
    const found = await gather({ source, members });
    expect([found.members.map(({ name }) => name), found.dials.map(({ to }) => to)]).toEqual([expected, expected]);
  });

  it.each(['endpoints', 'profile'] as const)('by %s dials the peer URL that counts', async (source) => {
    const [configured, listed] = [await startPort(), await startPort()];
    const { url } = await startFakeEtcd({ memberList: listing({ 1: 1n, 2: 'a', 3: listed }) });
    const { members, dials } = await gather({ source, members: [{ name: 'a', clientUrl: url, peerUrl: configured }] });
    const peerUrl = source === 'profile' ? configured : listed;
    expect(members).toMatchObject([{ peerUrl }]);
    expect(dials.map((dial) => `${dial.port} ${dial.url}`)).toEqual([`client ${url}`, `peer ${peerUrl}`]);
  });

  it.each([
    ['local', 'the endpoint’s port', 'own'],
    ['local', 'another port', 'endpoint'],
    ['ssh', 'another port', 'own'],
  ] as const)('on a %s host whose etcd has %s, takes the %s name', async (kind, port, name) => {
    const { url } = await startFakeEtcd();
    const listens = [await startPort(), ...(port === 'another port' ? [] : [url])].join();
    const peerUrl = await startPort();
    const argv = ['--name=own', `--listen-client-urls=${listens}`, `--initial-advertise-peer-urls=${peerUrl}`];
    const hosts = new Map([['endpoint', fakeHost(kind, process({ pid: 7, user: 'root', argv }))]]);
    const { members, gaps } = await gather({ members: [{ name: 'endpoint', clientUrl: url, peerUrl }], hosts });
    expect(members).toMatchObject([{ name, clientUrl: url }]);
    const foreign = { host: name, what: 'no etcd on this computer is configured for this port' };
    expect(gaps.filter(({ what }) => what === foreign.what)).toEqual(name === 'own' ? [] : [foreign]);
    expect(gaps.filter(({ host }) => host !== name)).toEqual([]);
  });

  it('asks a host about the addresses that only its settings have', async () => {
    const { url } = await startFakeEtcd();
    const argv = ['--name=a', `--advertise-client-urls=${url}`, `--initial-advertise-peer-urls=${await startPort()}`];
    const answers = [
      ['source', '10.0.0.1'],
      ['blocked', 'blackhole'],
      ['reverse', 'a.lan'],
    ].map(([key = '', answer = '']) => record(key, ['127.0.0.1', answer]));
    const { members, checks } = await gather({
      hosts: new Map([['pi', fakeHost('ssh', process({ pid: 7, argv }), answers)]]),
    });
    expect(members).toMatchObject([
      {
        name: 'a',
        clientUrl: url,
        facts: {
          sources: { '127.0.0.1': '10.0.0.1' },
          blockedRoutes: { '127.0.0.1': 'blackhole' },
          reverse: { '127.0.0.1': ['a.lan'] },
        },
      },
    ]);
    expect(checks.filter((each) => each.startsWith('pi: '))).toEqual([
      'pi: settings, files and log',
      'pi: DNS names on the host',
    ]);
  });

  it('after an earlier inspection checks only what had failed, and keeps the rest', async () => {
    const names = ['well', 'faulty', 'unreached', 'unreaching'];
    const members = await Promise.all(names.map(async (name) => ({ name, peerUrl: await startPort() })));
    const dial = (from: string, to: string, stage: string) => ({ from, to, stage, url: 'before' }) as DialEvidence;
    const line = (host: string, at?: number) => ({ host, at, raw: `${host} ${at}` }) as LogLine;
    const evidence: Evidence = {
      ...EMPTY_EVIDENCE,
      members: names.map((name) => ({
        name,
        host: 'before',
        settings: [],
        unknownSettings: [],
        files: {},
        addresses: [],
      })),
      dials: [
        dial('controller', 'well', 'ok'),
        dial('controller', 'faulty', 'ok'),
        dial('unreaching', 'unreached', 'tcp'),
      ],
      lines: [line('well'), line('well', 2), line('faulty', 3), line('well', 1)],
    };
    const hosts = new Map(['well', 'faulty'].map((name) => [name, fakeHost('local')]));
    const now = await gather({ source: 'profile', members, hosts, before: { evidence, hosts: ['faulty'] } });
    expect(now.dials.map(({ to, url }) => [to, url])).toEqual([
      ['well', 'before'],
      ...members.slice(1).map(({ name, peerUrl }) => [name, peerUrl]),
    ]);
    expect(now.lines.map(({ raw }) => raw)).toEqual(['well 1', 'well 2', 'well undefined']);
    expect(now.checks.filter((each) => /^(well|faulty):/.test(each))).toEqual([
      'well: unchanged',
      'faulty: settings, files and log',
    ]);
  });
});

describe('a host that forbids forwarding', () => {
  const NO_TLS = 'TLS was not checked from that host because its SSH server does not allow forwarding';
  const UNCHECKED = { stage: 'tcp', code: 'prohibited', said: expect.not.stringContaining(NO_TLS) };

  it.each([
    [
      '0 open\n1 refused',
      [
        { stage: 'tcp', code: 'refused', said: `refused; ${NO_TLS}` },
        { stage: 'tls', code: 'prohibited', said: `the port is open; ${NO_TLS}` },
      ],
    ],
    ['', [UNCHECKED, UNCHECKED]],
  ])('dials with its own tools, which say %j', async (stdout, [client, peer]) => {
    const members = await Promise.all(
      ['pi', 'other'].map(async (name) => ({ name, clientUrl: await startPort(), peerUrl: await startPort() })),
    );
    const asked: string[] = [];
    const { exec } = fakeTransport('pi', (_, { input }) => {
      asked.push(String(input));
      return { stdout };
    });
    const dials = await gatherDials({ members, credentials: {}, via: new Map([['pi', { ...fakeHost('ssh'), exec }]]) });
    expect(dials.filter(({ from }) => from === 'pi')).toMatchObject([
      { to: 'other', port: 'client', ...client },
      { to: 'other', port: 'peer', ...peer },
    ]);
    const ports = [members[1]?.peerUrl, members[1]?.clientUrl].map((url = '') => new URL(url).port);
    expect(asked).toEqual([`0 127.0.0.1 ${ports[0]}\n1 127.0.0.1 ${ports[1]}\n`]);
  });
});

describe('sampleMembers', () => {
  const FULL = { ...STATUS, 8: 'memberID:1 alarm:NOSPACE ' };
  const alarm = [1n, 2n].map((id) => ({ 2: encodeMessage({ 1: id, 2: id }) }));

  it.each<[string, Replies[], object[]]>([
    ['the list of healthy members only', [{}, { range: 'no leader' }], [{ memberList: [] }, {}]],
    [
      'the list of a member with an alarm if none is healthy, and its own alarms',
      [{ status: FULL, alarm }],
      [{ memberList: [], raised: ['NOSPACE'] }],
    ],
    [
      'neither where etcd refuses them',
      [{ status: FULL, alarm: 'permission denied', memberList: 'permission denied' }],
      [{}],
    ],
  ])('reads %s', async (_, replies, expected) => {
    const started = await Promise.all(replies.map((each) => startFakeEtcd(each)));
    const members = [
      ...started.map(({ url }) => ({ name: url, clientUrl: url })),
      { name: 'none' },
      { name: 'socket', clientUrl: 'unix://etcd' },
    ];
    const found = await sampleMembers(members, {}, new Map(), new AbortController().signal);
    expect([...found.values()].map(({ sample: _sample, ...rest }) => rest)).toEqual(expected);
  });
});

describe('an inspection', () => {
  it('announces each check, and counts the connections', async () => {
    const events: string[] = [];
    await gather({
      members: [{ name: 'a', peerUrl: await startPort() }],
      emit: ({ host, check, state, detail = '' }) => void events.push(`${host}: ${check} ${state} ${detail}`.trim()),
    });
    expect(events.filter((each) => each.includes('connections'))).toEqual(
      ['running', 'running 1 tried', 'done'].map((each) => `${THIS_COMPUTER}: connections ${each}`),
    );
  });

  it('dials from hosts with SSH only, and names them and their gaps as etcd does', async () => {
    const [{ url: clientUrl }, peerUrl] = [await startFakeEtcd(), await startPort()];
    const members = [
      { name: '1', clientUrl, peerUrl },
      { name: '2', peerUrl: await startPort() },
    ];
    const argv = ['--name=own', `--initial-advertise-peer-urls=${peerUrl}`];
    const hosts = new Map([
      ['1', fakeHost('ssh', process({ pid: 7, argv }))],
      ['2', fakeHost('local')],
    ]);
    const { dials, gaps } = await gather({ members, hosts });
    expect(dials.flatMap(({ from, to }) => (from === 'controller' ? [] : `${from} ${to}`))).toEqual(['own 2']);
    expect(gaps.map(({ host }) => host)).toEqual(['own', '2']);
  });

  it('reports a port that only the member’s own SSH connection reaches', async () => {
    const closed = await plainServer(() => undefined);
    await closed.close();
    const { port } = new URL(await startPort());
    const dial = async () => connect(Number(port), '127.0.0.1');
    const { dials, gaps } = await gather({
      source: 'profile',
      members: [{ name: 'a', peerUrl: `http://127.0.0.1:${closed.port}` }],
      hosts: new Map([['a', Object.assign(fakeHost('ssh'), { dial })]]),
    });
    expect(dials).toMatchObject([{ stage: 'ok', viaSsh: true }]);
    expect(gaps.filter(({ host }) => host === undefined)).toEqual([{ what: formatDetour(['a']) }]);
  });
});
