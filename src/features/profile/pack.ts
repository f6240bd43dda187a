/**
 * Writes and reads packs. A pack is an encrypted file with a profile and its state (CA, client certificates), for use
 * on another computer. `profile export --with-state` writes one, and `profile import` reads it. A recovery kit has the
 * same content, and a snapshot.
 */

import { basename, dirname, join, resolve } from 'node:path';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { checkNewPassphrase } from '../../base/secrets/new-passphrase.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createPrompter, type Prompter } from '../../frontends/plain/prompter.ts';
import { isUnknownHere } from '../../plan/other-computer.ts';
import { hasOwnAuthority } from '../../profile/authority.ts';
import { withOwnSsh } from '../../profile/differences.ts';
import { needsSecret } from '../../profile/notify-services.ts';
import { readProfile } from '../../profile/read.ts';
import { rewriteProfile } from '../../profile/rewrite.ts';
import type { Profile } from '../../profile/schema.ts';
import type { LoadedProfile, ProfileStore } from '../../profile/store.ts';
import { ClusterState } from '../../state/cluster.ts';
import { readIfExists, writeAtomic } from '../../state/files.ts';
import { findKitSnapshot, rememberKitFolder } from '../../state/kits.ts';
import { recordPack } from '../../state/last-pack.ts';
import { openCluster, type PackedCluster, sealCluster } from '../../state/pack.ts';
import { type StateFiles, selectFiles } from '../../state/packed-files.ts';
import { readStateFiles } from '../../state/read-state-files.ts';
import { readSecretFile } from '../../state/secret-file.ts';
import { forgetLastMerge } from '../../state/shared/last-merge.ts';
import { checkPackedSecrets } from '../handoff/connect/secrets.ts';
import { isNewerPack, replaceState } from './newer-pack.ts';
import { describeGaps } from './pack-gaps.ts';
import { addPublicFiles } from './public-files.ts';

type PackIo = Pick<
  CommandIo,
  'flags' | 'paths' | 'interactive' | 'stdin' | 'stderr' | 'signal' | 'environment' | 'secrets'
>;

/** Shown if a passphrase is given for a file that is not packed. */
export const PASSPHRASE_UNUSED = t`The passphrase was not used: only --with-state writes an encrypted file.`;

/** A packed cluster after all checks. */
export interface OpenedCluster {
  name: string;
  profile: Profile;
  /** The profile's text. */
  text: string;
  /** The state files to import, in the order in which they are written. */
  files: StateFiles;
  /** This computer's profile of the same cluster. The import replaces it, unless it is linked. */
  saved?: LoadedProfile;
  /** This computer has an older state of the same cluster. */
  isUpdate?: true;
}

/**
 * Reads the pack's passphrase from `file` or the environment, or asks for it. A new one (`isNew`) must be strong, and is typed twice.
 * @throws WizardError `no-terminal` without a terminal; `bad-input` if the two entries differ
 */
export async function askPassphrase(io: PackIo, file: string | undefined, isNew: boolean): Promise<string> {
  const given = file === undefined ? io.secrets.kitPassphrase : await readSecretFile(file);
  if (given !== undefined) return isNew ? checkNewPassphrase(given) : given;
  if (!io.interactive || io.flags.json)
    throw new WizardError('no-terminal', t`A passphrase is required.`, {
      why: t`The file contains the CA key.`,
      next: [t`Pass it with --passphrase-file FILE.`],
    });
  const prompter = createPrompter(io);
  try {
    return await promptPassphrase(prompter, isNew);
  } finally {
    prompter.close();
  }
}

/** @throws WizardError `bad-input` if it is empty, or a new one is weak or mistyped */
export async function promptPassphrase(prompter: Prompter, isNew: boolean): Promise<string> {
  const passphrase = await prompter.secret(isNew ? t`New passphrase for the file:` : t`Passphrase for the file:`);
  if (passphrase === '') throw new WizardError('bad-input', t`The passphrase is empty. Nothing was written.`);
  if (!isNew) return passphrase;
  checkNewPassphrase(passphrase);
  if ((await prompter.secret(t`Confirm passphrase:`)) !== passphrase)
    throw new WizardError('bad-input', t`The passphrases do not match. Nothing was written.`);
  return passphrase;
}

