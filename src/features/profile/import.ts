/**
 * Reads a profile to import, for the command, the plain-text menu and the app. The file is plain YAML, or a pack or
 * recovery kit: an encrypted file that also has the cluster's state, such as its CA.
 */

import type { PendingImport } from '../../../components/services.ts';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { hasFailure, readRegularFile } from '../../base/regular-file.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { adviseOnImport, isSetUpElsewhere } from '../../plan/other-computer.ts';
import { hasOwnAuthority } from '../../profile/authority.ts';
import { refuseSecrets } from '../../profile/secret-fields.ts';
import { isPath, type LoadedProfile, ProfileStore } from '../../profile/store.ts';
import { ClusterState } from '../../state/cluster.ts';
import { findKitSnapshot, isKit, saveImportedKey } from '../../state/kits.ts';
import { explainOtherPack, isPacked } from '../../state/pack.ts';
import { readKit } from '../snapshots/kit/format.ts';
import { unlockOrRefuse } from '../snapshots/kit/open.ts';
import type { OpenedCluster } from './pack.ts';
import { checkPacked, isSameCluster, openPacked, savePacked } from './pack.ts';
import { describeState } from './packed-state.ts';
import { withPublicCopies } from './public-files.ts';
import { listReach } from './reach.ts';

type ImportIo = Pick<CommandIo, 'paths' | 'environment' | 'signal'>;

export interface ReadImport extends PendingImport {
  missingStateAdvice: string[];
}

export interface ImportOptions {
  /** Replaces the profile's name. */
  name?: string;
  /** Keeps a plain profile where it is. */
  link?: boolean;
}

/**
 * Saves nothing.
 * @returns for a pack (an encrypted export with the CA) or a kit, the function that opens it with a passphrase
 */
export async function readImport(
  io: ImportIo,
  file: string,
  { name, link }: ImportOptions = {},
): Promise<ReadImport | ((passphrase: string) => Promise<ReadImport>)> {
  const store = new ProfileStore(io.paths.config);
  if (await isKit(file)) return (passphrase) => importKit(io, store, { path: file, passphrase }, name);
  // `store.load` below explains the other read errors.
  const { bytes } = await readRegularFile(file, MAX_BYTES.pack).catch((cause: unknown) => {
    if (!hasFailure(cause, 'huge')) return { bytes: undefined };
    throw new WizardError('bad-input', t`Cannot read ${cleanLine(file)}.`, { why: cause.message, cause });
  });
  if (bytes && isPacked(bytes))
    return async (passphrase) => {
      const packed = await openPacked(io, store, { bytes, path: file, passphrase });
      return unpack(io, store, { packed, path: file }, name);
    };
  const why = bytes && explainOtherPack(bytes);
  if (why !== undefined) throw new WizardError('bad-input', t`${cleanLine(file)} cannot be unpacked.`, { why });
  const loaded = await (link ? store.loadForLink(file) : store.load(isPath(file) ? file : `./${file}`));
  refuseSecrets(loaded.file);
  const { profile } = loaded;
  const savedName = name ?? profile.name;
  // This throws if the name is not valid.
  store.path(savedName);
  const state = await new ClusterState(io.paths.state, savedName).read();
  const lacksCa = hasOwnAuthority(profile) && isSetUpElsewhere({ ...profile, name: savedName }, state);
  const pending = { name: savedName, missingStateAdvice: lacksCa ? adviseOnImport(profile.name) : [] };
  if (!link)
    return {
      ...pending,
      reachLines: listReach(loaded),
      save: () => store.saveText(loaded.text, loaded.path, savedName),
    };
  if (savedName !== profile.name)
    throw new WizardError('usage', t`A linked profile keeps the name that is in its file.`, {
      next: [t`Change the name in the file, and omit --name.`],
    });
  const reachLines = [
    ...listReach(loaded),
    t`The file stays where it is. The wizard reads and edits it there, and trusts later changes to it.`,
    ...(await describeReplaced(store, loaded)),
  ];
  return { ...pending, reachLines, isLink: true, save: () => store.link(loaded) };
}

/**
 * What a link does to the saved profile of the same name. One that cannot be loaded, such as a file that has moved, may
 * be replaced too.
 * @throws WizardError `bad-input` if the saved profile is of another cluster
 */
async function describeReplaced(store: ProfileStore, { profile, path, text }: LoadedProfile): Promise<string[]> {
  const { name } = profile;
  const former = store.resolve(name);
  if (!(await store.has(name)) || former.path === path) return [];
  const saved = await store.load(name).catch(() => undefined);
  // Guard: a usable profile is not replaced by that of another cluster, which would inherit its state and CA.
  if (saved && !isSameCluster(saved.profile, profile))
    throw new WizardError('bad-input', t`A saved profile named ${name} already exists.`, {
      why: t`It describes another cluster: neither its hosts nor its token match. Nothing was changed.`,
      next: [t`Change the name in the file, or view the existing profile:`, `etcd-wizard profile show ${name}`],
    });
  if (former.isLinked) return [t`It replaces the link to ${cleanLine(former.path)}.`];
  if (saved?.text === text) return [t`It replaces the saved profile, which is identical.`];
  return [t`It replaces the saved profile, which differs. A copy is kept next to ${former.path}.`];
}

async function importKit(
  io: ImportIo,
  store: ProfileStore,
  { path, passphrase }: { path: string; passphrase: string },
  name: string | undefined,
): Promise<ReadImport> {
  const key = await unlockOrRefuse(path, passphrase);
  const packed = await checkPacked(io, store, await readKit(path, key, { signal: io.signal }), path);
  const pending = await unpack(io, store, { packed, path }, name);
  return {
    ...pending,
    async save() {
      const profilePath = await pending.save();
      await saveImportedKey(io, packed.name, key);
      return profilePath;
    },
  };
}

async function unpack(
  io: ImportIo,
  store: ProfileStore,
  { packed, path: source }: { packed: OpenedCluster; path: string },
  name: string | undefined,
): Promise<ReadImport> {
  if (name !== undefined && name !== packed.name)
    throw new WizardError('usage', t`This cluster must keep the name ${packed.name}.`, {
      why: t`Its hosts know it by that name. Nothing was saved.`,
      next: [t`Omit --name.`],
    });
  const { files, replaced } = withPublicCopies(packed, io.environment.HOME || undefined);
  const cluster = { ...packed, files };
  const { lines, isOtherCaSigning } = describeState(cluster);
  return {
    name: packed.name,
    reachLines: [
      ...listReach({ profile: packed.profile, path: source }),
      ...lines,
      ...replaced.map((path) => t`${cleanLine(path)} is not on this computer. The profile will use the packed copy.`),
      ...(packed.isUpdate ? [describeUpdate(packed)] : []),
    ],
    // The question refers to `lines`, which say that the old CA signs until all members trust the new one.
    ...(isOtherCaSigning && { consentQuestion: t`Allow that CA to sign until then?` }),
    missingStateAdvice: [],
    kitSnapshot: await findKitSnapshot(source),
    save: () => savePacked(io, store, cluster, source),
  };
}

const describeUpdate = ({ saved }: OpenedCluster): string =>
  saved?.isLinked
    ? t`It replaces this computer’s older state. A copy is kept.`
    : t`It replaces this computer’s older profile and state. Copies of both are kept.`;
