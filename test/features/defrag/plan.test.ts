import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { chooseRevision, planSpace } from '../../../src/features/defrag/plan.ts';
import { evaluateHealth } from '../../../src/health/evaluate.ts';
import type { Sample } from '../../../src/health/types.ts';
import { brief } from '../../plan/fixtures.ts';

const GB = 1e9;
/** m1 leads. */
const sample = (name: string, changes: Partial<Sample> = {}): Sample => ({
  endpoint: { name, url: `https://${name}:2379` },
  at: 0,
  reachable: true,
  tls: 'verified',
  healthy: true,
  quorumRead: true,
  version: '3.5.36',
  clusterId: '7',
  memberId: name.slice(1),
  leaderId: '1',
  isLearner: false,
  dbBytes: 1.5 * GB,
  dbInUseBytes: 0.2 * GB,
  alarms: [],
  chain: [],
  ...changes,
});
const inputOf = (changes: Partial<Sample>, names = ['m1', 'm2', 'm3']) => ({
  cluster: 'homelab',
  health: evaluateHealth(
    names.map((name) => sample(name, changes)),
    { now: 0, quotaBytes: 2 * GB },
  ),
  revision: 50_000,
  commands: { health: 'HEALTH', usage: 'USAGE' },
});
const plan = (changes: Partial<Sample> = {}, names?: string[], isCompacted = true) => {
  const { actions, findings } = planSpace(inputOf(changes, names), isCompacted);
  return { steps: actions.map(({ id }) => id).join(' '), findings: brief(findings) };
};
const EACH = 'defragment:m2 defragment:m3 defragment:m1';
const FULL = { alarms: ['NOSPACE'], dbBytes: 2 * GB, dbInUseBytes: 2 * GB };

describe('the plan to free space', () => {
  it.each<[string, Partial<Sample>, boolean, string]>([
    ['defragments swollen members, the leader last', {}, true, EACH],
    ['compacts first where that was not done', {}, false, `compact ${EACH}`],
    ['also clears the alarm of a full database', FULL, false, `compact ${EACH} disarm`],
    ['only clears the alarm if an interrupted run did the rest', { ...FULL, dbBytes: GB }, true, 'disarm'],
    ['leaves a database alone that has little to give', { dbInUseBytes: 1.4 * GB }, true, ''],
    ['leaves a small database alone', { dbBytes: 9e6, dbInUseBytes: 1e6 }, false, ''],
  ])('%s', (_, changes, isCompacted, steps) =>
    expect(plan(changes, undefined, isCompacted)).toEqual({
      steps,
      findings: steps.startsWith('compact') ? 'note history-deleted' : '',
    }),
  );

  it.each<[string, Partial<Sample>, string[] | undefined, string]>([
    ['releases that it damages', { version: '3.4.3' }, undefined, 'stop defragmentation-damage m2,m3,m1'],
    ['members that are behind', { quorumRead: false }, undefined, 'stop members-off m1,m2,m3'],
    ['members whose data differ', { alarms: ['CORRUPT'] }, undefined, 'stop data-differs'],
  ])('is refused with %s', (_, changes, names, finding) => {
    const planned = plan(changes, names);
    expect(planned.steps).toBe('');
    expect(planned.findings).toContain(finding);
  });

  it.each([
    ['stops', true, 'stop disk-space m2; note disk-space-unknown m1'],
    [
      'only warns while a compaction may lower the need',
      false,
      'warn disk-space m2; note disk-space-unknown m1; note history-deleted',
    ],
  ])('with too little disk space %s', (_, isCompacted, findings) => {
    const freeBytes = new Map(Object.entries({ m2: 0.25 * GB, m3: 0.3 * GB }));
    expect(brief(planSpace({ ...inputOf({}), freeBytes }, isCompacted).findings)).toBe(findings);
  });

  it('keeps some history for watches, unless the database is full', () => {
    expect([chooseRevision(inputOf({})), chooseRevision(inputOf(FULL))]).toEqual([40_000, 50_000]);
  });
});

// After a change: npx vitest run test/features/defrag/plan.test.ts -u
it('the plans for members that differ are as in the file', async () => {
  const SMALL = { dbBytes: 9e6, dbInUseBytes: 9e6 };
  const clusters: Record<string, [members: Partial<Sample>[], revision?: number]> = {
    'one swollen member': [[SMALL, {}, SMALL]],
    'a single member with one change to delete': [[{}], 10_001],
    'two members without changes to delete': [[{}, {}], 10_000],
    'a full member beside one that was defragmented': [[FULL, { ...FULL, dbBytes: GB }, SMALL]],
    'a release that a defragmentation damages': [[{}, { version: '3.4.3' }, {}]],
    'a release that a power cut damages': [[{ version: '3.5.4' }, {}, { version: '3.5.4' }]],
    'one member behind': [[{}, { quorumRead: false }, {}]],
    'two members behind': [[{}, { quorumRead: false }, { quorumRead: false }, {}, {}]],
  };
  const texts = Object.entries(clusters).map(([title, [members, revision = 50_000]]) => {
    const samples = members.map((changes, index) => sample(`m${index + 1}`, changes));
    const health = evaluateHealth(samples, { now: 0 });
    const { findings, actions } = planSpace({ ...inputOf({}), health, revision }, false);
    const steps = actions.map(({ host, title: what, why, commands }) => [`${host}: ${what}`, why, ...commands]);
    return `=== ${title}\n${stringify([...findings, ...steps], { lineWidth: 0 })}`;
  });
  await expect(texts.join('\n')).toMatchFileSnapshot('plan.txt');
});
