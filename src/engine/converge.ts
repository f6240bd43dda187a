/** Brings hosts to the state of a profile: connects, opens the CA, and runs the phases. */

import { asWizardError, WizardError } from '../base/errors.ts';
import type { HostFacts } from '../base/facts.ts';
import { formatStamp } from '../base/format.ts';
import type { Transport } from '../hosts/transport.ts';
import { listNeededEdits } from '../plan/applied/needed-edits.ts';
import type { PlanInput } from '../plan/input.ts';
import { type Difference, withoutOverlapping } from '../profile/differences.ts';
import { addProgress, markRetry } from './failures.ts';
import { pickMembers } from './gather.ts';
import { toUnreachableHosts } from './host-errors.ts';
import type { ConvergeOptions } from './options.ts';
import { type ConvergeResult, type RoundResult, runPhases } from './phases.ts';
import { createPlanner, type PlanNow } from './planner.ts';
import { recordHealthy } from './record-healthy.ts';
import { findWaitingEdits, withoutWaiting } from './scope.ts';

export type { ConvergeResult };

/**
 * @returns `declined` also after a dry run
 * @throws WizardError `preflight` if a finding stops the plan; the error of a failed step, or `partly-applied` if hosts were
 *   changed before it; `waiting` for certificates of an external CA; `interrupted`
 */
export async function converge(options: ConvergeOptions): Promise<ConvergeResult> {
  for (;;) {
    const result = await connectAndRun(options);
    if (result.outcome !== 'waiting') return result;
    const { waitForCertificates } = await import('./await-certificates.ts');
    await waitForCertificates(options, result.waiting);
  }
}

type Opened = Map<string, Transport | WizardError>;

async function connectAndRun(given: ConvergeOptions): Promise<RoundResult> {
  const opened: Opened = new Map();
  const connect = async (options: ConvergeOptions) => {
    for (const [host, result] of await options.connect([...opened.keys()])) opened.set(host, result);
    return sortResults(opened).transports;
  };
  try {
    let edits = await findWaitingEdits(given, connect);
    for (;;) {
      const options = await withoutWaiting(given, edits);
      await connect(options);
      const result = await planAndRun(options, opened);
      if (result.outcome !== 'needs-edits') return result;
      edits = { waiting: withoutOverlapping(edits.waiting, result.edits), taken: [...edits.taken, ...result.edits] };
    }
  } catch (thrown) {
    const error = asWizardError(thrown);
    // Interrupted before any change. Later errors already report the progress.
    if (error.code === 'interrupted' && error.next.length === 0) throw addProgress(error, new Set(), given);
    throw markRetry(error, given);
  } finally {
    const { transports } = sortResults(opened);
    await Promise.all([...transports.values()].map((transport) => transport.close().catch(() => undefined)));
  }
}

function sortResults(opened: Opened) {
  const transports = new Map<string, Transport>();
  const errors = new Map<string, WizardError>();
  for (const [host, result] of opened) {
    if (result instanceof WizardError) errors.set(host, result);
    else transports.set(host, result);
  }
  return { transports, errors };
}

/** The plan stops without these waiting edits. Nothing has been shown or changed. */
interface NeededEdits {
  outcome: 'needs-edits';
  edits: Difference[];
}

async function planAndRun(given: ConvergeOptions, opened: Opened): Promise<RoundResult | NeededEdits> {
  const { transports, errors } = sortResults(opened);
  const options = (await given.operation.settle?.(given, transports)) ?? given;
  const refused = toUnreachableHosts(pickMembers(options.profile, errors));
  const stamp = formatStamp(options.now());
  const source = await options.authority(transports);
  try {
    let facts: readonly HostFacts[] = [];
    const onPlanned = (input: PlanInput) => {
      facts = input.facts;
      options.onPlanned?.(input);
    };
    const planner = await createPlanner({ ...options, onPlanned }, transports, refused, source, stamp);
    const first = await planner();
    const edits = listNeededEdits(first, options.history?.waiting ?? []);
    if (edits.length > 0) return { outcome: 'needs-edits', edits };
    const unused = [first];
    const planNow: PlanNow = async (locks) => unused.pop() ?? planner(locks);
    const members = pickMembers(options.profile, transports);
    const result = await runPhases({ options, transports, members, source, planNow, stamp });
    if (result.outcome === 'waiting' || result.outcome === 'declined') return result;
    if (result.plan.skipped) return { ...result, skipped: result.plan.skipped.hosts };
    if (result.outcome === 'nothing-to-do' && !result.plan.removal) await recordHealthy(options, facts);
    return result;
  } finally {
    await source.close().finally(() => options.clients?.close());
  }
}
