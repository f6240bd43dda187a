/** When a finding that a later check no longer has may be called fixed. The test writes both checks. */
import { describe, expect, it } from 'vitest';
import { confirmsRepair, isRechecked } from '../../src/doctor/recheck.ts';

const NAMES = ['pi1', 'pi2', 'pi3'];
const PI2_ADDRESS = '10.0.0.2';
const STRANGER = '10.0.0.9';

interface Check {
  findings?: object[];
  verdict?: object;
  evidence?: object;
  diagnosis?: object;
  /** Fields of that member. */
  pi2?: object;
}
type Case = [title: string, finding: object, before: Check, now: Check, expected: boolean];

const createFinding = (more: object = {}) => ({ id: 'old', certainty: 'proved', hosts: ['pi2'], ...more });

const createMember = (name: string) => ({
  name,
  addresses: [`10.0.0.${name.at(-1)}`],
  facts: {},
  process: {},
  sample: { memberId: name },
});

/** By default, three members are inspected and serve. */
function createCheck({ findings = [], verdict, evidence, diagnosis, pi2 }: Check) {
  const members = NAMES.map((name) => ({ ...createMember(name), ...(name === 'pi2' && pi2) }));
  return {
    findings,
    verdict: { result: 'works', isServed: true, serving: NAMES, failing: [], notSeen: [], ...verdict },
    inspection: {
      evidence: { source: 'profile', members, dials: [], lines: [], gaps: [], ...evidence },
      diagnosis: { gaps: [], ...diagnosis },
    },
  };
}

const decideWith =
  (decide: typeof confirmsRepair) =>
  (...[, fields, before, now, expected]: Case) => {
    const finding = createFinding(fields);
    const [earlier, later] = [createCheck({ findings: [finding], ...before }), createCheck(now)];
    expect(decide(finding as never, earlier as never, later as never)).toBe(expected);
  };

const ofHosts = (...hosts: string[]) => ({ hosts });
const WITHOUT_PI2 = { serving: ['pi1', 'pi3'] };
const OTHERS = ['pi1', 'pi3'].map(createMember);
const WORKING_CLIENT = { client: { verdict: 'works', checks: [] } };

describe('a repair is confirmed', () => {
  const adds = (more: object): Check => ({
    findings: [createFinding({ id: 'new', ...more })],
    verdict: { result: 'fails' },
  });
  const logs = (...lines: object[]): Check => ({ evidence: { lines } });
  const pi4 = (...peerUrls: string[]) => [{ name: 'pi4', peerUrls }];
  const lists = (...peerUrls: string[]): Check => ({ pi2: { memberList: pi4(...peerUrls) } });
  const PI4_URL = `https://${STRANGER}:2380`;
  const STORES_PI4: Check = { evidence: { storedMembers: pi4(PI4_URL) } };
  const LISTS_PI1: Check = { pi2: { memberList: [{ name: 'pi1', peerUrls: [] }] } };
  const renamed = (serving: string[]): Check => ({
    pi2: { name: 'db2', addresses: [] },
    evidence: { source: 'endpoints' },
    verdict: { serving },
  });

  it.each<Case>([
    ['if its member serves', {}, {}, {}, true],
    ['not without a served request', ofHosts(), {}, { verdict: { isServed: false } }, false],
    ['not if its check has not run again', {}, {}, { pi2: { facts: undefined } }, false],
    ['not if the cluster fails without a cause', {}, {}, { verdict: { result: 'fails' } }, false],
    ['beside a new finding of another host', {}, {}, adds(ofHosts('pi3')), true],
    ['not beside a new finding of its host', {}, {}, adds({}), false],
    ['beside a new finding of its host that is only possible', {}, {}, adds({ certainty: 'possible' }), true],
    ['not beside a new finding of one of its hosts', ofHosts('pi1', 'pi2'), {}, adds({}), false],
    ['not if it and a new finding are both of the cluster', ofHosts(), {}, adds(ofHosts()), false],
    ['for the cluster beside a new finding of a host', ofHosts(), {}, adds({}), true],
    ['for a host beside a new finding of the cluster', {}, {}, adds(ofHosts()), true],
    ['not if one of its members does not serve', ofHosts('pi1', 'pi2'), {}, { verdict: WITHOUT_PI2 }, false],
    ['if another member does not serve', ofHosts('pi1'), {}, { verdict: WITHOUT_PI2 }, true],
    [
      'for a working client, which names no serving member',
      {},
      {},
      { diagnosis: WORKING_CLIENT, verdict: { serving: [] } },
      true,
    ],
    ['for this computer, although a log has a line without an address', ofHosts(''), logs({ remote: '' }), {}, true],
    ['if the member at its address serves', ofHosts(PI2_ADDRESS), {}, {}, true],
    ['not if the member at its address does not serve', ofHosts(PI2_ADDRESS), {}, { verdict: WITHOUT_PI2 }, false],
    ['if its member serves under a new name', {}, {}, renamed(['pi1', 'db2']), true],
    ['not if its member has a new name and does not serve', {}, {}, renamed(['pi1']), false],
    [
      'not if its member has left only the profile',
      {},
      {},
      { evidence: { members: OTHERS }, verdict: WITHOUT_PI2 },
      false,
    ],
    ['if a running member no longer lists its host', ofHosts(STRANGER), STORES_PI4, LISTS_PI1, true],
    ['not if no running member shows that its host has left', ofHosts(STRANGER), STORES_PI4, {}, false],
    ['if a member serves that has no login', ofHosts('pi4'), STORES_PI4, { verdict: { serving: ['pi4'] } }, true],
    ['not if the cluster still lists its name', ofHosts('pi4'), {}, lists(), false],
    ['not if the cluster still lists its address', ofHosts(STRANGER), {}, lists('no URL', PI4_URL), false],
    ['not if the cluster still lists its IPv6 address', ofHosts('fd00::9'), {}, lists('https://[fd00::9]:2380'), false],
    ['not for an address that only a log names', ofHosts(STRANGER), logs({}, { remote: STRANGER }), {}, false],
    [
      'for this computer’s address in a log',
      ofHosts(STRANGER),
      logs({ remote: STRANGER, isFromWizard: true }),
      {},
      true,
    ],
    ['for a client’s host that no log names', ofHosts(STRANGER), logs({ remote: PI2_ADDRESS }), {}, true],
  ])('%s', decideWith(confirmsRepair));

  it.each([
    ['serve', {}, true],
    ['include one that fails', { failing: ['pi2'] }, false],
    ['include one that was not seen', { notSeen: [{ what: 'member', name: 'pi2' }] }, false],
  ])('by the verdict alone if one check has no inspection, and the members %s', (_, verdict, expected) => {
    const finding = createFinding(ofHosts('pi1', 'pi2')) as never;
    const inspected = createCheck({ verdict });
    const uninspected = { ...inspected, inspection: undefined };
    expect(confirmsRepair(finding, uninspected as never, inspected as never)).toBe(expected);
    expect(confirmsRepair(finding, inspected as never, uninspected as never)).toBe(expected);
  });
});

