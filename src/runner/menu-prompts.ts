/** Prompts that the plain-text menus of several features share. */
import type { Proposal } from '../../components/operations.ts';
import type { SaveResult } from '../../components/services.ts';
import { t } from '../base/language.ts';
import type { Prompter } from '../frontends/plain/prompter.ts';

export const BACK = '<';

/** @returns undefined to go back */
export async function chooseOrType(
  prompter: Prompter,
  question: string,
  proposals: readonly Proposal[],
): Promise<string | undefined> {
  const choices = proposals.map(({ value, text }) => ({ value, label: text }));
  const typed = await prompter.choose(t`${question}, < to go back`, choices, choices[0]?.value ?? BACK);
  return typed === BACK ? undefined : typed;
}

/** Prompts for the path, and again before a file with other content is replaced. */
export async function saveWithPrompts(
  prompter: Prompter,
  label: string,
  defaultPath: string,
  write: (place: string, replace: boolean) => Promise<SaveResult>,
): Promise<void> {
  const typed = await prompter.text(t`${label} [${defaultPath}], < to go back> `);
  if (typed === BACK) return;
  let saved = await write(typed || defaultPath, false);
  if ('existing' in saved) {
    if (!(await prompter.confirm(t`${saved.existing} already exists with different content. Replace it?`, false)))
      return;
    saved = await write(typed || defaultPath, true);
  }
  if ('existing' in saved) return;
  prompter.print(t`Written:`, ...saved.files.map((file) => `  ${file}`));
  // Indented lines are commands, which must not be wrapped.
  for (const note of saved.notes ?? []) (note.startsWith('  ') ? prompter.print : prompter.printText)(note);
  if (saved.testCommand !== undefined) prompter.print(t`Try it:`, `  ${saved.testCommand}`);
}
