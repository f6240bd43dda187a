/** The course of a run whose plans are given. Its one member is adopted and has no TLS; no host is connected. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { createFacts } from '../../src/ca/types.ts';
import { converge } from '../../src/engine/converge.ts';
import type { ConvergeOptions, Operation } from '../../src/engine/options.ts';
import type { RunEvent } from '../../src/plan/events.ts';
import type { Plan } from '../../src/plan/types.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { RequestHome } from '../features/request-home.ts';
import { serveChanging } from '../health/changing-members.ts';
import { fakeTransport } from '../support/fake-transport.ts';
import { settle } from './outcome.ts';

const home = new RequestHome();
const { state } = home;

const plan = (ids: string[], more: Partial<Plan> = {}): Partial<Plan> => ({
  actions: ids.map((id) => ({ id, kind: id.split(':')[0], host: 'controller', title: id, commands: [] }) as never),
  ...more,
});
const [NONE, A, B] = [plan([]), plan(['mend:a']), plan(['mend:b'])];
const FIRST = plan(['mend:a'], { isPreliminary: true });
const waiting = { missing: ['m1/peer'], total: 1 };

interface Given extends Partial<ConvergeOptions> {
  /** To one plan after another; default: yes. */
  answers?: boolean[];
  /** Of its operation. */
  adds?: Partial<Operation>;
  /** Of its profile. */
  changes?: object;
  /** Of its adopted member. */
  settings?: Record<string, string>;
}

/** @param plans one for each time that the run plans; the last one stays */
async function run(plans: Partial<Plan>[], { answers = [], adds, changes, settings = {}, ...more }: Given = {}) {
  const { servers } = await serveChanging([{}]);
  await state.saveAdopted({ m1: { settings } }, 1);
  const course: string[] = [];
  const note = (text: string) => async () => void course.push(text);
  const step = async (_: unknown, { id }: { id: string }) => void course.push(`do ${id}`);
  const left = [...plans];
  const options = {
    profile: profileOf({
      name: 'lab',
      hosts: [{ name: 'm1', address: '127.0.0.1', clientPort: servers[0]?.port }],
      ...changes,
    }),
    profileName: 'lab',
    state,
    takeOver: [],
    operation: {
      allowed: {},
      plan: { replace: () => ({ findings: [], ...(left.length > 1 ? left.shift() : left[0]) }) },
      steps: { mend: step, request: step },
      begin: note('begin'),
      conclude: async () => ['(its conclusion)'],
      ...adds,
    },
    interaction: {
      acceptPlan: async (_: Plan, changed: boolean) =>
        course.push(changed ? 'ask again' : 'ask') > 0 && (answers.shift() ?? true),
    },
    emit(event: RunEvent) {
      if (event.type === 'plan') course.push(`show [${event.plan.actions.map(({ id }) => id)}]`);
      if (event.type === 'note') course.push(`note "${event.text}"`);
    },
    connect: async () => new Map(),
    authority: async () => ({ close: note('close the CA'), inspect: async () => createFacts('Root', 'now') }),
    record: async ({ waits, verified }: { waits?: true; verified?: true }) =>
      void course.push(`record${waits ? ' waiting' : ''}${verified ? ' verified' : ''}`),
    signal: new AbortController().signal,
    now: () => 5000,
    ...more,
  } as unknown as ConvergeOptions;
  const end = await settle(converge(options).then(({ outcome, summary }) => ({ outcome, summary })));
  return home.format({ course: course.join(', '), ...end, provedAt: (await state.read()).provedAt });
}

describe('a run', () => {
  const interrupt = () => Promise.reject(new WizardError('interrupted', 'Interrupted.'));
  it.each<[string, Partial<Plan>[], Given?]>([
    ['that is accepted', [A]],
    ['that is declined', [A], { answers: [false] }],
    ['that only shows its plan, with a needless passphrase', [A], { dryRun: true, newCaPassphrase: '' }],
    [
      'that only shows its plan, with a passphrase for a new CA',
      [plan(['mint-ca'])],
      { dryRun: true, newCaPassphrase: '' },
    ],
    ['with nothing to do', [NONE]],
    ['that takes the cluster down', [plan(['mend:a'], { isUninstall: true })]],
    ['that finds the cluster taken down', [plan([], { isUninstall: true })]],
    ['whose first plan is followed by another', [FIRST, B]],
    ['whose first plan was all', [FIRST, NONE]],
    ['whose second plan is declined', [FIRST, B], { answers: [true, false] }],
    ['whose first plan has no effect', [FIRST]],
    ['that has requested its certificates before', [plan([], { waiting })]],
    ['that requests certificates', [plan(['request:a'], { waiting })]],
    ['that requests certificates beside other steps', [plan(['request:a', 'mend:a'], { waiting })]],
    ['that is interrupted while it connects', [A], { connect: interrupt }],
  ])('%s', async (_, plans, given) => {
    expect(await run(plans, given)).toMatchSnapshot();
  });
});

