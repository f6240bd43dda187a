/** Lists and downloads the snapshots that hosts keep. Only root can read them; etcd need not be running. */

import { posix } from 'node:path';
import { asWizardError, WizardError } from '../../../base/errors.ts';
import { fillScript } from '../../../base/fill-script.ts';
import { t } from '../../../base/language.ts';
import { SNAPSHOTS } from '../../../etcd/host-timers.ts';
import { parseSnapshotName } from '../../../etcd/snapshot-file.ts';
import type { ExecOptions, Transport } from '../../../hosts/transport.ts';
import type { JobFailure } from '../../../plan/timer-result.ts';
import type { Profile } from '../../../profile/schema.ts';
import { DEFAULT_SCHEDULE, getSnapshotFolder } from '../../../profile/snapshots-schema.ts';
import { readTimerResult } from '../../../runner/check-timers.ts';
import { download } from '../file/download.ts';
import type { Spool, Target } from '../file/spool.ts';
import { findSnapshotFailure, type HostSnapshot, readHostSnapshot } from '../schedule/failure.ts';
import template from './host-backups.sh';

/** The script's exit code if the snapshot does not exist. */
export const MISSING = 44;
export const HOST_BACKUPS = fillScript(template, { MISSING, DEFAULT: DEFAULT_SCHEDULE.directory });

export interface HostBackups {
  host: string;
  files: { name: string; bytes: number }[];
  /** The newest snapshot, as the host's timer reports it. */
  newest?: HostSnapshot | undefined;
  /** Why the host has no recent snapshot, or why it could not be asked. */
  problem?: string | undefined;
  /** The kind of `problem`, if the host was asked. */
  code?: JobFailure['code'] | undefined;
  /** Nothing could be read on the host, not even its timer's result. */
  isUnread?: true;
  /** Why `files` may be incomplete. */
  error?: WizardError;
}

/** Turning backups off keeps the snapshots, so the default directory is searched then. */
const getSettings = (profile: Profile) => profile.snapshots || DEFAULT_SCHEDULE;

export const getBackupFolder = (profile: Profile): string => getSnapshotFolder(profile.name, getSettings(profile));

/** Takes the snapshot of a rescue or an upgrade if the backup folder cannot. */
export const getSpareFolder = ({ etcd }: Profile): string => `${etcd.dataDir}.snapshots`;

/**
 * Runs host-backups.sh.
 * @param name of the snapshot to print; empty to list all
 * @returns undefined if the snapshot does not exist
 */
async function runScript(transport: Transport, profile: Profile, name: string, options: ExecOptions) {
  const { code, stdout, stderr } = await transport.exec(HOST_BACKUPS, {
    ...options,
    args: [getBackupFolder(profile), getSpareFolder(profile), name],
    privileged: true,
    label: t`read the backups`,
  });
  if (code === 0) return stdout;
  if (code === MISSING) return undefined;
  throw new WizardError('remote', t`The backups on ${transport.host} cannot be read.`, {
    host: transport.host,
    why: stderr.toString().trim().split('\n').at(-1),
  });
}

/** Avoids asking for the sudo password of a host that has never taken a backup. */
async function mayHaveBackups(transport: Transport, profile: Profile, signal: AbortSignal): Promise<boolean> {
  if (profile.snapshots) return true;
  const { directory } = getSettings(profile);
  const args = [directory, posix.dirname(directory), getSpareFolder(profile)];
  // Where the wizard has created /var/backups, only root can look into it.
  const script = 'test -d "$1" || test -d "$3" || { test -d "$2" && test ! -x "$2"; }';
  return (await transport.exec(script, { args, signal, label: t`read the backups` })).code === 0;
}

/** @throws WizardError only `interrupted` */
export async function listOnHost(
  [host, transport]: [string, Transport | WizardError],
  profile: Profile,
  signal: AbortSignal,
): Promise<HostBackups> {
  let timerReport: Pick<HostBackups, 'newest' | 'problem' | 'code'> | undefined;
  try {
    if (transport instanceof WizardError) throw transport;
    if (!(await mayHaveBackups(transport, profile, signal))) return { host, files: [] };
    const result = await readTimerResult(transport, SNAPSHOTS);
    const failure = profile.snapshots ? findSnapshotFailure(result, profile.snapshots, Date.now()) : undefined;
    timerReport = { newest: readHostSnapshot(result), problem: failure?.why, code: failure?.code };
    const output = (await runScript(transport, profile, '', { signal })) ?? '';
    // Each line is `SIZE ./NAME`.
    const lines = [...output.toString().matchAll(/^(\d{1,15}) \.\/(\S+)$/gm)];
    const files = lines.map(([, bytes, name = '']) => ({ name, bytes: Number(bytes) }));
    return { host, ...timerReport, files: files.filter(({ name }) => name.startsWith(`${profile.name}-`)) };
  } catch (thrown) {
    const error = asWizardError(thrown);
    if (error.code === 'interrupted') throw error;
    if (timerReport === undefined) return { host, files: [], problem: error.message, isUnread: true, error };
    // Only listing the folder, which needs root, has failed. The timer's result, which every user can read, still names
    // the newest snapshot.
    const { newest } = timerReport;
    return {
      host,
      ...timerReport,
      files: newest ? [{ name: posix.basename(newest.path), bytes: newest.bytes }] : [],
      error,
    };
  }
}

/** @returns undefined if the host does not have it @throws WizardError */
export async function downloadFromHost(
  transport: Transport,
  profile: Profile,
  name: string,
  target: Target,
  signal: AbortSignal,
): Promise<Spool | undefined> {
  if (!(await mayHaveBackups(transport, profile, signal))) return undefined;
  return download(target, async (options, getChecksum) => {
    if ((await runScript(transport, profile, name, { ...options, signal })) === undefined) return false;
    // A snapshot's name has the start of its SHA-256.
    if (getChecksum().startsWith(parseSnapshotName(name)?.checksum ?? '')) return true;
    throw new WizardError('proof', t`The backup on ${transport.host} is corrupt: its checksum does not match.`);
  });
}