describe('a client’s finding is checked again', () => {
  const client = (states: Record<string, string>, more: object = {}): Check => {
    const checks = Object.entries(states).map(([id, state]) => ({ id, state }));
    return { diagnosis: { client: { verdict: 'fails', checks, ...more } } };
  };
  const BEFORE = client({ files: 'passed', chain: 'failed' });

  it.each<Case>([
    ['if the client works', {}, BEFORE, client({}, { verdict: 'works' }), true],
    [
      'not while its process has the former files',
      {},
      BEFORE,
      client({}, { verdict: 'works', process: 'stale' }),
      false,
    ],
    ['if the failed check passes and a later one fails', {}, BEFORE, client({ chain: 'passed', name: 'failed' }), true],
    ['not if an earlier check fails', {}, BEFORE, client({ files: 'passed', tcp: 'failed', chain: 'skipped' }), false],
  ])('%s', decideWith(isRechecked));
});

describe('a cluster’s finding is checked again', () => {
  const WITH_CLIENT: Check = { evidence: { client: {} } };
  const WITH_GAP: Check = { diagnosis: { gaps: ['app1 was not checked'] } };
  const UNREAD: Check = { pi2: { facts: undefined } };
  const dials = (stage: string, to = 'pi2'): Check => ({ evidence: { dials: [{ to, port: 'peer', stage }] } });
  const gapAt = (host: string): Check => ({ evidence: { gaps: [{ host }] } });

  it.each<Case>([
    ['not if only a log had it', { isOnlyLogged: true }, {}, {}, false],
    ['with the same client files', {}, WITH_CLIENT, WITH_CLIENT, true],
    ['not without the earlier client files', {}, WITH_CLIENT, {}, false],
    ['despite a new gap, if it is about a member', {}, {}, WITH_GAP, true],
    ['not with a new gap, if it is about another host', ofHosts('pi2', 'app1'), {}, WITH_GAP, false],
    ['not with a new gap, if it has a source', { source: 'patroni.yml' }, {}, WITH_GAP, false],
    ['despite an earlier gap', ofHosts('app1'), WITH_GAP, WITH_GAP, true],
    ['without another member’s host, if it is proved', ofHosts('pi1'), {}, UNREAD, true],
    ['not without another member’s host, if it is likely', { hosts: ['pi1'], certainty: 'likely' }, {}, UNREAD, false],
    ['not without any member’s host, if it names none', ofHosts(), {}, UNREAD, false],
    ['if its member has left the profile', {}, {}, { evidence: { members: OTHERS } }, true],
    [
      'whichever member follows the one that has left',
      {},
      {},
      { evidence: { members: [OTHERS[0], { name: 'pi3' }] } },
      true,
    ],
    ['not if the user has left out its endpoint', {}, {}, { evidence: { source: 'endpoints', members: [] } }, false],
    ['not without its member’s process', {}, {}, { pi2: { process: undefined } }, false],
    ['not without its member’s status', {}, {}, { pi2: { sample: {} }, verdict: WITHOUT_PI2 }, false],
    ['if its member serves only on its own host', {}, {}, { pi2: { sample: {} } }, true],
    ['if its port is reached again', {}, dials('tls'), dials('ok'), true],
    ['not if its port is closed now', {}, dials('tls'), dials('tcp'), false],
    ['not if its name no longer resolves', {}, dials('tls'), dials('dns'), false],
    ['not if only another member’s port is reached', {}, dials('tls'), dials('ok', 'pi1'), false],
    ['not if less of its host was read', {}, {}, gapAt('pi2'), false],
    ['if less of another host was read', {}, {}, gapAt('pi1'), true],
    ['despite a gap on a host that was not read before', {}, UNREAD, gapAt('pi2'), true],
  ])('%s', decideWith(isRechecked));
});
