/**
 * The wanted modes of what the wizard creates on a host beside the member's files and `layout.folders`. Only paths that
 * exist are corrected, and their owners stay. Pure.
 */
import { posix } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import type { FileFact } from '../base/facts.ts';
import { formatMode } from '../base/file-mode.ts';
import { t } from '../base/language.ts';
import { COPIES, NOTIFY, RENEWAL, SNAPSHOTS, WIZARD_FOLDER } from '../etcd/host-timers.ts';
import { CURRENT, getChecksumFile, getLinkTarget, PROGRAM_FOLDER, PROGRAMS } from '../etcd/release.ts';
import { DATA_HOME, type FolderSpec, type Layout, listDataFolders, PACKAGE_HOME } from '../runtimes/layout.ts';
import { RECORD_FILE } from './applied/record.ts';
import { getPendingFolder } from './requests.ts';
import type { FileChange } from './types.ts';
import type { HostView } from './view.ts';

/** @returns the wanted permission bits */
type ModeRule = (present: FileFact) => number;
type Rules = [path: string, rule: ModeRule][];

const PERMISSIONS = 0o777;
const STICKY = 0o1000;

const exactly =
  (wanted: number): ModeRule =>
  () =>
    wanted;
/** For what only root uses: a stricter mode stays. */
const atMost =
  (limit: number): ModeRule =>
  ({ mode }) =>
    mode & limit;

/**
 * For a parent folder, which may also hold the files of others. It is opened only if the user etcd certainly cannot
 * pass: the group's bits may stand for an ACL. Other accounts must not be able to rename what is in it.
 */
const passable: ModeRule = ({ mode, owner, group }) => {
  const safeMode = (mode & STICKY ? mode : mode & ~0o002) & PERMISSIONS;
  if (owner !== 'root') return safeMode;
  // The bits of others do not apply to a member of the folder's group.
  if (group === 'etcd') return safeMode | 0o010;
  return mode & 0o011 ? safeMode : safeMode | 0o001;
};

/** The parents that the wizard creates below its own places. Any other parent is the user's, and left to the doctor. */
function listOwnParents(layout: Layout): string[] {
  const homes = [DATA_HOME, PACKAGE_HOME, posix.dirname(layout.confFile)];
  const listParents = (path: string): string[] => {
    const parent = posix.dirname(path);
    return homes.some((home) => path.startsWith(`${home}/`)) ? [...listParents(parent), parent] : [];
  };
  // etcd must be able to write to the parent of a separate WAL directory, which `planWalParent` arranges.
  const excluded = [...layout.folders.map(({ path }) => path), layout.walDir && posix.dirname(layout.walDir)];
  const parents = [...listDataFolders(layout), layout.certificateRoot].flatMap(listParents);
  return uniq(parents).filter((path) => !excluded.includes(path));
}

/** The folders on the way to the member's files and program, parents first. */
function listPassedRules(layout: Layout): Rules {
  const { kind, versionedFolder, keyFile } = layout;
  if (kind === 'embedded') return [];
  // With keys that belong to root, etcd runs as root or with a capability that passes every folder.
  const parents = keyFile.owner === 'root' ? [] : listOwnParents(layout);
  const versions: Rules = versionedFolder
    ? ['.versions', '.current'].map((name) => [`${versionedFolder.path}/${name}`, exactly(versionedFolder.mode)])
    : [];
  return [
    ...parents.map((path): Rules[number] => [path, passable]),
    ...versions,
    ...[WIZARD_FOLDER, PROGRAM_FOLDER, CURRENT].map((path): Rules[number] => [path, exactly(0o755)]),
  ];
}

/** The folders of the host's timers, and those that only root uses. */
function listOtherRules(layout: Layout): Rules {
  if (layout.backupRoot === undefined) return [];
  return [
    ...[RENEWAL, SNAPSHOTS, NOTIFY, COPIES].map(({ folder, folderMode }): Rules[number] => [
      folder,
      exactly(folderMode),
    ]),
    [getPendingFolder(layout), atMost(0o700)],
    [posix.dirname(layout.backupRoot), atMost(0o755)],
    [layout.backupRoot, atMost(0o700)],
    [posix.dirname(RECORD_FILE), atMost(0o755)],
  ];
}

/** The wizard's own files, whose contents the plan does not compare as text. */
function listFileRules({ kind }: Layout): Rules {
  if (kind === 'embedded') return [];
  return [
    [RECORD_FILE, atMost(0o644)],
    [getChecksumFile(CURRENT), atMost(0o644)],
    ...PROGRAMS.map((program): Rules[number] => [getLinkTarget(program), exactly(0o755)]),
  ];
}

export const listPassedFolders = (layout: Layout): string[] => listPassedRules(layout).map(([path]) => path);

/** The other paths whose modes a plan needs. */
export const listModeSamples = (layout: Layout): string[] =>
  [...listOtherRules(layout), ...listFileRules(layout)].map(([path]) => path);

function findWrongModes({ facts }: HostView, kind: FileFact['kind'], rules: Rules) {
  return rules.flatMap(([path, rule]) => {
    const fact = facts.files[path];
    if (fact?.kind !== kind || fact.unreadable) return [];
    // Below a folder with the setgid bit, new folders inherit it.
    const mode = (fact.mode & ~PERMISSIONS) | rule(fact);
    if (mode === fact.mode) return [];
    return { path, mode, reason: t`has mode ${formatMode(fact.mode)} instead of ${formatMode(mode)}` };
  });
}

export function planFolderModes(view: HostView): { folder: FolderSpec; reason: string }[] {
  const rules = [...listPassedRules(view.layout), ...listOtherRules(view.layout)];
  return findWrongModes(view, 'folder', rules).map(({ reason, ...folder }) => ({
    folder,
    reason: `${folder.path} ${reason}`,
  }));
}

/** A change of mode writes no content. */
export const planFileModes = (view: HostView): FileChange[] =>
  findWrongModes(view, 'file', listFileRules(view.layout)).map((file) => ({
    ...file,
    content: { kind: 'text', text: '' },
    change: 'mode',
  }));
