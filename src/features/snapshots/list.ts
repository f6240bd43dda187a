/** `snapshot list`: the scheduled snapshots on the hosts. */

import { cleanLine } from '../../base/clean.ts';
import { asWizardError, EXIT, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote, quoteAll } from '../../base/quote.ts';
import { SNAPSHOTS } from '../../etcd/host-timers.ts';
import { formatMoment, parseSnapshotName } from '../../etcd/snapshot-file.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createInteraction } from '../../frontends/run.ts';
import { formatError, formatTable } from '../../frontends/text.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { Interaction } from '../../plan/interaction.ts';
import type { Profile } from '../../profile/schema.ts';
import { openProfile } from '../../profile/store.ts';
import { readTimerResult } from '../../runner/check-timers.ts';
import { buildConnectOptions, withTransports } from '../../runner/connect-options.ts';
import { loadSecretFiles } from '../../runner/converge.ts';
import { formatBytes } from '../../terminal/units.ts';
import { type CopyReadOptions, listCopies } from './copies/read.ts';
import { findSnapshotFailure, type HostSnapshot, readHostSnapshot } from './schedule/failure.ts';

interface Row {
  host: string;
  newest?: HostSnapshot;
  problem?: string;
  isUnread?: true;
}

/** @returns 0, or 6 if a host could not be read. @throws WizardError */
export async function listSnapshots(given: CommandIo, reference: string, access: CopyReadOptions): Promise<number> {
  const io = await loadSecretFiles(given, access);
  const { profile } = await openProfile(io, reference);
  const { snapshots: settings } = profile;
  const questions = await createInteraction(io);
  const getCopies = () => readCopyList(io, profile, access, questions);
  if (access.from !== undefined) {
    const copies = await getCopies();
    if (copies.problem !== undefined) throw copies.problem;
    if (io.flags.json) io.out(formatJsonLine({ copies: copies.names.map(describeName) }));
    else for (const line of formatCopies(copies.names, access.from, reference, access.from)) io.out(line);
    return EXIT.ok;
  }
  if (settings === undefined)
    throw new WizardError('bad-input', t`${profile.name} has no scheduled backups.`, {
      next: [t`To schedule a daily snapshot on each host:`, `etcd-wizard snapshot schedule ${quote(reference)}`],
    });
  const read = async ([host, transport]: [string, Transport | WizardError]): Promise<Row> => {
    if (transport instanceof WizardError) return { host, problem: transport.message, isUnread: true };
    const result = await readTimerResult(transport, SNAPSHOTS);
    return { host, newest: readHostSnapshot(result), problem: findSnapshotFailure(result, settings, Date.now()) };
  };
  const connect = buildConnectOptions(io, questions, io.signal, access);
  const rows = await withTransports(profile.hosts, connect, (opened) => Promise.all([...opened].map(read)));
  const copies = settings.copies && (await getCopies());
  if (io.flags.json)
    io.out(
      formatJsonLine({
        snapshots: rows.map(toJson),
        ...(copies && { copies: copies.names.map(describeName) }),
        ...(copies?.problem && { copiesProblem: copies.problem.message }),
      }),
    );
  else {
    const table = rows.map(({ host, newest }) => [
      host,
      newest ? formatMoment(new Date(newest.at)) : 'none',
      newest ? formatBytes(newest.bytes) : '-',
    ]);
    for (const line of formatTable([['host', t`latest snapshot`, 'size'], ...table])) io.out(line);
    for (const { host, problem } of rows) if (problem !== undefined) io.err(cleanLine(`▲ ${host}: ${problem}`));
    for (const line of await describeCopy(profile, rows, connect)) io.err(line);
    if (copies && settings.copies) {
      const { problem, names } = copies;
      if (problem === undefined) for (const line of formatCopies(names, settings.copies.to, reference)) io.out(line);
      else for (const line of formatError(problem)) io.err(line);
    }
  }
  return copies?.problem !== undefined || rows.some(({ isUnread }) => isUnread) ? EXIT.unknown : EXIT.ok;
}

async function readCopyList(
  io: CommandIo,
  profile: Profile,
  options: CopyReadOptions,
  questions: Interaction,
): Promise<{ names: string[]; problem?: WizardError }> {
  try {
    return { names: await listCopies(io, { profile, options, questions }) };
  } catch (thrown) {
    const problem = asWizardError(thrown);
    if (problem.code === 'interrupted') throw problem;
    return { names: [], problem };
  }
}

const describeName = (name: string) => ({ file: name, at: parseSnapshotName(name)?.at.toISOString() });

/** Lines of text; `--json` has all. */
const MOST_COPIES = 30;

function formatCopies(names: readonly string[], to: string, reference: string, from?: string): string[] {
  const [first] = names;
  if (first === undefined) return ['', t`There are no copies in ${to} yet.`];
  const rows = names
    .slice(0, MOST_COPIES)
    .map((name) => [formatMoment(parseSnapshotName(name)?.at ?? new Date(0)), name]);
  return [
    '',
    t`Copies in ${to}:`,
    ...formatTable(rows),
    ...(names.length > rows.length ? [t`${names.length - rows.length} more not shown; use --json to list all.`] : []),
    t`To restore one, specify its name:`,
    `  ${quoteAll(['etcd-wizard', 'snapshot', 'restore', reference, first, ...(from ? ['--from', from] : [])])}`,
  ];
}

const toJson = ({ host, newest, problem }: Row) => ({
  host,
  ...(newest && { at: new Date(newest.at).toISOString(), bytes: newest.bytes, file: newest.path }),
  ...(problem !== undefined && { problem }),
});

/** Only root of the host may read it. */
async function describeCopy(
  { hosts }: Profile,
  rows: readonly Row[],
  options: { environment: NodeJS.ProcessEnv },
): Promise<string[]> {
  const [latest] = rows.toSorted((a, b) => (b.newest?.at ?? 0) - (a.newest?.at ?? 0));
  const host = hosts.find(({ name }) => name === latest?.host);
  if (latest?.newest === undefined || host === undefined) return [];
  const { formatSshCommand, resolveTarget } = await import('../../hosts/ssh-target.ts');
  const { path } = latest.newest;
  const ssh = formatSshCommand(await resolveTarget(host.name, host.address, host.ssh, options)).replace(' -p 22 ', ' ');
  return [
    t`To download the latest one for "snapshot restore":`,
    `  ${ssh} sudo cat ${quote(path)} > ${quote(path.slice(path.lastIndexOf('/') + 1))}`,
  ];
}
