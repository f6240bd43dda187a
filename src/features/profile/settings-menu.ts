/** Changes a saved cluster in the plain-text menu, by its settings or in the editor. Both lead to the plan. */
import { asWizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { createCaCheck } from '../../frontends/plain/check-ca.ts';
import { isRejectedFromPipe } from '../../frontends/plain/prompter.ts';
import { askWizardQuestions } from '../../frontends/plain/wizard.ts';
import type { PlainWizardOptions } from '../../frontends/plain/wizard-options.ts';
import { createInteraction } from '../../frontends/run.ts';
import { formatError } from '../../frontends/text.ts';
import type { MenuTools } from '../../runner/feature.ts';
import { changeSettings, FIXED, openSettings } from '../../wizard/settings.ts';
import { settingsOperation } from '../replay/operations.ts';
import { replayWithPrompts } from '../replay/plain.ts';
import type { SettingsOptions } from '../replay/settings.ts';
import { editProfile } from './edit.ts';

export async function editThenReplay({ io, prompter }: MenuTools, name: string): Promise<void> {
  if ((await editProfile(io, name)) !== 'saved') return;
  prompter.print(t`The profile is saved.`);
  await replayWithPrompts(io, prompter, name);
}

/** A plan that is declined or blocked leads back to the settings, which keep their changes. */
export async function changeSettingsWithPrompts(tools: MenuTools, name: string): Promise<void> {
  const { io, services, prompter } = tools;
  const isInvalid = (await services.listProfiles()).some((each) => each.name === name && each.problem !== undefined);
  if (isInvalid) return editThenReplay(tools, name);
  const draft = openSettings((await services.loadProfile(name)).file);
  // Nothing is saved and no host is contacted before the plan.
  const options: PlainWizardOptions = {
    ...services,
    settingsOf: name,
    draft,
    context: { ...(await services.loadWizardContext()), asksEssentialsOnly: true, takenNames: [], fixed: FIXED },
    saveDraft: async () => {},
    checkDownload: async () => ({ problem: '' }),
    probeHost: async () => ({ lines: [] }),
    listFailed: () => [],
    checkCa: createCaCheck(services, prompter, { interaction: createInteraction(io), signal: io.signal }),
  };
  for (let preset = draft; ;) {
    const answers = await askWizardQuestions(prompter, { ...options, preset });
    if (answers === undefined) return;
    if (await tryToApply(tools, name, { apply: (file) => changeSettings(file, draft.answers, answers) })) return;
    preset = { ...draft, answers };
  }
}

/** @returns false if the plan was declined or blocked */
async function tryToApply({ io, prompter }: MenuTools, name: string, change: SettingsOptions): Promise<boolean> {
  try {
    return (await settingsOperation.perform(io, name, change)).outcome !== 'declined';
  } catch (thrown) {
    const error = asWizardError(thrown);
    if (error.code !== 'preflight' || error.partial || isRejectedFromPipe(prompter, error)) throw thrown;
    prompter.print('', ...formatError(error, prompter.cells));
    return false;
  }
}
