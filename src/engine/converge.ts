/** Brings hosts to the state of a profile: connects, opens the CA, and runs the phases. */

import { asWizardError, WizardError } from '../base/errors.ts';
import type { HostFacts } from '../base/facts.ts';
import { formatStamp } from '../base/format.ts';
import type { Transport } from '../hosts/transport.ts';
import type { PlanInput } from '../plan/input.ts';
import { addProgress } from './failures.ts';
import { pickMembers } from './gather.ts';
import { toUnreachableHosts } from './host-errors.ts';
import type { ConvergeOptions } from './options.ts';
import { type ConvergeResult, type RoundResult, runPhases } from './phases.ts';
import { createPlanner } from './planner.ts';
import { recordHealthy } from './record-healthy.ts';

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

async function connectAndRun(given: ConvergeOptions): Promise<RoundResult> {
  let options = given;
  const transports = new Map<string, Transport>();
  try {
    const errors = new Map<string, WizardError>();
    for (const [host, opened] of await options.connect()) {
      if (opened instanceof WizardError) errors.set(host, opened);
      else transports.set(host, opened);
    }
    options = (await options.operation.settle?.(options, transports)) ?? options;
    const refused = toUnreachableHosts(pickMembers(options.profile, errors));
    const stamp = formatStamp(options.now());
    const source = await options.authority(transports);
    try {
      let facts: readonly HostFacts[] = [];
      const onPlanned = (input: PlanInput) => {
        facts = input.facts;
        options.onPlanned?.(input);
      };
      const planNow = await createPlanner({ ...options, onPlanned }, transports, refused, source, stamp);
      const members = pickMembers(options.profile, transports);
      const result = await runPhases({ options, transports, members, source, planNow, stamp });
      if (result.outcome === 'waiting' || result.outcome === 'declined') return result;
      if (result.plan.skipped) return { ...result, skipped: result.plan.skipped.hosts };
      if (result.outcome === 'nothing-to-do' && !result.plan.removal) await recordHealthy(options, facts);
      return result;
    } finally {
      await source.close();
    }
  } catch (thrown) {
    const error = asWizardError(thrown);
    // Interrupted before any change. Later errors already report the progress.
    throw error.code === 'interrupted' && error.next.length === 0 ? addProgress(error, new Set(), options) : error;
  } finally {
    await options.clients?.close();
    await Promise.all([...transports.values()].map((transport) => transport.close().catch(() => undefined)));
  }
}
