/**
 * Inspects a member of a cluster that `etcd-wizard try` runs on this computer: its settings, files, data and log.
 * Everything is in the user's own folder, so neither SSH nor scripts are needed.
 */

import { readdir, stat, statfs } from 'node:fs/promises';
import { networkInterfaces, userInfo } from 'node:os';
import { join, resolve } from 'node:path';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { hasFailure, readRegularFile } from '../../base/regular-file.ts';
import { resolveSettings } from '../../etcd/effective-settings.ts';
import { parseVariables } from '../../etcd/launch-config.ts';
import { ARGUMENTS_FILE, LOG_FILE, PID_FILE } from '../../runtimes/embedded.ts';
import { type FileEvidence, type MemberEvidence, TRY_MANAGER } from '../evidence.ts';
import { FILE_FLAGS } from '../files/flags.ts';
import { LogCollector } from '../log/lines.ts';
import { readLocalFile } from './client.ts';
import type { HostEvidence, HostTarget } from './host.ts';

/** Bytes read from the end of a log. */
const LOG_BYTES = 4_000_000;

/**
 * @param folder the member's folder
 * @throws errors on reading the user's own files
 */
export async function gatherEmbedded(folder: string, target: HostTarget): Promise<HostEvidence> {
  const environmentFile = join(folder, 'etcd.conf');
  const [running, environmentText, args, log] = await Promise.all([
    findProcess(folder),
    readText(environmentFile),
    readText(join(folder, ARGUMENTS_FILE)),
    readText(join(folder, LOG_FILE)),
  ]);
  const words = args.split('\n').filter(Boolean);
  const configFiles = new Map<string, string>();
  for (const path of words.filter((word) => word.endsWith('.yaml')))
    configFiles.set(path, await readText(resolve(folder, path)));
  // The first form is that of JSON logs, the second that of older text logs.
  const version = /"etcd-version":"([\d.]+)"|etcd Version: ([\d.]+)/.exec(log)?.slice(1).find(Boolean);
  const { settings, unknown, configFile } = resolveSettings({
    args: words.map((value) => ({ value, from: 'command line' })),
    environment: parseVariables(environmentText, environmentFile),
    configFile: (path) => {
      const text = configFiles.get(path);
      return text === undefined ? undefined : { path, text };
    },
    version,
  });
  const settingOf = (flag: string) => settings.find((each) => each.flag === flag)?.value ?? '';
  const files: MemberEvidence['files'] = {};
  for (const [role, flag] of FILE_FLAGS)
    if (settingOf(flag) !== '') files[role] = await readFileEvidence(resolve(folder, settingOf(flag)));
  const collector = new LogCollector({ host: target.name, program: 'etcd', tracksLastOccurrence: true });
  collector.push(log);
  return {
    member: {
      name: target.name,
      host: t`this computer`,
      clientUrl: target.clientUrl,
      peerUrl: target.peerUrl,
      clock: { skewMs: 0, errorMs: 0 },
      addresses: Object.values(networkInterfaces()).flatMap((each) => each?.map(({ address }) => address) ?? []),
      process: running && { ...running, user: userInfo().username, manager: TRY_MANAGER, version },
      notRunning: running ? undefined : { manager: TRY_MANAGER, said: t`it is not running` },
      settings,
      unknownSettings: unknown,
      configFile: configFile && { path: configFile.value, from: configFile.from, broken: configFile.broken },
      files,
      dataDir: await readDataDir(resolve(folder, settingOf('data-dir'))),
    },
    lines: collector.end().lines,
    gaps: [],
  };
}

/** Reads the end of a text file; '' if missing. */
async function readText(path: string): Promise<string> {
  const { bytes } = await readRegularFile(path, MAX_BYTES.state).catch((error: unknown) => {
    if (hasFailure(error, 'missing')) return { bytes: Buffer.alloc(0) };
    throw error;
  });
  return bytes.subarray(-LOG_BYTES).toString('utf8');
}

/** @returns undefined if not running */
async function findProcess(folder: string): Promise<{ pid: number; startedAt: number } | undefined> {
  const path = join(folder, PID_FILE);
  const [text, stats] = await Promise.all([readText(path), stat(path).catch(() => undefined)]);
  const pid = Number(text);
  if (stats === undefined || !(pid > 0)) return undefined;
  try {
    // Signal 0 only tests whether the process exists.
    process.kill(pid, 0);
    return { pid, startedAt: stats.mtimeMs };
  } catch {
    // The process ended, or its id now belongs to another user.
    return undefined;
  }
}

async function readFileEvidence(path: string): Promise<FileEvidence> {
  const { evidence } = await readLocalFile(path);
  const { unreadable, ...known } = evidence;
  if (unreadable === undefined) return evidence;
  // Unless the path is a directory, the permission is missing.
  return known.damage ? { ...known, form: 'binary' } : { ...evidence, denied: t`no permission to read ${path}` };
}

async function readDataDir(path: string): Promise<NonNullable<MemberEvidence['dataDir']>> {
  const stats = await stat(path).catch(() => undefined);
  if (stats === undefined) return { path, exists: false, hasWal: false };
  const wal = await readdir(join(path, 'member/wal')).catch((): string[] => []);
  const { bavail, bsize } = await statfs(path);
  return {
    path,
    exists: true,
    hasWal: wal.some((name) => name.endsWith('.wal')),
    mode: stats.mode & 0o7777,
    freeBytes: bavail * bsize,
  };
}
