/**
 * Wraps each step that changes a host, so that it is safe to run at any time. The step first checks that the files are
 * still as the plan expects. It then saves them, and leaves a numbered undo script on the host. That script is also how
 * the next step knows that this one has run.
 */

import { posix } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import { uniqBy } from 'es-toolkit/array/uniqBy';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { BACKUP_HOME, type BackupDisk } from '../../../etcd/data-disk.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { findMemberDisk, requireBackupDisk } from './backup-disk.ts';
import type { Cluster, MemberChange } from './change.ts';
import { areOnOneHost } from './shared-files.ts';
import { asAccount, asRoot, toWord } from './shell.ts';
import { type HostUndo, OUTDATED, type Task } from './task.ts';

export const locateBackups = ({ stamp }: Pick<Cluster, 'stamp'>): string => `${BACKUP_HOME}/etcd-fix-${stamp}`;

/**
 * A command that fails with the status `OUTDATED` unless all conditions hold.
 * @param conditions shell commands
 */
export function requireState(conditions: readonly string[]): string {
  const message = t`This step was already run, is out of order, or is outdated. It changed nothing. Run the doctor again.`;
  return `{ ${conditions.join(' &&\n    ')} ||\n    { echo ${toWord(message)}; (exit ${OUTDATED}); }; }`;
}

/**
 * A command that runs an undo script if it exists. It is missing if its step was never reached, or was already undone.
 * @param argument `keep` leaves the files that the step created, which a running member may still use
 */
export const runUndoScript = (member: MemberEvidence, path: string, argument = ''): string =>
  `(${asRoot(member, `test ! -e ${toWord(path)}`)} || ${asRoot(member, `sh ${toWord(path)} ${argument}`.trim())})`;

/** What a step is about to change. */
interface Targets {
  replacedPaths?: readonly string[];
  createdPaths?: readonly string[];
  /** Files that another program, such as kubeadm, rewrites if they exist. */
  rewrittenPaths?: readonly string[];
  /** Files and folders of which only the owner or mode changes. */
  pathsWithNewAccess?: readonly string[];
  /** The accounts that read and write the replaced files, by path. Default: root. */
  writers?: ReadonlyMap<string, string> | undefined;
}

interface GuardedStep {
  /** Checks the state, and saves what the step changes. */
  checkAndSave: string[];
  /** Follows the step's last change to a file, and records the result. */
  recordResult: string[];
  /** Takes back this step and the earlier ones since the last restart. */
  rollback: Task;
  undo: HostUndo;
}

/** The members on one host share its folder of backups, and each step there follows the one before. */
interface HostSequence {
  changes: readonly MemberChange[];
  /** How many steps have been planned on the host so far. */
  steps: number;
}

export function createHostRecords(changes: readonly MemberChange[], cluster: Cluster): Map<MemberChange, HostRecord> {
  const records = new Map<MemberChange, HostRecord>();
  for (const change of changes) {
    if (records.has(change)) continue;
    const sequence = { changes: changes.filter(({ member }) => areOnOneHost(member, change.member)), steps: 0 };
    for (const each of sequence.changes) records.set(each, new HostRecord(each, cluster, sequence));
  }
  return records;
}

/** Tracks the steps that change one member's host. */
export class HostRecord {
  readonly #sequence: HostSequence;
  readonly #change: MemberChange;
  readonly #folder: string;
  readonly #disk: BackupDisk | undefined;
  readonly #inspectedAt: number;
  /** The number of this member's latest step on its host. */
  #latestStep = 0;
  /** The earliest step that a failure takes back: the first since the member's last restart. */
  #firstUndoStep = 1;
  /** The files created since `#firstUndoStep`. */
  #created: string[] = [];

  constructor(change: MemberChange, cluster: Cluster, sequence: HostSequence = { changes: [change], steps: 0 }) {
    this.#sequence = sequence;
    this.#change = change;
    this.#folder = locateBackups(cluster);
    const { failing } = cluster.evidence;
    this.#disk = failing?.host.name === change.member.name ? failing.backupDisk : findMemberDisk(change.member);
    this.#inspectedAt = cluster.evidence.at;
  }

