/** When the comparison of an earlier restart is made, stays open or is dropped. The members' answers are fakes. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import type { ConvergeOptions } from '../../src/engine/options.ts';
import { finishComparison, settleEarlierRestart, withEarlierRestart } from '../../src/engine/verify/earlier-restart.ts';
import type { MemberState } from '../../src/etcd/member-state.ts';
import { readMemberStates } from '../../src/health/member-state.ts';
import type { Plan } from '../../src/plan/types.ts';
import { readBeforeRestart, saveBeforeRestart } from '../../src/state/before-restart.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { brief } from '../plan/fixtures.ts';
import { fakeTransport } from '../support/fake-transport.ts';

vi.mock('../../src/health/member-state.ts', () => ({ readMemberStates: vi.fn() }));

const folder = await mkdtemp(join(tmpdir(), 'open-comparison-'));
afterAll(() => rm(folder, { recursive: true, force: true }));

const BEFORE = { clusterId: '7', revision: 9 };
const SAME = {};
const BEHIND = { revision: 8 };
const NO_QUORUM = { hasQuorum: false };
const CONNECTED = new Map(['pi1', 'pi2'].map((name) => [name, fakeTransport(name)]));
const STARTS = { actions: [{ kind: 'files' }, { kind: 'start' }] };

const toPlan = (fields = {}) => ({ state: 'running', actions: [], findings: [], ...fields }) as unknown as Plan;

/** @param answers how each member, from pi1 on, differs from the earlier record */
async function leaveRecord(answers: Partial<MemberState>[], fields = {}): Promise<ConvergeOptions> {
  vi.mocked(readMemberStates).mockImplementation(async ({ members }) =>
    members
      .slice(0, answers.length)
      .map(({ name }, index) => ({ name, memberId: name, hasQuorum: true, ...BEFORE, ...answers[index] })),
  );
  const options = {
    profile: profileOf(),
    profileName: 'homelab',
    operation: { allowed: {} },
    state: { folder, read: async () => ({}), clients: { read: async () => ({ caPem: '' }) } },
    ...fields,
  } as unknown as ConvergeOptions;
  await saveBeforeRestart(options.state, BEFORE);
  return options;
}

it.each([
  ['one member has lost data', [SAME, BEHIND], {}, 'warn data-differs pi2', false],
  ['only a host that is not connected has', [SAME, SAME, BEHIND], {}, '', false],
  ['one member with a quorum has its data', [SAME, NO_QUORUM], STARTS, '', false],
  ['another cluster answers without a quorum', [{ ...NO_QUORUM, clusterId: '8' }], {}, 'warn data-differs pi1', false],
  ['no quorum answers, and the plan starts a member', [NO_QUORUM], STARTS, 'warn data-unverified', true],
  ['no member answers, and the plan starts none', [], { actions: [{ kind: 'files' }] }, '', true],
  ['the cluster is set up again', [BEHIND], { state: 'new' }, '', false],
  ['the cluster is uninstalled', [BEHIND], { removal: {} }, '', false],
])('keeps the record only for an open comparison: %s', async (_title, answers, fields, findings, isKept) => {
  const options = await leaveRecord(answers);
  const plan = await withEarlierRestart(options, CONNECTED, toPlan(fields));
  await settleEarlierRestart(options, plan);
  expect(brief(plan.findings)).toBe(findings);
  expect(await readBeforeRestart(options.state)).toEqual(isKept ? BEFORE : undefined);
});

it('does not compare the data that a restore replaces', async () => {
  const options = await leaveRecord([BEHIND], { operation: { allowed: { newToken: 'new' } } });
  expect(await withEarlierRestart(options, CONNECTED, toPlan())).toEqual(toPlan());
});

it('leaves the comparison open without a client certificate', async () => {
  const options = await leaveRecord([SAME]);
  options.state.clients.read = async () => undefined;
  expect((await withEarlierRestart(options, CONNECTED, toPlan())).uncompared).toEqual(BEFORE);
});

it.each([
  [undefined, true],
  [{}, false],
])('advises a command on the host only if there is one: embedded %o', async (embedded, hasCommand) => {
  const { findings } = await withEarlierRestart(await leaveRecord([BEHIND], { embedded }), CONNECTED, toPlan());
  expect(findings[0]?.remedy.some((line) => line.includes('systemctl'))).toBe(hasCommand);
});

it('fails a run that has lost data itself, but only reports what an earlier run left open', async () => {
  const options = await leaveRecord([BEHIND]);
  await expect(finishComparison(options, CONNECTED, toPlan())).rejects.toMatchObject({ code: 'proof' });
  expect(await finishComparison(options, CONNECTED, toPlan({ uncompared: BEFORE }))).not.toEqual([]);
  expect(await readBeforeRestart(options.state)).toBeUndefined();
});
