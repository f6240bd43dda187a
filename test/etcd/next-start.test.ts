/** Which changes stop a start, and which only warn. Each stop is paired with its nearest harmless case. */
import { describe, expect, it } from 'vitest';
import type { ProgramFact } from '../../src/base/facts.ts';
import { type Expectations, findStartProblems, isStop } from '../../src/etcd/next-start/compare.ts';
import { describeNextStart, listValues } from '../../src/etcd/next-start/describe.ts';
import { parseUnit } from '../../src/hosts/discovery/systemd.ts';

const UNIT = '/etc/systemd/system/etcd.service';
const PROGRAM = { path: '/usr/bin/etcd', exists: true, version: '3.5.16' };
const FLAGS = {
  name: 'pi1',
  'data-dir': '/data',
  'initial-cluster-token': 'home',
  'listen-client-urls': 'https://10.0.0.1:2379',
  'listen-peer-urls': 'https://10.0.0.1:2380',
  'cert-file': '/tls/server.pem',
  'trusted-ca-file': '/tls/ca.pem',
  'client-cert-auth': 'true',
  'peer-trusted-ca-file': '/tls/ca.pem',
  'peer-client-cert-auth': 'true',
};

interface Host {
  /** An empty value removes the flag. */
  flags?: Record<string, string>;
  /** Further lines of the unit. */
  lines?: string[];
  /** systemd's own variables. */
  manager?: string[];
  files?: Record<string, string>;
  program?: Partial<ProgramFact>;
}

function describeHost({ flags, lines = [], manager, files = {}, program }: Host) {
  const given = Object.entries({ ...FLAGS, ...flags }).filter(([, value]) => value !== '');
  const command = `ExecStart=/usr/bin/etcd ${given.map(([flag, value]) => `--${flag}=${value}`).join(' ')}`;
  const launch = parseUnit({
    name: 'etcd.service',
    hostname: 'pi1',
    texts: [{ path: UNIT, text: ['[Service]', 'User=etcd', command, ...lines].join('\n') }],
    file: (path) => files[path],
    isMissing: (path) => path === '/etc/gone',
    managerEnvironment: manager,
  });
  if (launch === undefined) throw new Error('The unit has no command.');
  const readText = (path: string) => (files[path] === undefined ? undefined : { path, text: files[path] });
  return describeNextStart({ launch, files: [UNIT], readText, programs: [{ ...PROGRAM, ...program }] });
}

interface Case extends Host {
  /** What the running member was started with. Default: the usual flags. */
  running?: Record<string, string>;
  expectations?: Partial<Expectations>;
}

function check({ running: flags, expectations, ...host }: Case) {
  const settings = { ...listValues(describeHost({ flags: { ...flags } })), ...flags };
  const running = { settings, version: PROGRAM.version, user: ['etcd', '998'] };
  return findStartProblems(describeHost(host), { running, isAlone: false, ...expectations });
}

/** @returns the worst problem, such as "stop data" or "warn tls"; "pass" without one */
function judge(given: Case): string {
  const [worst] = check(given);
  if (worst === undefined) return 'pass';
  return `${isStop(worst) ? 'stop' : 'warn'} ${worst.kind}`;
}

const set = (flag: string, value: string): Case => ({ flags: { [flag]: value } });
const change = (flag: string, from: string, to: string): Case => ({ ...set(flag, to), running: { [flag]: from } });
const FORCE = 'ETCD_FORCE_NEW_CLUSTER=true';
const FORCED = { 'force-new-cluster': 'true' };
const WRAPPER = ['ExecStart=', 'ExecStart=/usr/local/bin/start.sh'];
const FIRST = { isFirstStart: true };

type Row = [title: string, harmful: Case, harmless: Case, verdict: string];

function describeStops(kind: string, rows: Row[]): void {
  describe(`a start is stopped (${kind})`, () => {
    it.each(rows)('for %s, but not for its nearest harmless case', (_title, harmful, harmless, verdict) => {
      expect([judge(harmful), judge(harmless)]).toEqual([`stop ${kind}`, verdict]);
    });
  });
}

