/** The second half of `handoff KIND --disconnect`: the run that revokes the certificate which the dropped hosts had. */
import { asWizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { formatOwnCommand } from '../../../base/suggested-command.ts';
import { beginRevocation } from '../../../engine/record-run.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import type { RunEnd } from '../../../frontends/run-types.ts';
import type { RunContext } from '../../../plan/interaction.ts';
import type { Plan } from '../../../plan/types.ts';
import type { ClientKind } from '../../../profile/consumers.ts';
import { ownFields } from '../../../profile/owned-fields.ts';
import { openProfile } from '../../../profile/store.ts';
import type { AccessOptions } from '../../../runner/connect-options.ts';
import { convergeOverSsh } from '../../../runner/converge.ts';
import { ClusterState } from '../../../state/cluster.ts';

/** If the cluster cannot take part now, the revocation stays in the journal, and the next replay completes it. */
export async function revokeDropped(
  io: CommandIo,
  profileName: string,
  options: AccessOptions & { program: ClientKind },
  run: RunContext,
): Promise<Pick<RunEnd, 'summary' | 'undone'>> {
  const profile = await openProfile(io, profileName);
  const operation = { owns: ownFields(['consumers', options.program]), allowed: { postpones: true as const } };
  // A disconnect does not start a cluster that is down.
  const acceptPlan = async (plan: Plan) => plan.state === 'running' && run.interaction.acceptPlan(plan, 'continued');
  const result = await convergeOverSsh(io, { profile, profileName, operation }, options, {
    ...run,
    interaction: { ...run.interaction, acceptPlan },
  }).catch(asWizardError);
  const hasRun = 'outcome' in result && result.outcome !== 'declined';
  if (hasRun) {
    const undone = result.plan.findings.flatMap(({ id, isUnmet, isUndone }) => (isUnmet || isUndone ? id : []));
    // The disconnect has its own headline.
    return { summary: result.summary.slice(1), undone };
  }

  await beginRevocation({ state: new ClusterState(io.paths.state, profile.profile.name), profileName, now: Date.now });
  run.signal.throwIfAborted();
  return {
    summary: [
      `▲ ${t`Its certificate is not revoked yet.`} ${'message' in result ? result.message : ''}`.trim(),
      t`To finish it:`,
      `  ${formatOwnCommand(['replay', profileName])}`,
    ],
    undone: ['revocation-unfinished'],
  };
}
