import { describe, expect, it } from 'vitest';
import type { LogLine, MemberEvidence } from '../../../src/doctor/evidence.ts';
import {
  findCommand,
  findMemberAt,
  findSetting,
  formatFile,
  getClientUrls,
  getMemberList,
  getPeerUrls,
  getSettingValue,
  hasKnownSettings,
  isSameCluster,
  listSentences,
  parseInitialCluster,
  parseUrl,
  splitList,
} from '../../../src/doctor/rules/evidence-queries.ts';
import { toObservation } from '../../../src/doctor/rules/frame.ts';
import { broken, down, redial } from './break.ts';

const member = (
  name: string,
  flags: Record<string, string> = {},
  more: Partial<MemberEvidence> = {},
): MemberEvidence => ({
  name,
  settings: Object.entries(flags).map(([flag, value]) => ({ flag, value, kind: 'flag', from: 'command line' })),
  unknownSettings: [],
  files: {},
  addresses: [],
  ...more,
});
const listing = (...names: string[]): Partial<MemberEvidence> => ({
  memberList: names.map((name) => ({
    id: name,
    name,
    peerUrls: [`http://listed-${name}`],
    clientUrls: [],
    isLearner: false,
  })),
});
const line = (raw: string, more: Partial<LogLine> = {}): LogLine => ({
  program: 'unknown',
  message: raw,
  error: '',
  fields: {},
  count: 1,
  raw,
  ...more,
});

describe('settings', () => {
  it('are read without spaces around values, items, names and URLs', () => {
    const given = member('a', { name: ' a ', 'initial-cluster': 'a = http://a , odd, =http://b' });
    expect(getSettingValue(given, 'name')).toBe('a');
    expect(splitList(' a, ,b ')).toEqual(['a', 'b']);
    expect(parseInitialCluster(given)).toEqual([
      { name: 'a', url: 'http://a' },
      { name: '', url: 'http://b' },
    ]);
    expect(parseUrl(' HTTPS://a:1 ')).toEqual({ url: 'HTTPS://a:1', scheme: 'https', host: 'a', port: '1' });
  });

  it('are unknown if the configuration file is broken, but for its path', () => {
    const given = member(
      'a',
      { name: 'a', 'config-file': '/a' },
      { configFile: { path: '/a', from: '', broken: 'tab' } },
    );
    expect([given, member('a'), member('a', { name: 'a' })].map(hasKnownSettings)).toEqual([false, false, true]);
    expect(['name', 'config-file'].map((flag) => findSetting(given, flag)?.value)).toEqual([undefined, '/a']);
  });
});

describe('members', () => {
  it('are found by an address that only one has, and never by a loopback address', async () => {
    const evidence = await broken(({ pi1, pi2, pi3 }) => {
      pi1.addresses = ['10.9.9.9', '10.1.1.1', '127.0.0.1'];
      pi2.addresses = ['10.9.9.9'];
      pi3.addresses = [];
    });
    const hosts = ['10.1.1.1', '10.9.9.9', '127.0.0.1'];
    expect(hosts.map((host) => findMemberAt(evidence, host)?.name)).toEqual(['pi1', undefined, undefined]);
  });

  it('have the list of a healthy member, else of the first one with a list', async () => {
    const { members } = await broken(({ evidence, pi1, pi2 }) => {
      down(evidence, pi1);
      Object.assign(pi2, listing('pi2'));
    });
    expect(getMemberList({ members })).toEqual(listing('pi2').memberList);
    expect(getMemberList({ members: [member('a'), member('b', {}, listing('b'))] })).toEqual(listing('b').memberList);
  });

  it('are of one cluster unless the list of either lacks the other', () => {
    const others = [member('b'), member('b', {}, listing('a', 'b')), member('b', {}, listing('b'))];
    expect(others.map((other) => isSameCluster(member('a'), other))).toEqual([true, true, false]);
  });

  it('have the client URLs that this computer dials, without names that do not resolve', async () => {
    const urls: string[][] = [];
    await broken(({ evidence, pi2 }) => {
      for (const stage of ['ok', 'dns']) {
        redial(evidence, { to: 'pi2', port: 'client' }, { url: 'https://kv.lan:2379', stage });
        urls.push(getClientUrls(evidence, pi2).map(({ url }) => url));
      }
    });
    expect(urls).toEqual([['https://kv.lan:2379', 'https://10.0.20.12:2379'], ['https://10.0.20.12:2379']]);
  });

  const flags = { 'initial-cluster': 'a=http://a,b=http://set,c=http://c' };
  it.each([
    ['its member list', member('a', flags, listing('a', 'b')), ['listed-b']],
    ['its settings before the first start', member('a', flags), ['set']],
    ['settings with one member', member('a', { 'initial-cluster': 'b=http://set' }), ['set']],
    [
      'the evidence once it has data',
      member('a', flags, { dataDir: { path: '/', exists: true, hasWal: true } }),
      ['seen'],
    ],
    ['nothing if two have the URL', member('a', { 'initial-cluster': 'b=http://set,c=http://set' }), []],
  ])('dial a peer by %s', (_, from, hosts) => {
    expect(getPeerUrls(from, member('b', {}, { peerUrl: 'http://seen' })).map(({ host }) => host)).toEqual(hosts);
  });
});

it.each([
  [true, '/a on pi1 (/b in its container)'],
  [false, '/a in the container of pi1 (not mounted from the host)'],
])('a file of a container says whether it is mounted: %s', (mounted, text) => {
  expect(formatFile({ path: '/a', inside: { path: '/b', mounted } }, 'pi1')).toBe(text);
});

it('sentences are prose, and rows of no program with two small words', async () => {
  const evidence = await broken(() => {});
  evidence.lines = [
    line('Help', { isProse: true }),
    line('the disk is full'),
    line('the disk'),
    line('the log of etcd', { program: 'etcd' }),
    line('the log of others', { level: 'info' }),
    line('note: the one of us', { isSetting: true }),
    line('Error: the disk is full'),
  ];
  expect(listSentences(evidence)).toEqual(['Help', 'the disk is full']);
});

it.each([
  [['ls', 'run a\\', 'b', 'c'], 'run a b'],
  [['run a', 'b'], 'run a'],
  [['run a\\', 'b\\'], 'run a b'],
  [['ls'], ''],
])('a command goes on after a backslash: %j', (rows, text) => {
  const lines = rows.map((row) => line(row));
  expect(findCommand(lines, /^run/).text).toBe(text);
});

it('the fix of a sign is for the first member at fault, and not for the client', () => {
  const values = [['pi1'], ['pi2', 'pi3'], ['']].map((hosts) => toObservation('id', { text: '', hosts }).values);
  expect(values).toEqual([{ host: 'pi1' }, { host: 'pi2' }, {}]);
});