/**
 * @param writeKit writes the content into a recovery kit instead of a pack
 * @returns a function that writes the pack to an absolute path, and returns warnings and instructions for the user
 * @throws WizardError `bad-input` if there is no state to pack
 */
export async function preparePack(
  io: CommandIo,
  { profile, text, stored: isSavedProfile, path }: LoadedProfile,
  writeKit?: (content: PackedCluster) => Promise<void>,
) {
  const { name, notify } = profile;
  const state = new ClusterState(io.paths.state, name);
  const files = await readStateFiles(state.folder, name);
  const pack = await addPublicFiles(
    { profile, files },
    { folder: state.folder, home: io.environment.HOME || undefined },
  );
  // Earlier versions stored the alert service's secret only on the hosts, so this computer may lack it.
  const lacksSecret = notify && needsSecret(notify) !== 'no' && (await state.notifySecret.read(profile)) === undefined;
  return async (target: string, passphrase: string): Promise<string[]> => {
    const content = { name, profile: text, files: pack.files };
    if (writeKit) await writeKit(content);
    else await writeAtomic(target, await sealCluster(content, passphrase), 0o600);
    const kitFolder = await rememberIfKit(io, target);
    await recordPack(state, profile, { kitFolder });
    const warnings = [
      ...describeGaps(profile, pack),
      ...(await checkPackedSecrets(io, profile, isSavedProfile ? name : path)),
      ...(lacksSecret
        ? [
            t`The export does not include the alert service’s secret. To add it, run "etcd-wizard notify ${name}" and export again.`,
          ]
        : []),
    ];
    const isPartOfKit = kitFolder !== undefined;
    if (isPartOfKit) return warnings;
    return [
      ...warnings,
      hasOwnAuthority(profile)
        ? t`It contains the profile, the CA and its key, and the client certificates.`
        : t`It contains the profile and the client certificates. Issuing new ones also requires access to your CA.`,
      t`The other computer needs etcd-wizard, this file, the passphrase and its own SSH login to the hosts. There, choose Import on the home screen, or run:`,
      `  etcd-wizard profile import ${quote(basename(target))}`,
    ];
  };
}

/** If the pack is part of a recovery kit, remembers the kit's folder for later searches, and returns it. */
async function rememberIfKit(io: Pick<PackIo, 'paths' | 'environment'>, pack: string): Promise<string | undefined> {
  if ((await findKitSnapshot(pack)) === undefined) return undefined;
  const folder = dirname(resolve(pack));
  await rememberKitFolder(io, folder);
  return folder;
}

/** Writes the pack, and prints its path and the notes about it. @param target an absolute path */
export async function writePacked(
  io: CommandIo,
  loaded: LoadedProfile,
  target: string,
  passphrase: string,
): Promise<void> {
  const notes = await (await preparePack(io, loaded))(target, passphrase);
  io.out(io.flags.json ? formatJsonLine({ path: target }) : target);
  for (const note of notes) io.err(note);
}

/**
 * Decrypts and checks a pack. Saves nothing.
 * @throws WizardError `bad-input` if it cannot be opened, is damaged, or would overwrite a profile or CA of the same
 *   name on this computer; `bad-profile`
 */
export async function openPacked(
  io: Pick<PackIo, 'paths'>,
  store: ProfileStore,
  { bytes, path, passphrase }: { bytes: Buffer; path: string; passphrase: string },
): Promise<OpenedCluster> {
  const packed = await openCluster(bytes, passphrase);
  if (packed === undefined)
    throw new WizardError('bad-input', t`${path} could not be opened.`, {
      why: t`The passphrase is wrong, or the file is damaged.`,
      next: [
        t`Try again. If the passphrase is lost, get the profile from a host that still has its data:`,
        'etcd-wizard profile recover USER@HOST',
      ],
    });
  return checkPacked(io, store, packed, path);
}