describeStops('membership', [
  ['force-new-cluster', { flags: FORCED }, set('force-new-cluster', 'false'), 'pass'],
  [
    'force-new-cluster that is already in use',
    { flags: FORCED, running: FORCED },
    { flags: FORCED, running: FORCED, expectations: { isAlone: true } },
    'pass',
  ],
  ['force-new-cluster in systemd’s environment', { manager: [FORCE], running: FORCED }, { running: FORCED }, 'pass'],
  [
    'a variable of systemd that the unit does not override',
    { manager: [FORCE] },
    { manager: [FORCE], lines: ['Environment=ETCD_FORCE_NEW_CLUSTER=false'] },
    'pass',
  ],
  [
    'flags that the unit takes from systemd’s environment',
    {
      manager: ["ETCD_OPTS=$'--name pi1 --force-new-cluster'"],
      lines: ['ExecStart=', 'ExecStart=/usr/bin/etcd $ETCD_OPTS'],
    },
    { manager: ["ETCD_OPTS=$'--name pi1 --force-new-cluster'"] },
    'pass',
  ],
  [
    'a wrapper that gets the variable',
    { lines: [...WRAPPER, `Environment=${FORCE}`] },
    { lines: WRAPPER },
    'warn unknown',
  ],
  ['a wrapper whose etcd runs with it', { lines: WRAPPER, running: FORCED }, { lines: WRAPPER }, 'warn unknown'],
  [
    'an unread environment file whose etcd runs with it',
    { lines: ['EnvironmentFile=-/etc/etcd/*.env'], running: FORCED },
    { lines: ['EnvironmentFile=-/etc/gone'], running: FORCED },
    'pass',
  ],
  [
    'another token at the first start',
    { ...set('initial-cluster-token', 'other'), expectations: FIRST },
    set('initial-cluster-token', 'other'),
    'pass',
  ],
  [
    'another name at the first start',
    { flags: { name: 'pi2', 'initial-cluster': 'pi1=http://localhost:2380' }, expectations: FIRST },
    set('name', 'pi2'),
    'warn identity',
  ],
]);

describeStops('data', [
  ['another data directory', set('data-dir', '/new'), set('data-dir', '/data/'), 'pass'],
  [
    'a data directory that the plan does not intend',
    { ...set('data-dir', '/new'), expectations: { planned: [{ settings: { ...FLAGS, 'data-dir': '/other' } }] } },
    { ...set('data-dir', '/new'), expectations: { planned: [{ settings: { ...FLAGS, 'data-dir': '/new' } }] } },
    'pass',
  ],
  [
    'a name that selects another default directory',
    { flags: { name: 'pi2', 'data-dir': '' }, running: { 'data-dir': '/pi1.etcd' } },
    { flags: { 'data-dir': '' }, running: { 'data-dir': '/pi1.etcd' } },
    'pass',
  ],
  [
    'another data directory beside an unread environment file',
    { ...set('data-dir', '/new'), lines: ['EnvironmentFile=-/etc/etcd/*.env'] },
    { lines: ['EnvironmentFile=-/etc/etcd/*.env'] },
    'warn unknown',
  ],
  [
    'another data directory than a partly known state has',
    { expectations: { running: { settings: { 'data-dir': '/old' }, isPartial: true } } },
    { expectations: { running: { settings: { name: 'pi1' }, isPartial: true } } },
    'pass',
  ],
  ['another log directory', set('wal-dir', '/wal'), change('wal-dir', '/wal', '/wal'), 'pass'],
  ['writes without fsync', set('unsafe-no-fsync', 'true'), set('unsafe-no-fsync', 'false'), 'pass'],
  ['data that is gone', { expectations: { data: { state: 'lost', path: '/data' } } }, {}, 'pass'],
  ['data that was replaced', { expectations: { data: { state: 'replaced', path: '/data' } } }, {}, 'pass'],
]);

describeStops('version', [
  ['a newer minor version', { program: { version: '3.6.4' } }, { program: { version: '3.5.33' } }, 'pass'],
  ['an older minor version', { program: { version: '3.4.23' } }, { program: { version: '3.5.9' } }, 'pass'],
  [
    'a minor version that the plan does not intend',
    { program: { version: '3.7.0' }, expectations: { planned: [{ version: '3.6.4' }] } },
    { program: { version: '3.6.4' }, expectations: { planned: [{ version: '3.6.4' }] } },
    'pass',
  ],
]);

