/** `snapshot list`: every backup of a cluster, the newest first. */

import { resolve } from 'node:path';
import { cleanLine } from '../../base/clean.ts';
import { EXIT, WizardError } from '../../base/errors.ts';
import { formatRelativeTime } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote, quoteAll } from '../../base/quote.ts';
import { parseSnapshotName } from '../../etcd/snapshot-file.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createInteraction } from '../../frontends/run.ts';
import { formatError, formatTable } from '../../frontends/text.ts';
import { getSchedule } from '../../profile/snapshots-schema.ts';
import { openProfile } from '../../profile/store.ts';
import { loadSecretFiles } from '../../runner/converge.ts';
import { formatBytes } from '../../terminal/units.ts';
import { type Backup, type FoundBackups, findBackups, formatPlaces, mergeBackups } from './backups/find.ts';
import { type CopyReadOptions, listCopies } from './copies/read.ts';

/**
 * @param reference the profile's name or path, as the user typed it
 * @returns 0, or 6 if a host or the copies could not be read
 * @throws WizardError
 */
export async function listSnapshots(given: CommandIo, reference: string, options: CopyReadOptions): Promise<number> {
  const io = await loadSecretFiles(given, options);
  const { profile } = await openProfile(io, reference);
  const request = { profile, options, questions: createInteraction(io) };
  // `--from` names a place with off-site copies, and only those are listed.
  if (options.from !== undefined) {
    const names = await listCopies(io, request);
    if (io.flags.json) io.out(formatJsonLine({ copies: names.map(describeCopy) }));
    else if (names.length === 0) io.out(t`There are no copies in ${options.from} yet.`);
    else printBackups(io, mergeBackups(names.map((name) => ({ name, isOffSite: true }))), reference, options.from);
    return EXIT.ok;
  }
  const found = await findBackups(io, request);
  const { backups, hosts, copies } = found;
  if (io.flags.json) {
    if (!profile.snapshots) {
      const error = createUnscheduledError(profile.name, reference);
      io.out(formatJsonLine({ ...error.toJSON(), backups: backups.map(describeBackup) }));
      return error.exitCode;
    }
    io.out(formatJsonLine(toJson(found)));
  } else {
    printBackups(io, backups, reference);
    printProblems(io, found, getSchedule(profile)?.copies?.to);
    // A replay refuses to run while a host is off.
    if (hosts.some(({ code }) => code === 'missing') && !hosts.some(({ isUnread }) => isUnread)) {
      io.err(t`To set up the backups:`);
      io.err(`  etcd-wizard replay ${quote(reference)}`);
    }
    if (!profile.snapshots) throw createUnscheduledError(profile.name, reference);
  }
  return copies?.error !== undefined || hosts.some(({ isUnread }) => isUnread) ? EXIT.unknown : EXIT.ok;
}

/** Thrown even if older backups were listed, so that a monitoring job notices that no new ones are taken. */
const createUnscheduledError = (cluster: string, reference: string): WizardError =>
  new WizardError('bad-input', t`${cluster} has no scheduled backups.`, {
    next: [t`To schedule a daily snapshot on each host:`, `etcd-wizard snapshot schedule ${quote(reference)}`],
  });

function printBackups(io: CommandIo, backups: readonly Backup[], reference: string, from?: string): void {
  const [newest] = backups;
  if (newest === undefined) {
    io.err(t`No backups found.`);
    return;
  }
  const rows = backups.map((backup) => [
    backup.name,
    formatRelativeTime(backup.at.getTime(), Date.now()),
    backup.bytes === undefined ? '-' : formatBytes(backup.bytes),
    formatPlaces(backup),
  ]);
  for (const line of formatTable([[t`name`, t`taken`, t`size`, t`location`], ...rows])) io.out(line, 'as-is');
  const printCommand = (...args: string[]) =>
    io.out(`  ${quoteAll(['etcd-wizard', 'snapshot', ...args, ...(from ? ['--from', from] : [])])}`);
  io.out('');
  io.out(t`To see what has changed since a backup and restore selected keys:`);
  printCommand('show', newest.name, '--compare', reference);
  // After a fall in revision, the newest backups lack the missing writes, too.
  const beforeFall = backups.find(({ revision }, index) => revision > (backups[index - 1]?.revision ?? Infinity));
  if (beforeFall) {
    io.out(t`To restore all data from before the revision fell:`);
    printCommand('restore', reference, beforeFall.name);
  }
  io.out(beforeFall ? t`To restore the newest backup instead:` : t`To restore all data:`);
  printCommand('restore', reference, newest.name);
}

function printProblems(io: CommandIo, { hosts, copies }: FoundBackups, copyDestination: string | undefined): void {
  for (const { host, problem, error, isUnread } of hosts) {
    if (problem !== undefined) io.err(cleanLine(`▲ ${host}: ${problem}`));
    // For an unread host, the line above has already said why.
    if (error === undefined || isUnread) continue;
    const reason = [error.withoutHost, error.code === 'remote' && error.why].filter(Boolean).join(' ');
    io.err(cleanLine(`▲ ${host}: ${t`Older backups are not listed.`} ${reason}`));
  }
  if (copies?.error !== undefined) for (const line of formatError(copies.error)) io.err(line);
  else if (copyDestination !== undefined && copies?.names.length === 0)
    io.out(t`There are no copies in ${copyDestination} yet.`);
}

const describeCopy = (name: string) => ({ file: name, at: parseSnapshotName(name)?.at.toISOString() });

const describeBackup = ({ name, at, revision, bytes, hosts, isOffSite, path }: Backup) => ({
  name,
  at: at.toISOString(),
  revision,
  bytes,
  hosts,
  offSite: isOffSite ?? false,
  path: path && resolve(path),
});

const toJson = ({ backups, hosts, copies }: FoundBackups) => ({
  snapshots: hosts.map(({ host, newest, problem, error }) => ({
    host,
    ...(newest && { at: new Date(newest.at).toISOString(), bytes: newest.bytes, file: newest.path }),
    problem,
    listProblem: error?.message,
  })),
  copies: copies?.names.map(describeCopy),
  copiesProblem: copies?.error?.message,
  backups: backups.map(describeBackup),
});
