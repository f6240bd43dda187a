/** Reads and writes the members' record of what was applied. */
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { uniqueBy } from '../base/unique.ts';
import { CONFIGURATIONS } from '../etcd/render.ts';
import type { Transport } from '../hosts/transport.ts';
import { listPendingEdits } from '../plan/applied/pending-edits.ts';
import {
  type AppliedRecord,
  type FoundRecord,
  findRecord,
  formatRecord,
  MAX_CLIENTS,
  MAX_SERIAL,
  RECORD_FILE,
  type SeenRecord,
} from '../plan/applied/record.ts';
import type { RunContext } from '../plan/interaction.ts';
import { identifyAuthority } from '../plan/revocation.ts';
import type { Plan } from '../plan/types.ts';
import { inspectChain } from '../plan/view.ts';
import { copyFields, type FieldPath, listDifferences } from '../profile/differences.ts';
import { CLIENT_NAME } from '../profile/names.ts';
import { parseProfile } from '../profile/parse.ts';
import type { Profile } from '../profile/schema.ts';
import { readLastApplied, saveLastApplied } from '../state/last-applied.ts';
import { isFinishedBy } from './journal.ts';
import type { ConvergeOptions } from './options.ts';
import WRITE_RECORD from './write-record.sh';

type Members = ReadonlyMap<string, Transport>;

const withToken = (profile: Profile, token: string | undefined): Profile => ({
  ...profile,
  etcd: { ...profile.etcd, token },
});

/** For commands that do not plan. Hosts that fail are left out. */
export async function readRecord(members: Members, signal: AbortSignal): Promise<FoundRecord | undefined> {
  const { gatherFacts } = await import('../hosts/facts.ts');
  const questions = { files: [RECORD_FILE, ...CONFIGURATIONS] };
  const facts = await Promise.all(
    [...members.values()].map((each) => gatherFacts(each, questions, { signal }).catch(() => [])),
  );
  signal.throwIfAborted();
  return findRecord(facts.flat());
}

/** A member without it only knows less, so no failure ends the run. */
async function putRecord(
  members: Members,
  record: AppliedRecord,
  { emit, signal }: Pick<RunContext, 'emit' | 'signal'>,
): Promise<void> {
  const input = Buffer.from(formatRecord(record));
  const options = {
    args: [RECORD_FILE],
    input,
    privileged: true,
    signal,
    timeoutMs: 30_000,
    label: t`record the settings`,
  };
  const writing = [...members].map(async ([name, transport]) => {
    transport.announce?.([{ script: WRITE_RECORD }]);
    const result = await transport.exec(WRITE_RECORD, options).catch(() => undefined);
    return result?.code === 0 ? [] : [name];
  });
  const failed = (await Promise.all(writing)).flat();
  if (failed.length > 0 && !signal.aborted)
    emit({ type: 'note', text: t`Could not write ${RECORD_FILE} on ${formatList(failed)}.` });
}

export async function recordApplied(
  options: ConvergeOptions,
  members: Members,
  { applied, resolved }: Plan,
): Promise<void> {
  const { state, history, now } = options;
  if (applied === undefined || history === undefined) return;
  // A higher serial that no member knows of would hide another computer's change.
  if (members.size === 0) return;
  const { before, profile, isBehind } = applied;
  const { inspectCertificates: inspect } = await import('../pki/certificate.ts');
  const [known, seen, log] = await Promise.all([state.read(), readLastApplied(state), state.clientLog.read()]);
  const issued = log.flatMap(({ client, serial, fingerprint, notAfter }) =>
    serial && CLIENT_NAME.test(client) ? { client, serial, fingerprint, notAfter } : [],
  );
  const clients = uniqueBy([...(before?.isAgreed ? before.clients : []), ...issued], ({ serial }) => serial);
  const record: AppliedRecord = {
    format: 1,
    serial: Math.min(MAX_SERIAL, Math.max(before?.serial ?? 0, seen?.serial ?? 0) + 1),
    date: new Date(now()).toISOString(),
    version: history.version,
    profile: withToken(profile, resolved.token),
    authorities: inspectChain({ inspect }, known.ca.client?.certificatePem ?? '').map(identifyAuthority),
    rotation: known.rotation?.phase,
    clients: clients.filter(({ notAfter }) => notAfter > now()).slice(-MAX_CLIENTS),
    disks: resolved.disks,
  };
  // First, so that after an interruption this computer does not take its own record for another's.
  if (!isBehind) await markSeen(options, record);
  await putRecord(members, record, options);
}

