/** Runs only the wizard's questions about the CA, for giving a saved profile another CA. */
import { hasOwnAuthority } from '../profile/authority.ts';
import type { ProfileFile } from '../profile/schema.ts';
import { buildAnswersDocument } from './answers-document.ts';
import { type FilledWizard, fillWizard, type WizardLookups } from './answers-file.ts';
import { buildAnswers } from './from-profile.ts';
import { CA_QUESTIONS, parsePresetAnswers } from './preset-answers.ts';
import { buildProfile } from './to-profile.ts';
import type { WizardContext } from './types.ts';

/** Takes the answers about the CA from `given` (by question id, as typed), and all other answers from the profile. */
export async function answerCaQuestions(
  file: ProfileFile,
  context: WizardContext,
  given: Readonly<Record<string, unknown>>,
  lookups: WizardLookups,
): Promise<FilledWizard> {
  const { ca: _, ...withoutCa } = file;
  const otherAnswers = Object.entries(buildAnswersDocument(buildAnswers(withoutCa).answers)).filter(
    ([id]) => !CA_QUESTIONS.some((question) => question.id === id),
  );
  const preset = parsePresetAnswers([...otherAnswers, ...Object.entries(given)]);
  return fillWizard({ ...context, takenNames: [] }, preset.given, lookups);
}

/** Builds the profile's new `ca` section. A separate peer CA is kept if the wizard itself holds the new CA. */
export function buildCaSection(file: ProfileFile, { state }: FilledWizard): NonNullable<ProfileFile['ca']> {
  const { ca: before, ...withoutCa } = file;
  // The wizard rejects some hosts that a profile may have, such as loopback addresses; they do not affect the CA.
  const { ca = {} } = buildProfile({ ...buildAnswers(withoutCa).answers, ...state.answers });
  const newCa = { source: ca.source ?? 'self-signed', existing: ca.existing };
  const keepsPeers =
    before?.peers !== undefined && hasOwnAuthority({ ca: newCa } as Parameters<typeof hasOwnAuthority>[0]);
  return { ...ca, ...(keepsPeers && { peers: before.peers }) };
}
