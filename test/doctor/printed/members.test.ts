import { describe, expect, it } from 'vitest';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import type { LogLine, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { isSameUrl, listLater, nameEndpoint, nameHost, nameSubject } from '../../../src/doctor/printed/later.ts';
import { addAddresses, addListedMembers, listFailedEndpoints } from '../../../src/doctor/printed/members.ts';
import type { Printed } from '../../../src/doctor/printed/types.ts';

const member = (name: string, more: Partial<MemberEvidence> = {}): MemberEvidence => ({
  ...{ name, settings: [], unknownSettings: [], files: {}, addresses: [] },
  ...more,
});
const entry = (id: string, name: string) => ({
  ...{ id, name, isLearner: false },
  ...{ peerUrls: [`https://127.0.0.1:${id}80`], clientUrls: [`https://127.0.0.1:${id}79`] },
});
const memberList = [entry('1', 'a'), entry('2', 'b'), entry('3', '')];
const printed = (more: Partial<Printed>): Printed => ({ command: '', end: 5, ...more });
const line = (more: Partial<LogLine>): LogLine => ({
  ...{ program: 'etcd', message: '', error: '', fields: {}, count: 1, raw: '', row: 1 },
  ...more,
});
const B = member('b', { clientUrl: 'https://127.0.0.1:279', peerUrl: 'https://127.0.0.1:280', memberList });

describe('the members of a pasted text', () => {
  it('are those with settings, and the started ones of the list', () => {
    expect(addListedMembers([member('a'), member('z')], [printed({ memberList })])).toEqual([
      member('a', { memberList }),
      member('z'),
      B,
    ]);
  });

  it('failed at the endpoints whose last answer is bad', () => {
    const bad = ['a:1', '127.0.0.1:279', 'http://c:1'].map((url) => ({ url, isHealthy: false }));
    const health = [...bad.slice(0, 1), { url: 'https://a:1', isHealthy: true }, ...bad.slice(1)];
    const dials = listFailedEndpoints({ members: [member('a'), B], printed: [printed({ health })] });
    expect(dials.map(({ to, url }) => `${to} ${url}`)).toEqual(['b https://127.0.0.1:279', 'c http://c:1']);
  });

  const settings = [{ flag: 'name' }] as MemberEvidence['settings'];
  const [a, b] = [member('a', { settings }), member('b', { settings })];
  it.each([
    ['the only host', [a], ['x'], [['x']]],
    ['the host of their name', [a], ['x', 'a'], [['a']]],
    ['no host that may be another’s', [a, b], ['b'], [[], ['b']]],
    ['no host without settings', [member('a')], ['a'], [[]]],
    ['no host in a container', [member('a', { settings, manager: { kind: 'container' } })], ['a'], [[]]],
  ])('have the addresses of %s', (_, members, hosts, expected) => {
    const facts = hosts.map((host) => printed({ host, addresses: [host] }));
    expect(addAddresses(members, facts).map(({ addresses }) => addresses)).toEqual(expected);
  });
});

describe('the host that a text means', () => {
  const evidence = { ...EMPTY_EVIDENCE, members: [member('a', { clientUrl: 'https://127.0.0.1:179' }), B] };
  const blame = (...hosts: string[]) => ({
    id: 'wrong-ca' as const,
    certainty: 'likely' as const,
    hosts,
    evidence: [],
  });

  it.each([
    [[], ''],
    [['pi1.lan', 'pi1'], 'pi1'],
    [['10.0.0.1'], '10.0.0.1'],
    [['pi1', 'pi2'], undefined],
  ])('without a name, beside %j, is %j', (hosts, expected) => {
    expect(nameHost(undefined, { ...EMPTY_EVIDENCE, lines: hosts.map((host) => line({ host })) })).toBe(expected);
  });

  it.each([
    ['http://a:1', 'http://a:1', true],
    ['http://a:1', 'a:1', true],
    ['a:1', 'http://a:1', true],
    ['http://a:1', 'https://a:1', false],
  ])('by %s and %s is the same: %s', (one, other, expected) => expect(isSameUrl(one, other)).toBe(expected));

  it.each([
    ['127.0.0.1:280', 'b'],
    ['127.0.0.1:9', 'here'],
    ['https://c.lan:9', 'c'],
  ])('by %s is %s', (url, expected) => expect(nameEndpoint(url, 'here', evidence)).toBe(expected));

  it.each<[string[], Partial<LogLine>, string | undefined]>([
    [[], { fields: { 'remote-peer-id': '2' } }, 'b'],
    [['127.0.0.1'], { side: 'dialler', target: '127.0.0.1:280' }, 'b'],
    [[], { side: 'dialler', target: '127.0.0.1:280', port: 'peer' }, 'here'],
    [['127.0.0.1'], { side: 'acceptor', target: '127.0.0.1:280' }, 'here'],
    [['127.0.0.1'], { side: 'dialler', port: 'peer' }, undefined],
  ])('by blaming %j for %j is %s', (hosts, more, expected) => {
    expect(nameSubject(blame(...hosts), line({ host: 'here', ...more }), evidence)).toBe(expected);
  });

  it.each([
    ['pi1', 'pi1', true],
    [undefined, '10.0.0.1', true],
    [undefined, 'pi2', false],
    ['pi1', '10.0.0.1', false],
  ])('logged on %s about %s is the one that printed its addresses: %s', (host, blamed, isSubject) => {
    const ofCluster = printed({ host: 'pi1', health: [], memberList, alarms: [] });
    const all = { ...ofCluster, addresses: ['10.0.0.9'] };
    const lines = [line(host === undefined ? {} : { host })];
    const later = listLater({ ...blame(blamed), lines }, { ...EMPTY_EVIDENCE, lines, printed: [all] }, []);
    expect(later).toEqual([isSubject ? all : ofCluster]);
  });
});
