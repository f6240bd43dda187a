/** `--with-state` of `profile export` and `snapshot save`, and the import of what it wrote. */

import { basename, join } from 'node:path';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { checkNewPassphrase } from '../../base/secrets/new-passphrase.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createPrompter } from '../../frontends/plain/prompter.ts';
import { needsSecret } from '../../profile/notify-services.ts';
import { readProfile } from '../../profile/read.ts';
import type { Profile } from '../../profile/schema.ts';
import type { LoadedProfile, ProfileStore } from '../../profile/store.ts';
import { ClusterState } from '../../state/cluster.ts';
import { readIfExists, writeAtomic } from '../../state/files.ts';
import { recordPack } from '../../state/last-pack.ts';
import { openCluster, sealCluster } from '../../state/pack.ts';
import { readStateFiles, type StateFiles, selectFiles } from '../../state/packed-files.ts';
import { readSecretFile } from '../../state/secret-file.ts';

type PackIo = Pick<CommandIo, 'flags' | 'paths' | 'interactive' | 'stdin' | 'stderr' | 'signal' | 'environment'>;

/** Shown if a passphrase is given for a file that is not packed. */
export const PASSPHRASE_UNUSED = t`The passphrase was not used: only --with-state writes an encrypted file.`;

/** A packed cluster after all checks. */
export interface OpenedCluster {
  name: string;
  profile: Profile;
  /** The profile's text. */
  text: string;
  /** What is taken over of its state, in the order in which it is written. */
  files: StateFiles;
}

/** @throws WizardError `no-terminal` without a terminal; `bad-input` if the two entries differ */
export async function askPassphrase(io: PackIo, file: string | undefined, isNew: boolean): Promise<string> {
  const check = isNew ? checkNewPassphrase : (given: string) => given;
  if (file !== undefined) return check(await readSecretFile(file));
  if (!io.interactive || io.flags.json)
    throw new WizardError('no-terminal', t`A passphrase is required.`, {
      why: t`The file contains the CA key.`,
      next: [t`Pass it with --passphrase-file FILE.`],
    });
  const prompter = createPrompter(io);
  try {
    const passphrase = await prompter.secret(isNew ? t`New passphrase for the file:` : t`Passphrase for the file:`);
    if (passphrase === '') throw new WizardError('bad-input', t`The passphrase is empty. Nothing was written.`);
    check(passphrase);
    if (isNew && (await prompter.secret(t`Confirm passphrase:`)) !== passphrase)
      throw new WizardError('bad-input', t`The passphrases do not match. Nothing was written.`);
    return passphrase;
  } finally {
    prompter.close();
  }
}

/** Also reports the file. @param target absolute */
export async function writePacked(
  io: Pick<CommandIo, 'flags' | 'paths' | 'out' | 'err'>,
  { profile, text }: LoadedProfile,
  target: string,
  passphrase: string,
): Promise<void> {
  const { name } = profile;
  const state = new ClusterState(io.paths.state, name);
  const files = await readStateFiles(state.folder, name);
  await writeAtomic(target, await sealCluster({ name, profile: text, files }, passphrase), 0o600);
  await recordPack(state, profile);
  // Earlier versions left it on the hosts only.
  if (profile.notify && needsSecret(profile.notify) !== 'no' && (await state.notifySecret.read(profile)) === undefined)
    io.err(
      t`The pack does not include the alert service’s secret. To add it, run "etcd-wizard notify ${name}" and export again.`,
    );
  if (io.flags.json) return io.out(formatJsonLine({ path: target }));
  io.out(target);
  io.err(t`It contains the profile, the CA and its key, and the client certificates. On another computer, run:`);
  io.err(`  etcd-wizard profile import ${quote(basename(target))}`);
}

/** @throws WizardError `bad-input` if it cannot be opened or is damaged, or a profile or a CA of its name is here; `bad-profile` */
export async function openPacked(
  io: PackIo,
  store: ProfileStore,
  { bytes, path, passphraseFile }: { bytes: Buffer; path: string; passphraseFile: string | undefined },
): Promise<OpenedCluster> {
  const packed = await openCluster(bytes, await askPassphrase(io, passphraseFile, false));
  if (packed === undefined)
    throw new WizardError('bad-input', t`${path} could not be opened.`, {
      why: t`The passphrase is wrong, or the file is damaged.`,
    });
  const { profile } = readProfile(packed.profile, path);
  const { name } = profile;
  if (packed.name !== name)
    throw new WizardError(
      'bad-input',
      t`${path} contains the profile for ${name} but the CA for ${cleanLine(packed.name)}.`,
      {
        why: t`etcd-wizard never writes such a file, so it has been modified. Nothing was saved.`,
      },
    );
  if (await store.has(name))
    throw new WizardError('bad-input', t`A saved profile named ${name} already exists.`, {
      why: t`Overwriting a profile would permanently lose what it records about its cluster. Nothing was changed.`,
    });
  const { folder } = new ClusterState(io.paths.state, name);
  if ((await readIfExists(join(folder, 'ca.pem'))) !== undefined)
    throw new WizardError('bad-input', t`A cluster named ${name} already exists on this computer.`, {
      why: t`Its CA is in ${folder}. Nothing was changed.`,
    });
  return { name, profile, text: packed.profile, files: selectFiles(packed.files, name, path) };
}

/** @returns the profile's path */
export async function savePacked(
  io: Pick<PackIo, 'paths'>,
  store: ProfileStore,
  { name, profile, text, files }: OpenedCluster,
  source: string,
): Promise<string> {
  const state = new ClusterState(io.paths.state, name);
  for (const [path, content] of Object.entries(files)) await writeAtomic(join(state.folder, path), content, 0o600);
  await recordPack(state, profile, { isImported: true });
  // The profile last: without it an interrupted import has left nothing that counts.
  return store.saveText(text, source);
}
