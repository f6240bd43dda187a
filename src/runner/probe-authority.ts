/** Checks the CA or Vault of a profile with the same checks as a plan. */

import type { AuthorityProbe } from '../../components/services.ts';
import { asWizardError, WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import type { CommandIo } from '../frontends/io.ts';
import type { PreflightFinding } from '../plan/finding.ts';
import type { AuthorityFacts } from '../plan/input.ts';
import type { Interaction } from '../plan/interaction.ts';
import { listLeafSpecs } from '../plan/leaves.ts';
import { parseProfile } from '../profile/parse.ts';
import type { ProfileFile } from '../profile/schema.ts';
import { ClusterState } from '../state/cluster.ts';
import { withCaSource } from './ca-source.ts';

/** The order of findings by severity, and the state with which each severity is shown. */
const RANK = { stop: 0, warn: 1, note: 2 } as const;
const STATES = { stop: 'failed', warn: 'warn', note: 'note' } as const;

/**
 * @param reference the profile's name or path in suggested commands; default: the name under which it will be saved
 * @param evaluate adds the caller's own findings
 * @throws WizardError `bad-profile`, or the error that stopped the check
 */
export async function probeAuthority(
  io: CommandIo,
  file: ProfileFile,
  userInteraction: Interaction,
  signal: AbortSignal,
  reference = file.name,
  evaluate?: (facts: AuthorityFacts, state: ClusterState) => Promise<PreflightFinding[]>,
): Promise<AuthorityProbe> {
  const parsed = parseProfile(file);
  if (!parsed.ok) {
    throw new WizardError('bad-profile', t`These answers do not form a valid profile yet.`, {
      why: parsed.problems.map(({ field, expected }) => `${field}: ${expected}`).join('; '),
    });
  }
  const { profile } = parsed;
  let wasPromptSkipped = false;
  const interaction: Interaction = {
    ...userInteraction,
    secret: async (question) => {
      const answer = await userInteraction.secret(question);
      wasPromptSkipped ||= answer === undefined;
      return answer;
    },
  };
  const state = new ClusterState(io.paths.state, profile.name);
  try {
    return await withCaSource(io, { profile, state, reference }, { interaction, signal }, async (source) => {
      const facts = await source.inspect(listLeafSpecs(profile));
      const callerFindings = (await evaluate?.(facts, state)) ?? [];
      return toProbe({ ...facts, findings: [...facts.findings, ...callerFindings] });
    });
  } catch (thrown) {
    // A skipped secret prompt surfaces as the error `no-terminal`. It only cancels the check.
    if (!wasPromptSkipped || asWizardError(thrown).code !== 'no-terminal') throw thrown;
    const text = t`Check canceled because a secret was not entered. You can check again or continue.`;
    return { lines: [{ state: 'warn', text, next: [] }] };
  }
}

const toProbe = ({ checks, findings }: AuthorityFacts): AuthorityProbe => ({
  lines: [
    ...checks.map((text) => ({ state: 'ok' as const, text, next: [] })),
    // Blocking findings come first.
    ...findings
      .toSorted((one, other) => RANK[one.severity] - RANK[other.severity])
      .map(({ severity, what, why, remedy }) => ({
        state: STATES[severity],
        text: [what, why].filter(Boolean).join(' '),
        next: remedy,
      })),
  ],
});
