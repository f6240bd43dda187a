import { describe, expect, it } from 'vitest';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import type { Evidence } from '../../../src/doctor/evidence.ts';
import { buildRemediation } from '../../../src/doctor/fix/remediation.ts';
import type { Finding } from '../../../src/doctor/types.ts';

const DROP_IN = '/etc/systemd/system/etcd.service.d/local.conf';
const finding = (id: string, more: Partial<Finding> = {}): Finding => ({
  id,
  title: id,
  certainty: 'proved',
  hosts: ['pi2'],
  evidence: [],
  explanation: '',
  fix: { words: [], commands: [] },
  ...more,
});
const REPLAYED: Partial<Finding> = { fix: { words: [], commands: [], by: 'replay' } };
const STALE = {
  settings: [
    { flag: 'name', value: 'a', onDisk: 'b' },
    { flag: 'data-dir', value: '/a' },
  ],
};
const member = (more: object = {}) =>
  ({
    name: 'pi2',
    settings: [],
    unknownSettings: [],
    files: {},
    addresses: [],
    ...more,
  }) as Evidence['members'][number];
const evidence = (pi2: Evidence['members'][number]): Evidence => ({
  ...EMPTY_EVIDENCE,
  members: [pi2],
  sinceHealthy: {
    at: 0,
    changes: [
      { host: 'pi2', what: 'is new', path: DROP_IN },
      { host: 'pi2', what: 'differs', path: '/etc/etcd/ssl/ca.pem' },
      { host: 'pi1', what: 'is new', path: '/etc/systemd/system/etcd.service.d/other.conf' },
    ],
  },
});

describe('buildRemediation lists a drop-in that is new since the cluster last worked', () => {
  it.each<[string, Finding[], object, boolean]>([
    ['if no known cause explains why the member is down', [finding('member-down')], {}, true],
    [
      'if only the changes explain it',
      [finding('changed-since-healthy'), finding('member-down', { under: 'changed-since-healthy' })],
      {},
      true,
    ],
    [
      'but not if another cause does',
      [finding('file-unreadable'), finding('member-down', { under: 'file-unreadable' })],
      {},
      false,
    ],
    ['but not while the member runs', [finding('member-down')], { process: { user: 'etcd' } }, false],
  ])('%s', (_, findings, more, isListed) => {
    const { dropIns } = buildRemediation(evidence(member(more)), { findings });
    expect(dropIns).toEqual(isListed ? [{ host: 'pi2', path: DROP_IN }] : []);
  });
});

it.each([
  ['another user', 'nobody', true],
  ['the same user', 'etcd', false],
])('buildRemediation lists a drop-in with %s if the member may not use its data', (_, value, isListed) => {
  const directives = [{ key: 'User', value, from: `${DROP_IN}:2` }];
  const { dropIns } = buildRemediation(evidence(member({ directives })), {
    findings: [finding('data-dir-not-writable')],
  });
  expect(dropIns).toEqual(isListed ? [{ host: 'pi2', path: DROP_IN }] : []);
});

it('buildRemediation lists the hosts that do not find others by name', () => {
  const findings = [finding('name-unknown', { fix: { words: [], commands: [], by: 'names' } }), finding('disk-full')];
  expect(buildRemediation(evidence(member()), { findings }).names).toEqual(['pi2']);
});

it.each<[string, Finding[], object, boolean]>([
  ['a finding says that its settings are not effective', [finding('settings-not-in-force', REPLAYED)], {}, true],
  ['that finding needs manual steps', [finding('settings-not-in-force')], {}, false],
  ['a setting differs from its file', [finding('fd-limit')], STALE, true],
  ['both apply', [finding('settings-not-in-force', REPLAYED)], STALE, true],
  ['it has another finding', [finding('fd-limit', REPLAYED)], {}, false],
  ['only another member has a finding', [finding('fd-limit', { hosts: ['pi1'] })], STALE, false],
])('buildRemediation restarts a member at most once if %s', (_, findings, more, isRestarted) => {
  expect(buildRemediation(evidence(member(more)), { findings }).restarts).toEqual(
    isRestarted ? [{ host: 'pi2', reason: 'its files have changed since it started' }] : [],
  );
});

it('buildRemediation has the given settings, and nothing that no finding asks for', () => {
  const given = { flag: 'name', value: 'a', from: 'command line' };
  const pi2 = member({
    settings: [
      { ...given, kind: 'flag' },
      { flag: 'data-dir', value: 'a.etcd', kind: 'default' },
    ],
    directives: [
      { key: 'User', value: 'nobody', from: '/etc/systemd/system/etcd.service:2' },
      { key: 'Nice', value: '5', from: `${DROP_IN}:2` },
    ],
  });
  expect(buildRemediation(evidence(pi2), { findings: [finding('file-unreadable')] })).toEqual({
    clocks: [],
    closed: [],
    dropIns: [],
    names: [],
    restarts: [],
    effective: { pi2: [given] },
  });
});