describe('the records of a run', () => {
  afterEach(() => void vi.restoreAllMocks());
  const fail = () => Promise.reject(new WizardError('state', 'The disk is full.'));
  const journal = { kind: 'members' as const, members: ['m1'], decided: {} };

  it.each<[string, () => unknown]>([
    ['the trusted CAs', () => vi.spyOn(state.cas, 'writeTrusted').mockImplementation(fail)],
    ['the operation', () => vi.spyOn(state.operations, 'begin').mockImplementation(fail)],
    ['the decisions', () => vi.spyOn(state, 'saveResolved').mockImplementation(fail)],
    ['the end of the last verification', () => vi.spyOn(state, 'forgetProof').mockImplementation(fail)],
  ])('keep it from its first step if %s cannot be written', async (_, spoil) => {
    spoil();
    const text = await run([A], { adds: { journal, command: 'etcd-wizard member add lab m1' } });
    expect(text).toContain('The disk is full.');
    expect(text).not.toContain('do mend:a');
  });

  it.each<[string, () => unknown]>([
    ['the first start', () => vi.spyOn(state, 'markBootstrapped').mockImplementation(fail)],
    ['the end of its requests', () => vi.spyOn(state.requests, 'archive').mockImplementation(fail)],
    ['the end of a restore', () => vi.spyOn(state, 'saveRestore').mockImplementation(fail)],
    ['the end of operations', () => vi.spyOn(state.operations, 'end').mockImplementation(fail)],
    ['the end of a phase', () => vi.spyOn(state, 'concludePhase').mockImplementation(fail)],
  ])('fail it in the end if %s cannot be written', async (_, spoil) => {
    spoil();
    expect(await run([A])).toMatch(/do mend:a.*The disk is full\./s);
  });

  it.each<[string, Given]>([
    ['its operation cannot begin', { adds: { begin: fail } }],
    ['its operation cannot settle who takes part', { adds: { settle: fail } }],
    ['the profile takes no decisions', { record: async ({ verified }) => (verified ? undefined : fail()) }],
    ['the profile takes no result', { record: async ({ verified }) => verified && fail() }],
    ['the CA cannot be closed', { authority: async () => ({ close: fail }) as never }],
  ])('fail it if %s', async (_, given) => {
    expect(await run([A], given)).toContain('The disk is full.');
  });

  it.each<[string, Operation['allowed'], string | undefined, boolean]>([
    ['a replay', {}, undefined, false],
    ['a change of members', { postpones: true }, undefined, true],
    ['the first phase of a change of CAs', {}, 'trust', true],
    ['its second phase', {}, 'certificates', false],
  ])('keep how adopted members ran only if needed, after %s', async (_, allowed, phase, keepsAdopted) => {
    vi.spyOn(state.cas, 'rotation').mockResolvedValue((phase && { phase, cas: {} }) as never);
    const mark = vi.spyOn(state, 'markBootstrapped').mockImplementation(fail);
    await run([NONE], { adds: { allowed } });
    expect(mark.mock.calls).toEqual([[5000, { keepsAdopted, caPlace: undefined, isWhole: true }]]);
  });

  it.each([true, false])('have its warnings as accepted only if the user reads plans: %s', async (readsPlans) => {
    const add = vi.spyOn(state.acceptedWarnings, 'add');
    await run([A], { interaction: { readsPlans, acceptPlan: async () => true } as never });
    expect(add).toHaveBeenCalledTimes(readsPlans ? 1 : 0);
  });
});

describe('whatever comes of it, a run', () => {
  it('closes its connections before it ends, also beside one that fails to close', async () => {
    const closed: string[] = [];
    const open = (name: string) => {
      const close = async () => {
        await new Promise(setImmediate);
        closed.push(name);
        throw new Error('It is closed already.');
      };
      return [
        name,
        Object.assign(
          fakeTransport(name, () => ({})),
          { close },
        ),
      ] as const;
    };
    const options = {
      connect: async () => new Map([open('a'), open('b')]),
      operation: { settle: () => Promise.reject(new WizardError('quorum', 'No quorum.')) },
    };
    const end = await converge(options as never).catch(({ message, next }) => ({ message, next, closed: [...closed] }));
    expect(end).toEqual({ message: 'No quorum.', next: [], closed: ['a', 'b'] });
  });

  const findings = [
    { id: 'unreachable', severity: 'stop', hosts: [], what: 'It is off.', why: '', remedy: [] },
  ] as never;
  it.each([
    ['its first plan', [plan([], { findings })]],
    ['the plan after its first steps', [FIRST, plan([], { findings })]],
  ])('ends at a finding that stops %s', async (_, plans) => {
    expect(await run(plans)).toMatch(/code: preflight.*It is off\./s);
  });
});

describe('a run that changes the cluster', () => {
  afterEach(() => {
    vi.restoreAllMocks();
    state.revocation = undefined;
  });

  it.each([
    [undefined, ['earlier', 'new']],
    [true, ['earlier']],
  ] as const)('records a new revocation only with a whole plan; unfinished: %s', async (isPreliminary, expected) => {
    const revoked = ['earlier', 'new'].map((serial) => ({ serial, at: 0, authorities: [] }));
    state.revocation = { certificates: revoked.slice(1) };
    const save = vi.spyOn(state, 'saveResolved').mockRejectedValue(new WizardError('state', 'It ends here.'));
    await run([plan(['mend:a'], { isPreliminary, resolved: { token: 'lab-1', versions: {}, revoked } })]);
    expect(save.mock.calls[0]?.[0].revoked?.map(({ serial }) => serial)).toEqual(expected);
  });

  it.each([
    [false, '["","/ca/ca.pem"]'],
    [true, undefined],
  ])('records where its external CA is, unless it has an intermediate one: %s', async (intermediate, caPlace) => {
    const mark = vi.spyOn(state, 'markBootstrapped');
    const ca = { source: 'existing', existing: { certFile: '/ca/ca.pem', keyFile: '/ca/ca.key', intermediate } };
    expect(await run([A], { changes: { ca } })).toContain('outcome: healthy');
    expect(mark.mock.calls.map(([, options]) => options?.caPlace)).toEqual([caPlace]);
  });

  it('names the profile to its steps as a shell takes it', async () => {
    const names: string[] = [];
    const mend = async ({ profileArg }: { profileArg: string }) => void names.push(profileArg);
    await run([A], { profileName: './my lab.yaml', adds: { steps: { mend } } });
    expect(names).toEqual(["'./my lab.yaml'"]);
  });
});