  /** Starts the next step, and returns the commands to run around it. Call it in the order of the steps. */
  guard(targets: Targets): GuardedStep {
    this.#sequence.steps += 1;
    // Steps are undone in reverse order. If another member's step on this host came in between, a failure cannot undo the steps before that one.
    const followsOtherMember = this.#sequence.steps > this.#latestStep + 1;
    if (followsOtherMember) {
      this.#firstUndoStep = this.#sequence.steps;
      this.#created = [];
    }
    this.#latestStep = this.#sequence.steps;
    this.#created = [...this.#created, ...(targets.createdPaths ?? [])];
    const host = this.#change.member.name;
    const scripts: string[] = [];
    for (let step = this.#latestStep; step >= this.#firstUndoStep; step--) scripts.push(this.#locateScript(step));
    return {
      checkAndSave: [...this.#checkState(), ...this.#save(targets)],
      recordResult: [...this.#recordResult(targets), this.#asRoot(`touch ${this.#locateScript(this.#latestStep)}`)],
      rollback: { host, commands: scripts.map((path) => runUndoScript(this.#change.member, path)) },
      // A later entry with the same `id` replaces this one, because it includes these scripts.
      undo: { id: `${this.#firstUndoStep} ${host}`, host, scripts, created: this.#created },
    };
  }

  /** Call it after a restart. The member has then served with the changes so far, so a later failure keeps them. */
  markRestarted(): void {
    this.#firstUndoStep = this.#latestStep + 1;
    this.#created = [];
  }

  #asRoot(command: string): string {
    return asRoot(this.#change.member, command);
  }

  #locateScript(step: number): string {
    return `${this.#folder}/undo-${step}.sh`;
  }

  /** Commands that check that etcd's files and settings are as the inspection, or the previous step, has left them. The files are passed as "$@". */
  #checkState(): string[] {
    const files = uniqBy(this.#sequence.changes.flatMap(listWatchedFiles), ({ path }) => path);
    const hasNotRunYet = this.#asRoot(`test ! -e ${this.#locateScript(this.#latestStep)}`);
    const conditions = [...requireBackupDisk(this.#change.member, this.#disk), hasNotRunYet];
    const { manager, clock } = this.#change.member;
    // The modification time of the drop-in folder changes with each new drop-in.
    const dropIns = manager?.kind === 'systemd' ? [toWord(`/etc/systemd/system/${manager.name}.service.d`)] : [];
    if (this.#latestStep === 1) {
      // The first step on a host requires the modification times that the inspection saw.
      const times = files.flatMap(({ modifiedAt }) => (modifiedAt === undefined ? [] : modifiedAt / 1000));
      conditions.push(`test "$(${this.#asRoot('stat -Lc %Y "$@"')} 2>/dev/null | xargs)" = "${times.join(' ')}"`);
      // The time of the inspection on the host's clock, in seconds, at the latest.
      const inspectedAt = (this.#inspectedAt + (clock?.skewMs ?? 0) + (clock?.errorMs ?? 0)) / 1000;
      conditions.push(
        ...dropIns.map((path) => `test -z "$(find ${path} -maxdepth 0 -newermt @${inspectedAt} 2>/dev/null)"`),
      );
    } else {
      // A later step requires that nothing is newer than the previous step's undo script, which `recordResult` has touched.
      const previous = this.#locateScript(this.#latestStep - 1);
      const findNewer = this.#asRoot(`find -L ${['"$@"', ...dropIns].join(' ')} -maxdepth 0 -newer ${previous}`);
      conditions.push(this.#asRoot(`test -e ${previous}`), `test -z "$(${findNewer} 2>/dev/null)"`);
    }
    return [`set -- ${files.map(({ path }) => toWord(path)).join(' ')}`, requireState(conditions)];
  }

  /**
   * Commands that back up the targets, and write the undo script. In that script, $0 is its own path.
   * `#recordResult` writes $0.sum and $0.modes. The script keeps the repair's version of each replaced file as
   * COPY.undone, so that the repair can be redone, and finally renames itself to $0.done.
   */
  #save({
    replacedPaths = [],
    createdPaths = [],
    rewrittenPaths = [],
    pathsWithNewAccess = [],
    writers,
  }: Targets): string[] {
    const script = this.#locateScript(this.#latestStep);
    const locateCopy = (path: string): string =>
      `${this.#folder}/${this.#latestStep}.${[...replacedPaths, ...createdPaths].indexOf(path) + 1}-${posix.basename(path)}`;
    const archive = `${this.#folder}/${this.#latestStep}.tar`;
    const undoLines = [
      'set -e',
      // The undo refuses to overwrite a change that was made after the repair.
      'test ! -s $0.sum || sha256sum -c $0.sum >/dev/null',
      // The undo stops if a backup is missing, because it would empty that file.
      ...replacedPaths.map((path) => `ls ${quote(locateCopy(path))} >/dev/null`),
      'rm -f $0.sum $0.modes',
      // Writing into the file keeps its owner, a link to it, and a container's mount of it.
      ...replacedPaths.map((path) => {
        const [copy, file] = [quote(locateCopy(path)), quote(path)];
        // A file that another account writes is read and written with that account's rights, not with root's.
        const account = writers?.get(path) ?? 'root';
        const [read, write] = [asAccount(account, `cat ${file}`), asAccount(account, `cat >${file}`)];
        if (account !== 'root') return `cmp -s ${copy} ${file} || { ${read} >${copy}.undone; ${write} <${copy}; }`;
        return `cmp -s ${copy} ${file} || { cp -pL ${file} ${copy}.undone; cat ${copy} >${file}; }`;
      }),
      ...(rewrittenPaths.length > 0 ? [`tar -xpf ${archive} -C /`] : []),
      // With the argument "keep", the script leaves created files in place. Otherwise it moves them to the backup folder.
      ...createdPaths.map(
        (path) => `test x$1 = xkeep || test ! -e ${quote(path)} || mv ${quote(path)} ${quote(locateCopy(path))}`,
      ),
    ];
    const append = `| ${this.#asRoot(`tee -a ${script}`)} >/dev/null`;
    // Appends a line to the script that restores the path's present owner and mode.
    const saveAccess = (path: string): string => {
      // The path is part of stat's format, in which a percent sign has to be doubled.
      const word = quote(path).replaceAll('%', '%%');
      const format = toWord(`chown %u:%g ${word}; chmod %a ${word}`);
      return `${this.#asRoot(`stat -Lc ${format} ${toWord(path)}`)} ${append}`;
    };
    // The files of `rewrittenPaths` that exist, without the leading slash, for tar.
    const existing = `$(${this.#asRoot(`ls -d ${rewrittenPaths.map(toWord).join(' ')}`)} 2>/dev/null | cut -c 2-)`;
    return [
      this.#asRoot(`mkdir -p -m 700 ${this.#folder}`),
      ...replacedPaths.flatMap((path) => this.#copy(path, locateCopy(path), writers?.get(path))),
      ...(rewrittenPaths.length > 0 ? [this.#asRoot(`tar -chf ${archive} -C / ${existing}`)] : []),
      `printf "%s\\n" ${undoLines.map(toWord).join(' ')} ${append}`,
      ...pathsWithNewAccess.map(saveAccess),
      `echo ${toWord('mv $0 $0.done')} ${append}`,
    ];
  }

  /**
   * Backs up a file with the rights of `account`. The undo hands the copy to that account, so it must hold nothing that
   * only root can read.
   */
  #copy(path: string, copy: string, account = 'root'): string[] {
    const [from, to] = [toWord(path), toWord(copy)];
    if (account === 'root') return [this.#asRoot(`cp -aH ${from} ${to}`)];
    return [
      `${this.#asRoot(asAccount(account, `cat ${quote(path)}`))} | ${this.#asRoot(`tee ${to}`)} >/dev/null`,
      this.#asRoot(`cmp -s ${from} ${to}`),
    ];
  }

  /**
   * Records the checksums and modes after the step, so that an undo notices later changes. The undo script checks the
   * checksums itself, and undo-state.sh reads the modes. sha256sum skips folders and missing files.
   */
  #recordResult({
    replacedPaths = [],
    createdPaths = [],
    rewrittenPaths = [],
    pathsWithNewAccess = [],
  }: Targets): string[] {
    const record = (command: string, paths: readonly string[], ending: string): string[] => {
      const save = this.#asRoot(`tee ${this.#locateScript(this.#latestStep)}.${ending}`);
      const words = paths.map(toWord).join(' ');
      return paths.length === 0 ? [] : [`${this.#asRoot(`${command} ${words}`)} 2>/dev/null | ${save} >/dev/null`];
    };
    // The member's other TLS files are recorded too: if one changes later, the restored files may no longer match it. CRLs are left out, since they need
    // not match.
    const related = [this.#change.member.files, this.#change.filesAfterRepair]
      .flatMap((files) => Object.entries(files))
      .flatMap(([role, { path, inside }]) => (role.endsWith('-crl') || inside?.mounted === false ? [] : path));
    return [
      ...record(
        'sha256sum',
        uniq([...replacedPaths, ...createdPaths, ...rewrittenPaths, ...pathsWithNewAccess, ...related]),
        'sum',
      ),
      ...record('stat -Lc "%u:%g:%a %n"', pathsWithNewAccess, 'modes'),
    ];
  }
}

/**
 * The files whose modification times a step checks. A new key is left out, because an earlier step creates it. So are
 * files that exist only inside a container (`mounted: false`), and existing files whose time is unknown.
 */
function listWatchedFiles({ member, installations }: MemberChange): { path: string; modifiedAt?: number }[] {
  const newKeys = installations.flatMap(({ issuance }) => (issuance?.isNewKey ? issuance.keyPath : []));
  const files = [...Object.values(member.files), ...installations.map(({ target }) => target)].filter(
    ({ path, inside, exists, modifiedAt }) =>
      inside?.mounted !== false && !newKeys.includes(path) && (!exists || modifiedAt !== undefined),
  );
  const settingPlaces = Object.values(member.resources?.places ?? {});
  const settingFiles = settingPlaces.filter(({ modifiedAt }) => modifiedAt !== undefined);
  return uniqBy([...files, ...settingFiles, ...(member.nextStart?.files ?? [])], ({ path }) => path);
}
