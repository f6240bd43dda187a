import { describe, expect, it } from 'vitest';
import type { Change } from '../../../src/doctor/changes/compare.ts';
import { CHANGED, explainByChanges } from '../../../src/doctor/changes/explain.ts';
import { EMPTY_EVIDENCE } from '../../../src/doctor/diagnose-symptom.ts';
import type { LogLine, MemberEvidence } from '../../../src/doctor/evidence.ts';
import type { Finding } from '../../../src/doctor/types.ts';

const DOWN: Finding = {
  ...{ id: 'member-down', title: '', certainty: 'proved', hosts: ['a'], evidence: [], explanation: '' },
  fix: { words: [], commands: [] },
};
const change = (what: string, at: number, more = {}): Change => ({ host: 'a', what, at, ...more });
const CHANGES = [change('early', 25_000), change('late', 25_001)];

function blame({ findings = [DOWN], lines = [] as object[], member = {} as object, changes = CHANGES }) {
  const [first] = explainByChanges(
    { findings, harmless: [], unknown: { lines: [], gather: [] }, gaps: [] },
    {
      ...EMPTY_EVIDENCE,
      lines: lines as LogLine[],
      members: [{ name: 'a', ...member } as MemberEvidence],
      sinceHealthy: { at: 10_000, changes },
    },
  ).findings;
  return first?.id === CHANGED ? first : undefined;
}

describe('the changes that are blamed', () => {
  const [EARLY, BOTH] = [['early'], ['late', 'early']];
  const data = (hasWal: boolean, unreadable: boolean) => ({ facts: { dataDirs: { '/d': { hasWal, unreadable } } } });

  it.each<[string, Parameters<typeof blame>[0], string[] | undefined]>([
    ['an error', { lines: [{ level: 'error', at: 20_000 }] }, EARLY],
    ['a fatal error on a known host', { lines: [{ level: 'fatal', at: 20_000, host: 'a' }] }, EARLY],
    [
      'an error by a clock that is ahead',
      { lines: [{ level: 'error', at: 50_000, host: 'a' }], member: { clock: { skewMs: 30_000 } } },
      EARLY,
    ],
    ['a warning', { lines: [{ level: 'warn', at: 20_000 }] }, BOTH],
    ['an error before all of them', { lines: [{ level: 'error', at: 11_000 }] }, BOTH],
    ['an error while the cluster worked', { lines: [10_000, 20_000].map((at) => ({ level: 'error', at })) }, EARLY],
    ['an unhealthy member alone', { findings: [], member: { sample: { healthy: false } } }, BOTH],
    ['a possible cause', { findings: [DOWN, { ...DOWN, id: 'other', certainty: 'possible' }] }, BOTH],
    ['a consequence', { findings: [DOWN, { ...DOWN, id: 'other', under: DOWN.id }] }, BOTH],
    ['a known cause', { findings: [DOWN, { ...DOWN, id: 'other' }] }, undefined],
    ['data that is there', { member: data(true, false) }, BOTH],
    ['data that cannot be read', { member: data(false, true) }, BOTH],
    ['data that is lost', { member: data(false, false) }, undefined],
  ])('with %s', (_, given, expected) => {
    expect(blame(given)?.evidence.map((each) => each.split(' ')[1])).toEqual(expected);
  });

  it('are undone by a replay if it restores them, or starts the member', () => {
    const replayed = [{ ...DOWN, fix: { ...DOWN.fix, by: 'replay' as const } }];
    const cases = [{}, { changes: [change('a', 1, { isReplayed: true })] }, { findings: replayed }];
    expect(cases.map((each) => blame(each)?.fix.by)).toEqual([undefined, 'replay', 'replay']);
  });

  it('come with the time at which the cluster worked', () => {
    expect(blame({})?.explanation).toContain('The cluster worked at 1970-01-01T00:00:10Z.');
  });
});
