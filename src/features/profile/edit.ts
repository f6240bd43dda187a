/** `profile edit`: opens a copy of the profile in the user's editor. The copy replaces the profile once it is valid. */

import { spawn } from 'node:child_process';
import { realpath, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { cleanLine } from '../../base/clean.ts';
import { asWizardError, EXIT, WizardError } from '../../base/errors.ts';
import { delayExit } from '../../base/interruption.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { quote } from '../../base/quote.ts';
import { readRegularFile } from '../../base/regular-file.ts';
import { splitShellWords } from '../../base/shell-words.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createPrompter } from '../../frontends/plain/prompter.ts';
import { formatError } from '../../frontends/text.ts';
import { readProfile } from '../../profile/read.ts';
import { refuseSecrets } from '../../profile/secret-fields.ts';
import { ProfileStore } from '../../profile/store.ts';
import { writeAtomic } from '../../state/files.ts';

/** @returns 0, or 65 if the user gives up on an invalid text */
export async function runEditCommand(io: CommandIo, reference: string): Promise<number> {
  const result = await editProfile(io, reference);
  if (result === 'saved') {
    io.err(t`Saved. To preview the changes on the hosts:`);
    io.err(`  etcd-wizard plan ${quote(reference)}`);
  }
  return result === 'invalid' ? EXIT.badInput : EXIT.ok;
}

/**
 * Edits that are not saved are kept in PROFILE.edited.
 * @returns `invalid` if the user gives up on an invalid text, which changes nothing
 * @throws WizardError
 */
export async function editProfile(io: CommandIo, reference: string): Promise<'saved' | 'unchanged' | 'invalid'> {
  const store = new ProfileStore(io.paths.config);
  const originalText = await store.text(reference);
  const { stored } = store.resolve(reference);
  const path = await realpath(store.resolve(reference).path);
  const { mode } = await stat(path);
  if (!io.interactive)
    throw new WizardError('no-terminal', t`The editor requires a terminal.`, {
      next: [t`Edit the file directly:`, path],
    });
  // The copy lies beside the link of a linked profile, and so in no repository. Its leading dot keeps it out of the list
  // of saved profiles.
  const entry = stored ? store.path(reference) : path;
  const copy = join(dirname(entry), `.${basename(entry).replace(/\.ya?ml$/i, '')}.edit.yaml`);
  await writeAtomic(copy, originalText, 0o600);
  const prompter = createPrompter(io);
  let text = originalText;
  try {
    for (;;) {
      // The copy is read even if the editor fails, so that its edits are kept.
      const editorError = await runEditor(io.environment, copy).catch((thrown: unknown) => thrown);
      text = legacyHookDecode((await readRegularFile(copy, MAX_BYTES.settings)).bytes);
      if (editorError !== undefined) throw editorError;
      if (text === originalText) {
        io.err(t`Nothing was changed.`);
        return 'unchanged';
      }
      const error = findError(text, path, stored ? reference : undefined);
      if (error === undefined) break;
      for (const line of formatError(error)) io.err(line);
      if (!(await prompter.confirm(t`Continue editing?`, true))) {
        io.err(t`Nothing was changed.`);
        return 'invalid';
      }
    }
    if ((await store.text(reference)) !== originalText)
      throw new WizardError(
        'state',
        t`Something else changed the profile while you were editing, so it was not overwritten.`,
      );
    await writeAtomic(path, text, mode & 0o777);
    // Nothing is left unsaved, so the copy is deleted below.
    text = originalText;
    return 'saved';
  } finally {
    prompter.close();
    if (text === originalText) await rm(copy, { force: true });
    else {
      await rename(copy, `${entry}.edited`);
      io.err(t`Your edits are saved in ${`${entry}.edited`}`);
    }
  }
}

/** @param name the name that a saved profile has to keep; undefined for a profile given by its path */
function findError(text: string, path: string, name: string | undefined): WizardError | undefined {
  try {
    const { file, profile } = readProfile(text, path);
    refuseSecrets(file);
    if (name !== undefined && profile.name !== name)
      throw new WizardError('bad-profile', t`A saved profile cannot be renamed.`, {
        why: t`name is "${cleanLine(profile.name)}", but the file is named "${name}".`,
      });
    return undefined;
  } catch (thrown) {
    return asWizardError(thrown);
  }
}

const DEFAULT_EDITOR = process.platform === 'win32' ? 'notepad' : 'nano';

/**
 * As git does: $VISUAL, then $EDITOR, which may have arguments.
 * @throws WizardError also if the editor reports a failure
 */
async function runEditor(environment: CommandIo['environment'], file: string): Promise<void> {
  const configuredEditor = environment.VISUAL || environment.EDITOR;
  const [program = DEFAULT_EDITOR, ...args] = splitShellWords(
    configuredEditor || DEFAULT_EDITOR,
    (name) => environment[name],
  );
  using _ = delayExit(t`the editor`);
  const start = (name: string) =>
    new Promise<string | number>((resolve, reject) => {
      const child = spawn(name, [...args, file], { stdio: 'inherit', env: { ...environment } });
      child.on('error', ({ code, message }: NodeJS.ErrnoException) => {
        // A search that passes an unreadable folder in PATH ends with EACCES.
        if (code === 'ENOENT' || (code === 'EACCES' && !name.includes('/'))) resolve('ENOENT');
        else reject(new WizardError('usage', message));
      });
      child.on('close', (code, signal) => resolve(code ?? signal ?? 0));
    });
  let exitStatus = await start(program);
  if (exitStatus === 'ENOENT' && !configuredEditor) exitStatus = await start('vi');
  if (exitStatus === 'ENOENT')
    throw new WizardError('usage', t`Editor ${cleanLine(program)} was not found.`, {
      next: [t`Set your editor, then try again:`, 'export EDITOR=vim'],
    });
  if (exitStatus !== 0)
    throw new WizardError(
      'usage',
      t`The editor ${cleanLine(program)} exited with an error (${exitStatus}). Nothing was changed.`,
    );
}