const withConfig = (text: string): Case => ({
  flags: { 'config-file': '/etcd.yml' },
  files: { '/etcd.yml': text },
  expectations: { running: undefined },
});
const withCommand = (...words: string[]): Case => ({
  lines: ['ExecStart=', `ExecStart=${words.join(' ')}`],
  expectations: { running: undefined },
});

describeStops('refused', [
  [
    'another client port',
    set('listen-client-urls', 'https://10.0.0.1:12379'),
    set('listen-client-urls', 'https://0.0.0.0:2379/'),
    'warn identity',
  ],
  [
    'another peer port',
    set('listen-peer-urls', 'https://10.0.0.1:12380'),
    set('listen-peer-urls', 'https://10.0.0.1:12380,https://10.0.0.1:2380'),
    'warn identity',
  ],
  [
    'giving up all of several ports',
    change('listen-peer-urls', 'https://10.0.0.1:2380,https://10.0.0.1:2390', 'https://10.0.0.1:12380'),
    change('listen-peer-urls', 'https://10.0.0.1:2380,https://10.0.0.1:2390', 'https://10.0.0.1:2380'),
    'warn identity',
  ],
  ['a missing program', { program: { exists: false } }, {}, 'pass'],
  [
    'a missing environment file',
    { lines: ['EnvironmentFile=/etc/gone'] },
    { lines: ['EnvironmentFile=-/etc/gone'] },
    'pass',
  ],
  [
    'a second command',
    { ...withCommand('/usr/bin/etcd'), lines: ['ExecStart=/usr/bin/etcd'] },
    withCommand('/usr/bin/etcd'),
    'pass',
  ],
  ['a configuration file that is not YAML', withConfig('name: [pi1'), withConfig('name: pi1'), 'pass'],
  ['a flag that etcd lacks', set('fast', 'true'), { lines: ['Environment=ETCD_FAST=true'] }, 'pass'],
  ['a flag that the running etcd does not prove', set('fast', 'true'), change('fast', 'true', 'true'), 'pass'],
  ['a stray argument', withCommand('/usr/bin/etcd', 'fast'), withCommand('/bin/sh -c "/usr/bin/etcd >/log"'), 'pass'],
  ['ETCD_VERSION', { lines: ['Environment=ETCD_VERSION=3.5'] }, { lines: ['Environment=ETCD_VERSION='] }, 'pass'],
  [
    'a flag in use that the next release may lack',
    { ...change('fast', 'true', 'true'), program: { version: '3.5.33' } },
    change('fast', 'true', 'true'),
    'pass',
  ],
  ['a logger that etcd has dropped', set('logger', 'capnslog'), set('logger', 'zap'), 'pass'],
  ['a word instead of a number', set('heartbeat-interval', 'fast'), set('heartbeat-interval', '150'), 'pass'],
  [
    'a URL without a scheme',
    set('listen-metrics-urls', '127.0.0.1:2381'),
    set('listen-metrics-urls', 'http://127.0.0.1:2381'),
    'pass',
  ],
  ['an unknown choice', set('auto-compaction-mode', 'sometimes'), set('auto-compaction-mode', 'periodic'), 'pass'],
  ['an election timeout that is too short', set('election-timeout', '499'), set('election-timeout', '500'), 'pass'],
  [
    'a flag that is also a variable',
    { lines: ['Environment=ETCD_NAME=pi1'] },
    { lines: ['Environment=ETCD_LOG_LEVEL=debug'] },
    'pass',
  ],
  [
    'a wrong variable that reaches etcd directly',
    { lines: ['Environment=ETCD_VERSION=3.5'] },
    { lines: [...WRAPPER, 'Environment=ETCD_VERSION=3.5'] },
    'warn unknown',
  ],
]);

const NO_CLIENT_AUTH = { 'client-cert-auth': '', 'trusted-ca-file': '' };
const addListener = (port: string, url: string, flags = {}): Case => {
  const flag = `listen-${port}-urls` as keyof typeof FLAGS;
  return { flags: { ...flags, [flag]: `${FLAGS[flag]},${url}` }, running: flags };
};

