/** All that a look at a cluster tells, on both sides of each limit. */
import { expect, it } from 'vitest';
import { evaluateHealth } from '../../src/health/evaluate.ts';
import { findFirstExpiry, summarizeStatus } from '../../src/health/status.ts';
import type { HealthContext, Sample } from '../../src/health/types.ts';
import { listWaitReasons } from '../../src/health/wait.ts';
import { alone, certificate, DAY, down, member, now, up } from './samples.ts';

const GIB = 2 ** 30;
const expected = ['m1', 'm2', 'm3'].map((name) => ({ name, peerUrl: `https://${name}:2380` }));
const known = ['m1', 'm2', 'm3'].map((name) => member(name));
const beside = (third: Partial<Sample>): Sample[] => [up('m1'), up('m2'), up('m3', third)];
const expires = (days: number) => beside({ chain: [certificate(days)] });
const size = (dbBytes: number, dbInUseBytes = dbBytes) => beside({ dbBytes, dbInUseBytes, dbQuotaBytes: 2 * GIB });
const extra = (days: number): Partial<HealthContext> => ({
  extraCertificates: [{ name: 'the CA', certificate: certificate(days) }],
});
/** Full in so many days. */
const grows = (days: number): Partial<HealthContext> => ({
  quotaBytes: GIB,
  sizes: [
    { at: now - DAY, bytes: GIB - (days + 1.5) * 22e6 },
    { at: now, bytes: GIB - (days + 0.5) * 22e6 },
  ],
});
const fails = (how: string) => ({
  member: 'm2',
  field: 'jobFailure' as const,
  why: 'It failed.',
  text: `its host ${how} now. It failed.`,
});

