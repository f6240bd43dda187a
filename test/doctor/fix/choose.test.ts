import { describe, expect, it } from 'vitest';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import type { Evidence } from '../../../src/doctor/evidence.ts';
import { putRepairsFirst } from '../../../src/doctor/fix/absent-hosts.ts';
import { chooseFix, type FixRun, requireHosts } from '../../../src/doctor/fix/choose.ts';
import type { Finding } from '../../../src/doctor/types.ts';

const finding = (id: string, by?: Finding['fix']['by'], more: Partial<Finding> = {}): Finding => ({
  id,
  title: id,
  certainty: 'proved',
  hosts: ['pi1'],
  evidence: [],
  explanation: '',
  fix: { words: [], commands: [], ...(by && { by }) },
  ...more,
});
const expired = finding('certificate-expired', 'renew');
const revoked = finding('certificate-revoked', 'renew');
const wrongCa = finding('wrong-ca', 'replay');
const full = finding('disk-full');
const encrypt = finding('peer-http-https-mix', 'peer-tls');

/** Every run that would be made were none of them to help. */
function runs(findings: Finding[], peersListed = true): FixRun[] {
  const done = new Set<FixRun>();
  for (;;) {
    const choice = chooseFix({ findings }, done, peersListed);
    if (choice === undefined) return [...done];
    expect(done).not.toContain(choice.run);
    done.add(choice.run);
  }
}

it.each([
  ['is off', undefined, undefined],
  ['was reached over SSH', {}, 'replay'],
])('a host that its peers cannot reach gets a replay only if it %s', (_state, facts, expected) => {
  const members = [{ name: 'pi1', facts }] as unknown as Evidence['members'];
  const found = [finding('peer-unreachable', 'replay'), finding('wrong-ca', 'replay', { under: 'peer-unreachable' })];
  const findings = requireHosts({ findings: found }, { ...EMPTY_EVIDENCE, members });
  expect(chooseFix({ findings }, new Set(), true)?.run).toBe(expected);
});

it('names are written on the hosts of a saved cluster, never on this computer', () => {
  const members = [{ name: 'pi1', facts: {} }] as unknown as Evidence['members'];
  const choose = (host: string, isSaved: boolean) => {
    const findings = requireHosts(
      { findings: [finding('name-unknown', 'names', { hosts: [host] })] },
      { ...EMPTY_EVIDENCE, members },
    );
    return chooseFix({ findings }, new Set(), true, isSaved)?.run;
  };
  expect([choose('pi1', true), choose('', true), choose('pi1', false)]).toEqual(['replay', undefined, undefined]);
});

it.each([
  ['pi3', 'peer-unreachable'],
  ['pi2', 'name-unknown'],
])('with pi3 off and the name of %s unknown, %s comes first', (to, expected) => {
  const evidence = {
    ...EMPTY_EVIDENCE,
    members: [
      { name: 'pi1', facts: {} },
      { name: 'pi2', facts: {} },
      { name: 'pi3', sshError: 'connect' },
    ],
    dials: [{ from: 'pi1', to, stage: 'dns' }],
  } as unknown as Evidence;
  const findings = [finding('peer-unreachable', undefined, { hosts: ['pi3'] }), finding('name-unknown', 'names')];
  expect(putRepairsFirst(findings, evidence)[0]?.id).toBe(expected);
});

describe('chooseFix', () => {
  it.each<[string, Finding[], FixRun | undefined]>([
    ['nothing without findings', [], undefined],
    ['a renewal of due certificates for an expired one', [expired], 'renew-due'],
    ['a renewal of all certificates for a revoked one', [revoked], 'renew-all'],
    ['one replay for an expired certificate and a wrong CA', [expired, wrongCa], 'replay'],
    ['a replay for a wrong clock', [finding('clock-wrong', 'clock')], 'replay'],
    ['nothing for a finding that needs a manual fix', [full], undefined],
    [
      'nothing for a consequence of a finding that needs a manual fix',
      [full, finding('member-down', 'replay', { under: 'disk-full' })],
      undefined,
    ],
    [
      'a replay for a cause and its consequence',
      [wrongCa, finding('member-down', 'replay', { under: 'wrong-ca' })],
      'replay',
    ],
    ['nothing for a possible cause next to a proved one', [full, { ...wrongCa, certainty: 'possible' }], undefined],
    ['a replay for a possible cause if none is proved', [{ ...wrongCa, certainty: 'possible' }], 'replay'],
  ])('chooses %s', (_, findings, run) => {
    expect(chooseFix({ findings }, new Set(), true)?.run).toBe(run);
  });

  it('changes peer URLs to https only if the member list is known', () => {
    expect(runs([encrypt], false)).toEqual([]);
    expect(runs([encrypt], true)).toEqual(['replay']);
  });

  it('replaces an expired CA, except that of an embedded cluster', () => {
    const findings = [
      finding('ca-expired', 'new-ca'),
      finding('certificate-expired', 'renew', { under: 'ca-expired' }),
    ];
    const choose = (isSaved: boolean) => chooseFix({ findings }, new Set(), true, isSaved)?.run;
    expect([choose(true), choose(false)]).toEqual(['replay', undefined]);
  });

  it('stops after every run has failed once', () => {
    expect(runs([expired, revoked, wrongCa])).toEqual(['replay', 'renew-all', 'renew-due']);
    expect(runs([expired])).toEqual(['renew-due', 'replay']);
  });
});
