/** Where the doctor takes the list of members from, and what its verdict admits that it has not seen. */
import { describe, expect, it } from 'vitest';
import { EMPTY_EVIDENCE } from '../../src/doctor/diagnose-symptom.ts';
import type { Evidence } from '../../src/doctor/evidence.ts';
import { findMembership, isSizeUnknown } from '../../src/doctor/membership.ts';
import { decideVerdict, isWithoutEtcd } from '../../src/doctor/verdict.ts';

const createMember = (more: object = {}) => ({ name: 'db1', settings: [], files: {}, addresses: [], ...more });
const createEvidence = (more: object) => ({ ...EMPTY_EVIDENCE, source: 'endpoints', ...more }) as Evidence;
const list = (name: string) => [{ id: '1', name, peerUrls: [`https://${name}:2380`], clientUrls: [] }];

const NO_ETCD = createMember({ name: 'app1', isAbsent: true });
const SERVING = { sample: { healthy: true } };

describe('the member list', () => {
  const configured = (kind: string) =>
    createMember({ settings: [{ flag: 'initial-cluster', value: 'set=https://set:2380', kind }] });
  const STORED = { members: [configured('flag')], storedMembers: list('stored') };
  const dials = [{ etcd: { members: [] } }, { etcd: { members: list('peer') } }];
  const overruled = (...listening: boolean[]) => ({
    ...STORED,
    hasAllMembers: true,
    otherMembers: listening.map((isListening) => ({ isListening })),
  });

  it.each<[string, object, string, string[]]>([
    ['a client port first', { ...STORED, dials, members: [{ memberList: list('client') }] }, 'answer', ['client']],
    ['the first peer port that has one', { ...STORED, dials }, 'answer', ['peer']],
    ['the database before the settings', STORED, 'data', ['stored']],
    ['the settings with --all-members', overruled(false, false), 'settings', ['set']],
    ['the database despite --all-members, if another member listens', overruled(false, true), 'data', ['stored']],
    ['nowhere if initial-cluster has its default', { members: [configured('default')] }, 'settings', []],
  ])('comes from %s', (_, more, source, names) => {
    const membership = findMembership(createEvidence(more));
    expect([membership.source, membership.listed.map(({ name }) => name)]).toEqual([source, names]);
  });
});

describe('the size of a cluster', () => {
  const EMPTY = { dataDir: { exists: true, hasWal: false } };
  const USED = createMember({ dataDir: { exists: true, hasWal: true } });

  it.each<[string, object, boolean]>([
    ['is unknown if a stopped member has data', { members: [USED] }, true],
    ['is unknown if its data was not checked', { members: [createMember()] }, true],
    ['is unknown if a member runs', { members: [createMember({ ...EMPTY, process: {} })] }, true],
    ['is unknown if only one member is new', { members: [createMember(EMPTY), USED] }, true],
    ['is known if no member has started yet', { members: [createMember(EMPTY), NO_ETCD] }, false],
    ['is known from a profile', { members: [USED], source: 'profile' }, false],
    ['is known from the database', { members: [USED], storedMembers: list('db1') }, false],
  ])('%s', (_, more, expected) => {
    expect(isSizeUnknown(createEvidence(more))).toBe(expected);
  });
});

describe('the verdict without a finding', () => {
  const decide = (more: object, rest: object = {}) => {
    const input = { evidence: createEvidence(more), diagnosis: { findings: [] } as never, ...rest };
    const { result, notSeen } = decideVerdict(input);
    return [result, ...notSeen.map(({ what }) => what)];
  };
  const saved = (...members: object[]) => ({ source: 'profile', members });

  it.each<[string, object, string[]]>([
    ['a saved member serves', saved(createMember(SERVING)), ['works']],
    ['a member serves beside a host without etcd', saved(createMember(SERVING), NO_ETCD), ['works']],
    ['there may be more members', { members: [createMember(SERVING)] }, ['unchecked', 'size']],
    ['a member only lacks a login', saved(createMember({ ...SERVING, sshError: 'connect' })), ['unchecked', 'login']],
    ['a member is out of reach', saved(createMember({ sshError: 'connect' })), ['unchecked', 'member', 'request']],
    ['only a pasted text has a member', { source: 'lines', members: [createMember()] }, ['unchecked', 'request']],
  ])('if %s', (_, more, expected) => {
    expect(decide(more)).toEqual(expected);
  });

  it('fails if the caller has seen a fault', () => {
    expect(decide(saved(createMember(SERVING)), { hasOtherFault: true })).toEqual(['fails']);
  });

  it('leaves a served client unchecked if a part of its settings is', () => {
    const client = { verdict: 'unchecked', checks: [{ id: 'request', state: 'passed' }] };
    expect(decide({}, { diagnosis: { findings: [], client } })).toEqual(['unchecked', 'client']);
  });

  it('misses etcd only on hosts that were inspected', () => {
    expect([[], [NO_ETCD]].map((members) => isWithoutEtcd(createEvidence({ members })))).toEqual([false, true]);
  });
});
