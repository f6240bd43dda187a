/** How the check of the next start treats settings that are partly known, or that have several acceptable values. */
import { describe, expect, it } from 'vitest';
import { MANAGER_ENVIRONMENT } from '../../src/etcd/launch-config.ts';
import { type Expectations, findStartProblems } from '../../src/etcd/next-start/compare.ts';
import type { NextStart } from '../../src/etcd/next-start/describe.ts';

type Settings = Record<string, string>;

const UNIT = '/etc/systemd/system/etcd.service';
const LATEST_FILE = '/etc/default/etcd';

const startWith = (settings: Settings, more: Partial<NextStart> = {}): NextStart => ({
  settings: Object.entries(settings).map(([flag, value], index) => ({
    flag,
    value,
    from: `${UNIT}:${index + 1}`,
    kind: 'flag',
  })),
  isIncomplete: false,
  program: { value: '/usr/bin/etcd', from: UNIT },
  refusals: [],
  latestFile: LATEST_FILE,
  ...more,
});

const check = (next: NextStart, expectations: Partial<Expectations> = {}) =>
  findStartProblems(next, { isAlone: false, ...expectations });
const listKinds = (next: NextStart, expectations: Partial<Expectations>) =>
  check(next, expectations).map(({ kind }) => kind);

describe('a member that runs with force-new-cluster', () => {
  const OFF = { 'force-new-cluster': 'false' };
  const unread = [{ value: '/usr/local/bin/start.sh', from: UNIT }];

  it.each<[string, NextStart, boolean]>([
    ['is stopped if its files are incomplete', startWith({}, { isIncomplete: true }), true],
    ['may start if incomplete files turn the flag off', startWith(OFF, { isIncomplete: true }), false],
    ['is stopped if an unread script may turn it on again', startWith(OFF, { unread }), true],
  ])('%s', (_title, next, isStopped) => {
    const kinds = listKinds(next, { running: { settings: { 'force-new-cluster': 'true' } } });
    expect(kinds.includes('membership')).toBe(isStopped);
  });
});

describe('a changed setting', () => {
  const [CRL, URLS] = ['client-crl-file', 'listen-client-urls'];
  const [OLD_URL, NEW_URL] = ['https://10.0.0.1:2379', 'https://10.0.0.1:12379'];

  it.each<[string, string, running: string, planned: string, next: string, string[]]>([
    ['is a problem if its value is known', 'data-dir', '/data', '/data', '/new', ['data']],
    ['is none if it has a shell variable', 'data-dir', '/data', '/data', '$DATA', []],
    ['is none if it has a command substitution', 'data-dir', '/data', '/data', '`cat /dir`', []],
    ['admits more clients if it replaces the revocations in use', CRL, '/crl', '/crl', '/other', ['access']],
    ['admits no more clients if revocations are only planned', CRL, '', '/crl', '/other', ['tls']],
    ['cuts clients off at an unexpected port', URLS, OLD_URL, NEW_URL, 'https://0.0.0.0:443', ['refused']],
    ['does not cut clients off at the planned port', URLS, OLD_URL, NEW_URL, 'https://0.0.0.0:12379', ['identity']],
    ['does not cut clients off if no port was set', URLS, '', '', NEW_URL, ['identity']],
  ])('%s', (_title, flag, running, planned, next, kinds) => {
    const toSettings = (value: string) => ({ 'client-cert-auth': 'true', [flag]: value });
    const expectations = { running: { settings: toSettings(running) }, planned: [{ settings: toSettings(planned) }] };
    expect(listKinds(startWith(toSettings(next)), expectations)).toEqual(kinds);
  });

  it.each([
    ['name', 'membership'],
    ['cert-file', 'tls'],
  ])('%s at the first start concerns %s', (flag, kind) => {
    const expectations = { planned: [{ settings: { [flag]: 'one' } }], isFirstStart: true };
    expect(listKinds(startWith({ [flag]: 'other' }), expectations)).toEqual([kind]);
  });
});

describe('missing data', () => {
  const data = { state: 'lost', path: '/data' } as const;

  it('is not reported beside the changed directory that explains it', () => {
    const problems = check(startWith({ 'data-dir': '/new' }), { data, running: { settings: { 'data-dir': '/data' } } });
    expect(problems).toMatchObject([{ kind: 'data', from: `${UNIT}:1` }]);
  });

  it.each([
    ['the line that sets the directory', startWith({ name: 'pi1', 'data-dir': '/data' }), `${UNIT}:2`],
    [
      'the latest file if the directory is the default',
      startWith({}, { settings: [{ flag: 'data-dir', value: '/data', from: 'default', kind: 'default' }] }),
      LATEST_FILE,
    ],
  ])('points to %s', (_title, next, place) => {
    expect(check(next, { data })[0]?.text).toContain(place);
  });
});

it.each([
  ['a variable for a flag from systemd’s environment', { flag: 'name', from: MANAGER_ENVIRONMENT }, 'ETCD_NAME'],
  ['no variable for a flag from a file', { flag: 'name', from: UNIT }, undefined],
  ['no variable without a flag', { from: MANAGER_ENVIRONMENT }, undefined],
])('a refused start names %s', (_title, refusal, variable) => {
  const problems = check(startWith({}, { refusals: [{ reason: 'a test', ...refusal }] }));
  expect(problems).toMatchObject([{ kind: 'refused', variable }]);
});