describeStops('access', [
  [
    'one open listener among several new ones',
    set('listen-client-urls', 'https://10.0.0.1:2379,https://10.0.0.2:2379,http://10.0.0.3:2379'),
    set('listen-client-urls', 'https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:2379'),
    'warn identity',
  ],
  ['no client authentication', set('client-cert-auth', ''), change('client-cert-auth', '', 'true'), 'warn tls'],
  [
    'no peer authentication',
    set('peer-client-cert-auth', 'false'),
    change('peer-client-cert-auth', '', 'true'),
    'warn tls',
  ],
  ['another CA for clients', set('trusted-ca-file', '/tls/other.pem'), set('cert-file', '/tls/other.pem'), 'warn tls'],
  ['no CA for peers', set('peer-trusted-ca-file', ''), set('peer-cert-file', '/tls/other.pem'), 'warn tls'],
  [
    'a first CA where clients were refused',
    { running: { 'trusted-ca-file': '' } },
    { running: NO_CLIENT_AUTH },
    'warn tls',
  ],
  ['a dropped revocation list', change('client-crl-file', '/crl', ''), set('client-crl-file', '/crl'), 'warn tls'],
  ['another revocation list', change('peer-crl-file', '/crl', '/old'), set('peer-crl-file', '/crl'), 'warn tls'],
  ['no allowed names', change('peer-cert-allowed-cn', 'a', ''), set('peer-cert-allowed-cn', 'a'), 'warn tls'],
  [
    'a further allowed name',
    change('client-cert-allowed-hostname', 'a', 'a,b'),
    change('client-cert-allowed-hostname', 'a,b', 'a'),
    'warn tls',
  ],
  ['auto-tls', set('peer-auto-tls', 'true'), change('peer-auto-tls', 'true', ''), 'warn tls'],
  [
    'peers whose address is not verified',
    set('experimental-peer-skip-client-san-verification', 'true'),
    change('experimental-peer-skip-client-san-verification', 'true', ''),
    'warn tls',
  ],
  [
    'plain http for clients',
    addListener('client', 'http://[::1]:2379'),
    addListener('client', 'https://[::1]:2379'),
    'warn identity',
  ],
  [
    'plain http for peers',
    addListener('peer', 'http://[::1]:2380'),
    addListener('peer', 'https://[::1]:2380'),
    'warn identity',
  ],
  [
    'a plain gateway',
    set('listen-client-http-urls', 'http://10.0.0.1:8080'),
    set('listen-client-http-urls', 'https://10.0.0.1:8080'),
    'warn tls',
  ],
  [
    'a further address that asks for no certificate',
    addListener('client', 'https://0.0.0.0:443', NO_CLIENT_AUTH),
    addListener('peer', 'https://0.0.0.0:443', NO_CLIENT_AUTH),
    'warn identity',
  ],
]);

it.each<[string, Case, string]>([
  ['a higher TLS version', set('tls-min-version', 'TLS1.3'), 'tls'],
  ['a lower TLS version', change('tls-min-version', 'TLS1.3', ''), 'tls'],
  ['other cipher suites', set('cipher-suites', 'TLS_RSA_WITH_AES_128_CBC_SHA'), 'tls'],
  ['another advertised address', set('advertise-client-urls', 'https://pi1.lan:2379'), 'identity'],
  ['another user', { lines: ['User=root'] }, 'identity'],
  ['an environment file that only systemd can find', { lines: ['EnvironmentFile=-/etc/etcd/*.env'] }, 'unknown'],
  ['an environment file with a specifier', { lines: ['EnvironmentFile=/etc/default/%p'] }, 'unknown'],
])('a start only warns of %s', (_title, given, kind) => {
  expect(judge(given)).toBe(`warn ${kind}`);
});

it('names the variable that has to leave systemd’s environment', () => {
  const listVariables = (given: Case) => check(given).map(({ variable }) => variable);
  expect(listVariables({ manager: [FORCE, 'ETCD_NAME=pi1', 'ETCD_WAL_DIR=/wal'] })).toEqual([
    'ETCD_FORCE_NEW_CLUSTER',
    'ETCD_NAME',
    'ETCD_WAL_DIR',
  ]);
  expect(listVariables({ lines: [`Environment=${FORCE}`] })).toEqual([undefined]);
});