const CASES: [string, Sample[], Partial<HealthContext>?][] = [
  ['three members', beside({})],
  ['no member answers', [down('m1'), down('m2'), down('m3')]],
  ['no way to any', [down('m1', 'timeout'), down('m2', 'unresolved'), down('m3', 'unreachable')]],
  ['a refused certificate', [down('m1', 'client-certificate', 'tls')]],
  ['one is down', [up('m1'), up('m2'), down('m3')]],
  ['one starts', [up('m1'), up('m2'), down('m3', 'silent', 'http')]],
  ['two are down', [alone('m1'), down('m2'), down('m3')]],
  ['an election', [alone('m1'), alone('m2'), alone('m3')]],
  [
    'a member without a quorum behind it',
    beside({ quorumRead: false, complaint: 'request timed out', healthy: false }),
  ],
  [
    'a learner',
    beside({ isLearner: true, quorumRead: undefined }),
    { known: [...known.slice(0, 2), member('m3', true)] },
  ],
  [
    'a learner that still sees the former leader',
    [alone('m1'), alone('m2'), up('m3', { isLearner: true, quorumRead: undefined })],
    { known: [...known.slice(0, 2), member('m3', true)] },
  ],
  ['a learner alone', [down('m1'), down('m2'), up('m3', { isLearner: true, quorumRead: undefined })]],
  ['a learner that is down', [up('m1'), down('m3')], { known: [member('m1'), member('m3', true)] }],
  [
    'users that deny the status',
    ['m1', 'm2'].map((name) =>
      up(name, { denied: 'no', memberId: undefined, leaderId: undefined, clusterId: undefined }),
    ),
  ],
  ['two endpoints of one member', [up('m1'), up('m2'), up('m2')], { known: known.slice(0, 2) }],
  ['a member of another cluster', beside({ clusterId: '78' })],
  ['a member that sees another leader', beside({ leaderId: '2' })],
  ['a certificate that expired', expires(-1)],
  ['a certificate that expired long ago', expires(-3)],
  ['a certificate of today', expires(0)],
  ['a certificate of tomorrow', expires(1)],
  ['30 days left', expires(30)],
  ['31 days left', expires(31)],
  ['a CA that expired', beside({}), extra(-2)],
  ['a CA with 30 days', beside({}), extra(30)],
  ['a CA with 31 days', beside({}), extra(31)],
  ['100 ms', beside({ latencyMs: 100 })],
  ['101 ms', beside({ latencyMs: 101 })],
  ['5000 entries behind', beside({ raftIndex: 5100, raftAppliedIndex: 100 })],
  ['5001 entries behind', beside({ raftIndex: 5101, raftAppliedIndex: 100 })],
  ['5001 entries behind the leader', [up('m1', { raftIndex: 5101, raftAppliedIndex: 5101 }), up('m2'), up('m3')]],
  ['a database just under four fifths', size(Math.floor(1.6 * GIB) - 1)],
  ['a database at four fifths', size(Math.ceil(1.6 * GIB))],
  ['half of a database unused', size(200e6, 100e6)],
  ['less than half unused', size(200e6, 100e6 + 1)],
  ['a full database', beside({ alarms: ['NOSPACE'], healthy: false, dbBytes: 2 * GIB, dbInUseBytes: GIB })],
  ['damaged data', beside({ alarms: ['CORRUPT'], healthy: false })],
  ['full today', beside({}), grows(0)],
  ['full in a day', beside({}), grows(1)],
  ['full in 90 days', beside({}), grows(90)],
  ['full in 91 days', beside({}), grows(91)],
  ['another patch release', beside({ version: '3.5.33' })],
  ['another minor release', beside({ version: '3.6.17' })],
  ['releases too far apart', beside({ version: '3.3.25' })],
  ['plain http', beside({ tls: 'plain', chain: [] })],
  ['through SSH', beside({ viaSsh: true })],
  ['a member that the profile does not name', beside({}), { expected: expected.slice(0, 2), known }],
  [
    'a member that never started',
    beside({}),
    { expected, known: [...known.slice(0, 2), { ...member('m3'), name: '', peerUrls: ['https://m3:2380'] }] },
  ],
  ['a member without an endpoint', [up('m1'), up('m2')], { expected, known }],
  [
    'hosts that fail at their own work',
    beside({}),
    {
      features: [
        {
          failures: [fails('saves no snapshots'), fails('could not write to you')],
          warnings: ['no snapshot was copied elsewhere lately. No disk.'],
        },
      ],
    },
  ],
  [
    'hosts that cannot be asked for snapshots',
    beside({}),
    { features: [{ unchecked: 'whether the hosts save snapshots could not be checked: No login.' }] },
  ],
  [
    'hosts that cannot be asked for messages',
    beside({}),
    { features: [{ unchecked: 'whether the hosts could write to you could not be checked: No login.' }] },
  ],
  [
    'an unfinished change',
    beside({}),
    { unfinished: [{ what: 'm4 has not joined yet.', command: 'etcd-wizard member add lab m4' }] },
  ],
];

const USUAL = 'leader, follower, follower';

// After a change of a limit or its words: npx vitest run test/health/warnings.test.ts -u
it('a look at a cluster tells what the file has', async () => {
  const texts = CASES.map(([title, samples, context]) => {
    const health = evaluateHealth(samples, { now, ...context });
    const roles = health.members.map(({ role, lag }) => (lag ? `${role} -${lag}` : role)).join(', ');
    const { state, text, remark, expiry } = summarizeStatus(health, findFirstExpiry([], health), true);
    return [
      `=== ${title}: ${health.state}, ${health.quorum}`,
      ...(roles === USUAL ? [] : [`  ${roles}`]),
      ...health.remarks.map((each) => `  ${each}`),
      ...health.members.flatMap(({ name, role, remarks }) => remarks.map((each) => `  ${name} (${role}): ${each}`)),
      ...listWaitReasons(health).map(({ host, reason }) => `  wait for ${host}: ${reason}`),
      `  in short: ${[state, text, remark, expiry && `${expiry.whose} ${expiry.daysLeft}`].filter(Boolean).join('; ')}`,
    ].join('\n');
  });
  await expect(`${texts.join('\n')}\n`).toMatchFileSnapshot('warnings.txt');
});
