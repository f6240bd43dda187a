/** The doctor prints no command that would start a member with other data. */
import { describe, expect, it } from 'vitest';
import { findStartDoubt } from '../../../src/doctor/checks/printed-start.ts';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import type { MemberEvidence } from '../../../src/doctor/evidence.ts';
import { withholdStarts } from '../../../src/doctor/fix/withhold-starts.ts';

const DATA = { path: '/srv/etcd', exists: true, hasWal: true };

const createMember = (more: object) =>
  ({ name: 'pi1', settings: [], files: {}, addresses: [], dataDir: DATA, ...more }) as unknown as MemberEvidence;

describe('advice for a service', () => {
  const START = 'sudo systemctl start etcd';
  const STOP = 'sudo systemctl stop etcd';
  const RESTART = 'sudo systemctl restart etcd';
  const EDIT = 'sudo chmod 600 /etc/etcd/key.pem';

  function createService(forcesNewCluster: boolean, more: object = {}): MemberEvidence {
    const settings = forcesNewCluster ? [{ flag: 'force-new-cluster', value: 'true', from: 'etcd.conf:3' }] : [];
    const next = { settings, refusals: [], program: { value: 'etcd', from: 'etcd.service' } };
    return createMember({ manager: { kind: 'systemd', name: 'etcd' }, nextStart: { next }, ...more });
  }
  const [SAFE, UNSAFE] = [createService(false), createService(true)];

  it.each<[string, MemberEvidence[], string[], string[], number]>([
    ['keeps a safe restart', [SAFE], [EDIT, RESTART], [EDIT, RESTART], 0],
    ['loses an unsafe restart', [UNSAFE], [RESTART, EDIT], [EDIT], 1],
    ['loses a last command that starts', [UNSAFE], [EDIT, START], [EDIT], 1],
    ['keeps the commands after an unsafe start', [UNSAFE], [START, EDIT, EDIT], [EDIT, EDIT], 1],
    ['loses a restart that does not wait', [UNSAFE], ['sudo systemctl restart --no-block etcd'], [], 1],
    ['loses a restart within a longer line', [UNSAFE], [`${EDIT} && ${RESTART}`], [], 1],
    ['loses a restart that is unsafe for a second member', [SAFE, UNSAFE], [RESTART], [], 1],
    ['ends before the stop that precedes an unsafe start', [UNSAFE], [EDIT, STOP, 'mv a b', START], [EDIT], 1],
    ['is unchanged if it starts nothing', [UNSAFE], [EDIT, STOP], [EDIT, STOP], 0],
    ['is unchanged if the service is unknown', [createService(true, { manager: undefined })], [EDIT], [EDIT], 0],
  ])('%s', (_, members, commands, keptCommands, doubts) => {
    const advice = { words: ['Correct the file.'], commands };
    const result = withholdStarts({ fix: advice, withProfile: advice }, members, { ...EMPTY_EVIDENCE, members });
    const words = [...Array(doubts).fill(expect.stringContaining('force-new-cluster')), ...advice.words];
    const expected = { words, commands: keptCommands };
    expect(result).toEqual({ fix: expected, withProfile: expected });
  });
});

describe('a printed start', () => {
  const findDoubt = (member: MemberEvidence, kind: 'recreation' | 'by-hand') =>
    findStartDoubt({ ...EMPTY_EVIDENCE, members: [member] }, member, kind);
  const STATE = { settings: { 'data-dir': DATA.path }, user: 'root' };
  const NO_WAL = { dataDir: { ...DATA, hasWal: false } };

  function createContainer(more: object, changes: object = {}): MemberEvidence {
    const recreation = { present: STATE, next: STATE, image: { isSame: true }, hasOwnLog: false, ...changes };
    return createMember({ container: { mounts: [], compose: { recreation } }, ...more });
  }

  it.each([
    ['is allowed for a stopped container without data', NO_WAL, false],
    ['is withheld for a running container without a volume', { ...NO_WAL, process: {} }, true],
    ['is withheld for a container whose data was not checked', { dataDir: undefined }, true],
  ])('%s', (_, more, isWithheld) => {
    expect(findDoubt(createContainer(more), 'recreation') !== undefined).toBe(isWithheld);
  });

  it('names a certain harm before a mount that may have data', () => {
    const next = { ...STATE, settings: { ...STATE.settings, 'force-new-cluster': 'true' } };
    const doubt = findDoubt(createContainer(NO_WAL, { next, movedMount: '/mnt/a' }), 'recreation');
    expect(doubt).toContain('force-new-cluster');
  });

  it.each([
    ['is allowed by hand without data', NO_WAL, false],
    ['is withheld by hand if the data was not checked', { dataDir: undefined }, true],
  ])('%s', (_, more, isWithheld) => {
    const member = createMember({ manualStart: { program: 'etcd', user: 'etcd' }, ...more });
    expect(findDoubt(member, 'by-hand') !== undefined).toBe(isWithheld);
  });
});
