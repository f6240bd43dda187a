/** A saved profile in the plain-text menu. */
import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import type { PlainMenuEntry } from '../../frontends/plain/menu.ts';
import type { MenuTools } from '../../runner/feature.ts';
import { saveWithPrompts } from '../../runner/menu-prompts.ts';
import { describeDeletion } from '../../wizard/profile-text.ts';

export const listProfileEntries = ({ io, services, prompter }: MenuTools, name: string): PlainMenuEntry[] => [
  {
    label: t`Show`,
    detail: t`print the file as is`,
    run: async () => (await import('./run.ts')).showProfile(io, name),
  },
  {
    label: t`Path`,
    detail: t`show the file’s location`,
    run: async () => (await import('./run.ts')).showProfilePath(io, name),
  },
  {
    label: t`Export`,
    detail: t`copy it to a file`,
    run: async () => {
      const { text } = await services.loadProfile(name);
      await saveWithPrompts(prompter, t`File`, `./${name}.yaml`, (file, replace) =>
        services.saveText(file, text, replace),
      );
    },
  },
];

export async function removeProfile({ services, prompter }: MenuTools, name: string): Promise<void> {
  const { what, question } = describeDeletion(name);
  prompter.printText(what);
  prompter.print(
    (await prompter.confirm(question, false))
      ? t`Deleted ${cleanLine(await services.deleteProfile(name))}`
      : t`Nothing was changed.`,
  );
}
