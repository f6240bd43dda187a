/** Parts of a report that no finding makes. */
import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../src/doctor/catalogue.ts';
import type { DialEvidence } from '../../src/doctor/evidence.ts';
import { buildReportSections, type ReportInput } from '../../src/doctor/render.ts';
import type { Diagnosis, Finding } from '../../src/doctor/types.ts';
import { writeBriefly } from './reports/brief.ts';

const EVIDENCE: ReportInput['evidence'] = { door: 'profile', lines: [], dials: [], members: [] };
const FINDING: Finding = {
  id: 'test',
  title: 'Title',
  certainty: 'proved',
  hosts: [],
  evidence: [],
  explanation: 'Explanation',
  fix: { words: [], commands: [] },
};

const render = (found: Partial<Diagnosis>, more: Partial<ReportInput> = {}): string[] =>
  writeBriefly(
    buildReportSections({
      diagnosis: { findings: [], harmless: [], unknown: { lines: [], gather: [] }, gaps: [], ...found },
      evidence: EVIDENCE,
      catalogue: CATALOGUE,
      full: false,
      environment: {},
      ...more,
    }),
  );

describe('without a finding', () => {
  it.each<[DialEvidence['stage'][], string]>([
    [['tcp'], 'No cause found, and no connection succeeded. (unknown)'],
    [['ok', 'tls'], 'No fault found: 1 connection succeeded, and certificates and names match. (ok)'],
    [['ok', 'ok'], 'No fault found: 2 connections succeeded, and certificates and names match. (ok)'],
  ])('counts the connections that succeeded: %j', (stages, heading) => {
    const dials = stages.map((stage) => ({ stage }) as DialEvidence);
    expect(render({}, { evidence: { ...EVIDENCE, dials } })).toEqual([heading]);
  });

  it('says that a log is empty', () => {
    expect(render({}, { evidence: { ...EVIDENCE, door: 'lines' } })).toEqual(['The log is empty. (unknown)']);
  });
});

describe('changes since the cluster last worked', () => {
  const HEADING = 'Worked at 2026-03-01T10:00:00Z; changed since then (note)';
  const since = (count: number) => ({
    at: Date.UTC(2026, 2, 1, 10),
    changes: Array.from({ length: count }, (_, index) => ({ host: 'pi1', what: `change ${index}` })),
  });
  const rows = (count: number) => since(count).changes.map(({ what }) => `  -: pi1: ${what}`);

  it.each<[count: number, full: boolean, rows: string[]]>([
    [0, false, []],
    [6, false, [HEADING, ...rows(6)]],
    [8, false, [HEADING, ...rows(6), '  -: … and 2 more']],
    [8, true, [HEADING, ...rows(8)]],
  ])('are limited in the short report: %i, full: %s', (count, full, expected) => {
    expect(render({ findings: [FINDING], sinceHealthy: since(count) }, { full })).toEqual([
      'Title (proved)',
      ...expected,
    ]);
  });

  it('are not repeated below a finding that has them', () => {
    expect(render({ findings: [{ ...FINDING, evidence: ['pi1: change 1'] }], sinceHealthy: since(2) })).toEqual([
      'Title (proved)',
      '  evidence: pi1: change 1',
      HEADING,
      ...rows(1),
    ]);
  });
});

it('harmless messages have one heading, and are explained in the full report', () => {
  const harmless = [
    { ...FINDING, title: 'One', evidence: ['first line', 'second line'], fix: { words: ['Nothing.'], commands: [] } },
    { ...FINDING, title: 'Two', fix: { words: ['Wait.'], commands: [] } },
  ];
  const start = ['Title (proved)', 'Harmless: nothing to fix (ok)', '  -: One.', '  -: first line'];
  const [two, why] = [['  -: Two.', '  -: Wait.'], '  -: Explanation'];
  expect(render({ findings: [FINDING], harmless })).toEqual([...start, ...two]);
  expect(render({ findings: [FINDING], harmless }, { full: true })).toEqual([...start, why, ...two, why]);
});

it('the command that adopts a cluster has a heading of its own', () => {
  expect(render({ findings: [FINDING] }, { next: ['etcd-wizard adopt pi@pi1'] })).toEqual([
    'Title (proved)',
    'To read this cluster into a profile, so that etcd-wizard can fix and change it (changes nothing on its hosts) (note)',
    '  -: etcd-wizard adopt pi@pi1',
  ]);
});