/**
 * Checks the decrypted content of a pack or a kit. Saves nothing.
 * @param packed a kit has no `name` besides the profile's
 * @throws WizardError as {@link openPacked}
 */
export async function checkPacked(
  io: Pick<PackIo, 'paths'>,
  store: ProfileStore,
  packed: Omit<PackedCluster, 'name'> & { name?: string },
  path: string,
): Promise<OpenedCluster> {
  const { profile, file } = readProfile(packed.profile, path);
  const { name } = profile;
  if (packed.name !== undefined && packed.name !== name)
    throw new WizardError(
      'bad-input',
      t`${path} contains the profile for ${name} but the CA for ${cleanLine(packed.name)}.`,
      {
        why: t`etcd-wizard never writes such a file, so it has been modified. Nothing was saved.`,
      },
    );
  const state = new ClusterState(io.paths.state, name);
  const saved = (await store.has(name)) ? await store.load(name) : undefined;
  const files = selectFiles(packed.files, name, path);
  // A linked file is the user's own, so a pack brings only the state.
  const linked = saved?.isLinked && { profile: saved.profile, text: saved.text };
  if (saved && (await isNewerPack(state, files))) {
    // This computer keeps its own SSH settings.
    const text = rewriteProfile(packed.profile, withOwnSsh(file, saved.file));
    return { name, profile: readProfile(text, path).profile, text, files, saved, isUpdate: true, ...linked };
  }
  // A saved profile may be replaced only if it is of the same cluster, and this computer has no state for that cluster,
  // as after an import of the profile alone.
  if (saved && !(isSameCluster(saved.profile, profile) && isUnknownHere(await state.read())))
    throw new WizardError('bad-input', t`A saved profile named ${name} already exists.`, {
      why: t`Overwriting a profile would permanently lose what it records about its cluster. Nothing was changed.`,
      next: [
        t`This pack is older than that profile, or belongs to another cluster. To update this computer, export a new pack after a replay.`,
      ],
    });
  const { folder } = state;
  if ((await readIfExists(join(folder, 'ca.pem'))) !== undefined)
    throw new WizardError('bad-input', t`A cluster named ${name} already exists on this computer.`, {
      why: t`Its CA is in ${folder}. Nothing was changed.`,
    });
  return { name, profile, text: packed.profile, files, saved, ...linked };
}

const listAddresses = ({ hosts }: Profile): string => `${hosts.map(({ address }) => address).sort()}`;

export const isSameCluster = (one: Profile, other: Profile): boolean =>
  (one.etcd.token !== undefined && one.etcd.token === other.etcd.token) || listAddresses(one) === listAddresses(other);

/**
 * Saves an opened pack's state and profile. A different saved profile is kept under a name with a timestamp.
 * @param source the pack's path
 * @returns the profile's path
 */
export async function savePacked(
  io: Pick<PackIo, 'paths' | 'environment'>,
  store: ProfileStore,
  { name, profile, text, files, saved, isUpdate }: OpenedCluster,
  source: string,
): Promise<string> {
  const state = new ClusterState(io.paths.state, name);
  if (saved && saved.text !== text) await writeAtomic(store.getBackupPath(name), saved.text, 0o600);
  await forgetLastMerge(state);
  if (isUpdate) await replaceState(state, name, files);
  // `saveText` below refuses a name that is taken.
  if (saved && !saved.isLinked) await store.delete(name);
  if (!isUpdate)
    for (const [path, content] of Object.entries(files)) await writeAtomic(join(state.folder, path), content, 0o600);
  await recordPack(state, profile, { isImported: true, kitFolder: await rememberIfKit(io, source) });
  // The profile is saved last, so that an interrupted import does not show up as a saved cluster.
  return saved?.isLinked ? saved.path : store.saveText(text, source);
}
