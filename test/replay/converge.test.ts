/** The course of a run whose plans are given. Its one member is adopted and has no TLS; no host is connected. */
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import type { RunEvent } from '../../src/plan/events.ts';
import type { Plan } from '../../src/plan/types.ts';
import { converge } from '../../src/replay/converge.ts';
import type { ConvergeOptions } from '../../src/replay/options.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { serveChanging } from '../health/changing-members.ts';
import { RequestHome } from '../operations/request-home.ts';
import { settle } from './outcome.ts';

const home = new RequestHome();
const { state } = home;

const plan = (ids: string[], more: Partial<Plan> = {}): Partial<Plan> => ({
  actions: ids.map((id) => ({ id, kind: id.split(':')[0], host: 'controller', title: id, commands: [] }) as never),
  ...more,
});
const [NONE, A, B] = [plan([]), plan(['mend:a']), plan(['mend:b'])];
const FIRST = plan(['mend:a'], { unfinished: true });
const waiting = { missing: ['m1/peer'], total: 1 };

interface Given extends Partial<ConvergeOptions> {
  /** To one plan after another; default: yes. */
  answers?: boolean[];
}

/** @param plans one for each time that the run plans; the last one stays */
async function run(plans: Partial<Plan>[], { answers = [], ...more }: Given = {}) {
  const { servers } = await serveChanging([{}]);
  await state.saveAdopted({ m1: { settings: {} } }, 1);
  const course: string[] = [];
  const note = (text: string) => async () => void course.push(text);
  const step = async (_: unknown, { id }: { id: string }) => void course.push(`do ${id}`);
  const left = [...plans];
  const options = {
    profile: profileOf({ name: 'lab', hosts: [{ name: 'm1', address: '127.0.0.1', clientPort: servers[0]?.port }] }),
    profileName: 'lab',
    state,
    takeOver: [],
    operation: {
      allowed: {},
      plan: { replace: () => ({ findings: [], ...(left.length > 1 ? left.shift() : left[0]) }) },
      steps: { mend: step, request: step },
      begin: note('begin'),
      conclude: async () => ['(its conclusion)'],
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
    authority: async () => ({ close: note('close the CA') }),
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
    ['that takes the cluster down', [plan(['mend:a'], { removal: true })]],
    ['that finds the cluster taken down', [plan([], { removal: true })]],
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