/** A run by path does not count as seen by the saved profile, except in the fields in which the two agree. */
function markSeen({ state, history }: ConvergeOptions, { serial, profile }: SeenRecord): Promise<void> {
  const { bypassed, seen } = history ?? {};
  const missed = bypassed ? listDifferences(profile, bypassed).map(({ path }) => path) : [];
  if (bypassed === undefined || missed.length === 0) return saveLastApplied(state, { serial, profile });
  const base = seen?.saved ?? seen?.profile ?? bypassed;
  const mixed = parseProfile(copyFields(profile, base, missed));
  return saveLastApplied(state, { serial, profile, saved: mixed.ok ? mixed.profile : base });
}

/** For a change outside of a run. Without it, another computer's replay would undo that change. */
export async function recordField(
  members: Members,
  { state, profile, path, version }: Pick<ConvergeOptions, 'state' | 'profile'> & { path: FieldPath; version: string },
  run: Pick<RunContext, 'emit' | 'signal'>,
): Promise<void> {
  const [before, seen] = await Promise.all([readRecord(members, run.signal), readLastApplied(state)]);
  if (!before?.isAgreed) return;
  const serial = Math.min(MAX_SERIAL, before.serial + 1);
  if (seen) {
    const saved = seen.saved && copyFields(seen.saved, profile, [path]);
    await saveLastApplied(state, { serial, profile: copyFields(seen.profile, profile, [path]), saved });
  }
  const date = new Date().toISOString();
  await putRecord(
    members,
    { ...before, serial, date, version, profile: copyFields(before.profile, profile, [path]) },
    run,
  );
}

/** After a run without actions, which writes to the members only if it has edited the profile or finishes another run. */
export async function recordUnchanged(options: ConvergeOptions, members: Members, plan: Plan): Promise<void> {
  if (plan.applied === undefined || plan.applied.isBehind || members.size === 0) return;
  const { before, profile, isChanged } = plan.applied;
  if (isChanged && options.isUnsaved) return recordApplied(options, members, plan);
  // A run that was killed after its last action has left the old record, which would count once the members are down.
  const isStale = !isChanged && before !== undefined && listDifferences(before.profile, profile).length > 0;
  if (isStale && (await finishesEarlierRun(options))) return recordApplied(options, members, plan);
  const { seen } = options.history ?? {};
  if (seen && (before === undefined || before.serial < seen.serial)) {
    // Without the members' record, an edit that changes no file would count as pending forever.
    const hasEdits = listPendingEdits(seen.profile, profile).length > 0;
    return hasEdits ? markSeen(options, { ...seen, profile: withToken(profile, plan.resolved.token) }) : undefined;
  }
  if (before === undefined) return;
  const isCurrent = seen?.serial === before.serial && seen.saved === undefined;
  if (isCurrent && (isChanged || listPendingEdits(seen.profile, profile).length === 0)) return;
  // A renewal with nothing due has not put its settings into effect.
  const inEffect = isChanged ? before.profile : withToken(profile, before.profile.etcd.token);
  await markSeen(options, { serial: before.serial, profile: inEffect });
}

async function finishesEarlierRun(options: ConvergeOptions): Promise<boolean> {
  const { operations = [] } = await options.state.read();
  return operations.some((entry) => isFinishedBy(options, entry));
}

/** @returns how many backups each host has in the folder; undefined if a host does not say */
export async function countBackups(
  members: Members,
  folder: string,
  signal: AbortSignal,
): Promise<number[] | undefined> {
  const script = 'set -- "$1"/*.db; [ -e "$1" ] || set --; printf %s "$#"';
  const options = { args: [folder], privileged: true, signal, label: t`count the backups` };
  const results = await Promise.all(
    [...members.values()].map((each) => each.exec(script, options).catch(() => undefined)),
  );
  const counts = results.map((result) => Number.parseInt(`${result?.stdout}`, 10));
  return counts.some(Number.isNaN) ? undefined : counts;
}
