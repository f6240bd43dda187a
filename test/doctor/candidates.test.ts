/** Which causes a diagnosis names and in which order, with a fake catalogue whose rules match their own ids. */
import { describe, expect, it } from 'vitest';
import { diagnose } from '../../src/doctor/diagnose.ts';
import { EMPTY_EVIDENCE } from '../../src/doctor/diagnose-symptom.ts';
import type { Evidence, LogLine } from '../../src/doctor/evidence.ts';
import type { Cause, Certainty, LineRule, Symptom } from '../../src/doctor/types.ts';

const rules = (id: string, more: Partial<LineRule> = {}) => ({ lineRules: [{ match: new RegExp(id), ...more }] });
const cause = (id: string, more: Partial<Cause> = {}): Cause => ({
  ...{ id, family: 'client', title: id, explanation: '', fix: { words: [] }, ...rules(id) },
  ...more,
});
const symptom = (id: string, ...candidates: string[]) =>
  ({ id, candidates, decide: [`Check ${id}.`], ...rules(id) }) as Partial<Symptom> as Symptom;
const measured = (id: string, certainty: Certainty) =>
  cause(id, { observe: () => [{ id, certainty, hosts: [], evidence: [id] }] });
const line = (error: string, more: Partial<LogLine> = {}): LogLine => ({
  ...{ program: 'etcd', message: error, error, fields: {}, count: 1, raw: error, isOwn: true as const },
  ...more,
});
const run = (causes: Cause[], symptoms: Symptom[], lines: LogLine[], more: Partial<Evidence> = {}) =>
  diagnose({ ...EMPTY_EVIDENCE, door: 'lines', lines, ...more }, { causes, symptoms });
const list = (...given: Parameters<typeof run>) => run(...given).findings.map(({ id }) => id);
const [A, B, C] = [cause('A'), cause('B'), cause('C')];

describe('findings of one certainty', () => {
  it('begin with last words, then with messages that name their fault', () => {
    const vague = (id: string) => cause(id, rules(id, { certainty: 'likely' }));
    const lines = [line('A'), line('B', { isOwn: undefined }), line('C', { level: 'fatal' })];
    expect(list([vague('A'), B, vague('C')], [], lines)).toEqual(['C', 'B', 'A']);
  });
});

describe('a cause of last resort', () => {
  const last = cause('L', { isLastResort: true, leadsTo: ['A'] });
  const possible = (id: string) => cause(id, rules(id, { certainty: 'possible' }));

  it.each<[string, Cause[], string[], string[]]>([
    ['yields to a known one', [last, B], ['L', 'B'], ['B']],
    ['yields to a harmless one of the same line', [last, cause('H', { isHarmless: true })], ['L H'], []],
    ['stays beside a harmless one of another line', [last, cause('H', { isHarmless: true })], ['L', 'H'], ['L']],
    ['replaces only what follows from it', [last, possible('A'), possible('B')], ['L A B'], ['L', 'B']],
    ['stays if it was measured', [{ ...measured('L', 'likely'), isLastResort: true }], [], ['L']],
  ])('%s', (_, causes, texts, expected) => {
    const lines = texts.map((each) => line(each));
    expect(list(causes, [], lines)).toEqual(expected);
  });
});

describe('a cause in the log of an inspected cluster', () => {
  it.each<[Certainty, string[], Certainty]>([
    ['likely', [], 'proved'],
    ['proved', [], 'likely'],
    ['proved', ['M'], 'proved'],
  ])('beside a %s fact, leading to %j, is %s', (fact, leadsTo, certainty) => {
    const { findings } = run([measured('M', fact), cause('A', { leadsTo })], [], [line('A')], { door: 'profile' });
    expect(findings.find(({ id }) => id === 'A')?.certainty).toBe(certainty);
  });
});

describe('the candidates of symptoms', () => {
  const lines = [line('X'), line('Y'), line('Z')];

  it('are those that explain all of them', () => {
    expect(list([A, B, C], [symptom('X', 'A', 'B'), symptom('Y', 'C', 'B')], lines)).toEqual(['B']);
  });

  it('else begin with those that explain most', () => {
    const symptoms = [symptom('X', 'A', 'B'), symptom('Y', 'C', 'B'), symptom('Z', 'D')];
    expect(list([A, B, C, cause('D')], symptoms, lines)).toEqual(['B', 'A', 'C', 'D']);
  });

  it('are sixteen at most', () => {
    const ids = [...'ABCDEFGHIJKLMNOPQ'];
    const causes = ids.map((id) => cause(id));
    expect(list(causes, [symptom('X', ...ids)], lines)).toEqual(ids.slice(0, 16));
  });

  it('add their check to a cause that is possible already', () => {
    const causes = [cause('A', rules('A', { certainty: 'possible' }))];
    expect(run(causes, [symptom('X', 'A')], [line('A'), line('X')]).findings).toMatchObject([{ decide: ['Check X.'] }]);
  });

  it.each<[Partial<LogLine>, Certainty]>([
    [{ program: 'go' }, 'likely'],
    [{ program: 'etcd' }, 'possible'],
    [{ program: 'go', port: 'peer' }, 'possible'],
  ])('are decided by a client’s settings only for its own errors: %j', (more, certainty) => {
    const id = 'client-dials-peer-port';
    const shown = [line('X', more), line('', { program: 'go', raw: 'endpoint: http://pi1:2380' })];
    expect(run([cause(id)], [symptom('X', id)], shown).findings).toMatchObject([{ id, certainty }]);
  });
});

it('a diagnosis has no cause that its catalogue lacks, and names the host of a gap', () => {
  const lines = [line('x509: certificate is valid for a, not b')];
  const gaps = [{ what: 'a' }, { host: 'pi1', what: 'b' }];
  expect(run([], [], lines, { gaps })).toMatchObject({
    findings: [],
    unknown: { lines: [lines[0]?.raw] },
    gaps: ['a', 'pi1: b'],
  });
});

it('beside a known cause only etcd’s own errors are unknown', () => {
  const lines = [line('A'), line('own'), line('other', { isOwn: undefined })];
  expect(run([A], [], lines).unknown.lines).toEqual(['own']);
});
