/**
 * Reads and writes the record: the file on each member's host with the settings that the last run applied. Also updates
 * the "seen record", this computer's copy of the record as it last wrote or saw it. Each new record has a higher
 * `serial`, which reveals changes from other computers.
 */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { t } from '../base/language.ts';
import { gatherFacts } from '../hosts/facts.ts';
import type { Transport } from '../hosts/transport.ts';
import { inspectCertificates as inspect } from '../pki/certificate.ts';
import type { NextRecord } from '../plan/applied/index.ts';
import { listPendingEdits } from '../plan/applied/pending-edits.ts';
import {
  type AppliedRecord,
  type FoundRecord,
  findRecord,
  formatRecord,
  MAX_CLIENTS,
  MAX_MEMBER_CERTIFICATES,
  MAX_SERIAL,
  RECORD_FILE,
  type SeenRecord,
  TOKEN_FILES,
} from '../plan/applied/record.ts';
import { listReplacedValues } from '../plan/applied/replaced-values.ts';
import type { PreflightFinding } from '../plan/finding.ts';
import type { RunContext } from '../plan/interaction.ts';
import { listIssuedToMembers } from '../plan/issued.ts';
import { identifyAuthority } from '../plan/revocation.ts';
import type { Plan } from '../plan/types.ts';
import { inspectChain } from '../plan/view.ts';
import { copyFields, type FieldPath, listDifferences } from '../profile/differences.ts';
import { CLIENT_NAME } from '../profile/names.ts';
import { parseApplied } from '../profile/parse.ts';
import type { Profile } from '../profile/schema.ts';
import { readLastApplied, saveLastApplied } from '../state/last-applied.ts';
import { isFinishedBy } from './journal.ts';
import { type ConvergeOptions, REPLAY } from './options.ts';
import { describeFailure, putFile, warnOfUnwritten } from './write-record.ts';

type Members = ReadonlyMap<string, Transport>;

const withToken = (profile: Profile, token: string | undefined): Profile => ({
  ...profile,
  etcd: { ...profile.etcd, token },
});

/** Reads the record for a command that does not plan. Hosts that fail are left out. */
export async function readRecord(members: Members, signal: AbortSignal): Promise<FoundRecord | undefined> {
  const questions = { files: [RECORD_FILE, ...TOKEN_FILES] };
  const facts = await Promise.all(
    [...members.values()].map((each) => gatherFacts(each, questions, { signal }).catch(() => [])),
  );
  signal.throwIfAborted();
  return findRecord(facts.flat());
}

/** @returns the failed hosts */
const putRecord = (members: Members, record: AppliedRecord, signal: AbortSignal): Promise<string[]> =>
  putFile(members, { path: RECORD_FILE, text: formatRecord(record) }, signal);

/** Writes the plan's next record, after its actions were applied. @returns a warning if a member did not get it */
export async function recordApplied(
  options: ConvergeOptions,
  members: Members,
  { nextRecord, resolved, memberCertificates = [] }: Plan,
): Promise<PreflightFinding[]> {
  const { state, history, now } = options;
  // The members of an embedded cluster keep no record.
  if (nextRecord === undefined || history === undefined) return [];
  // Without a member to write to, only the seen record would get a higher serial. That would hide a later change from
  // another computer.
  if (members.size === 0) return [];
  const { previousRecord, profile, replaced, isProfileOutdated } = nextRecord;
  const [controllerState, seenRecord, clientLog] = await Promise.all([
    state.read(),
    readLastApplied(state),
    state.clientLog.read(),
  ]);
  const clientsIssuedHere = clientLog.flatMap(({ client, serial, fingerprint, notAfter }) =>
    serial && CLIENT_NAME.test(client) ? { client, serial, fingerprint, notAfter } : [],
  );
  // The earlier list of client certificates is trusted only if the members agree on the record.
  const recordedClients = previousRecord?.isAgreed ? previousRecord.clients : [];
  const clients = uniqBy([...recordedClients, ...clientsIssuedHere], ({ serial }) => serial);
  const ofMembers = [...memberCertificates, ...listIssuedToMembers({ inspect }, controllerState.issued)].filter(
    ({ member, notAfter }) => notAfter > now() && profile.hosts.some(({ name }) => name === member),
  );
  const lastSerial = Math.max(previousRecord?.serial ?? 0, seenRecord?.serial ?? 0);
  const record: AppliedRecord = {
    format: 1,
    serial: Math.min(MAX_SERIAL, lastSerial + 1),
    date: new Date(now()).toISOString(),
    version: history.version,
    profile: withToken(profile, resolved.token),
    authorities: inspectChain({ inspect }, controllerState.ca.client?.certificatePem ?? '').map(identifyAuthority),
    rotation: controllerState.rotation?.phase,
    clients: clients.filter(({ notAfter }) => notAfter > now()).slice(-MAX_CLIENTS),
    members: uniqBy(ofMembers, ({ member, serial }) => `${member} ${serial}`).slice(-MAX_MEMBER_CERTIFICATES),
    disks: resolved.disks,
    replaced,
  };
  // The seen record is saved first, so that after an interruption this computer does not take its own record for
  // another's.
  // An outdated profile lacks changes from another computer, so these must not count as seen.
  if (!isProfileOutdated) await markSeen(options, record);
  const failedHosts = await putRecord(members, record, options.signal);
  return failedHosts.length === 0 ? [] : [warnOfUnwritten(RECORD_FILE, failedHosts, options.profileName)];
}

/**
 * Saves the seen record. A run with a profile given by its path bypasses the saved profile. For the fields in which the
 * two differ, the earlier values are stored too, because the saved profile has not received the new ones.
 */
function markSeen({ state, history }: ConvergeOptions, { serial, profile }: SeenRecord): Promise<void> {
  const { bypassedProfile, seenRecord } = history ?? {};
  const missedFields = bypassedProfile ? listDifferences(profile, bypassedProfile).map(({ path }) => path) : [];
  if (bypassedProfile === undefined || missedFields.length === 0) return saveLastApplied(state, { serial, profile });
  const earlierSettings = seenRecord?.saved ?? seenRecord?.profile ?? bypassedProfile;
  const merged = parseApplied(copyFields(profile, earlierSettings, missedFields));
  return saveLastApplied(state, { serial, profile, saved: merged.ok ? merged.profile : earlierSettings });
}

/**
 * Records one field that a command has changed outside of a run. Otherwise another computer's `replay`, which makes
 * the hosts match its profile, would undo that change.
 */
export async function recordField(
  members: Members,
  { state, profile, path, version }: Pick<ConvergeOptions, 'state' | 'profile'> & { path: FieldPath; version: string },
  run: Pick<RunContext, 'emit' | 'signal'>,
): Promise<void> {
  const [previousRecord, seenRecord] = await Promise.all([readRecord(members, run.signal), readLastApplied(state)]);
  // The new record is a copy of the previous one, which is trusted only if most of the members have it.
  if (!previousRecord?.isAgreed) return;
  const serial = Math.min(MAX_SERIAL, previousRecord.serial + 1);
  if (seenRecord) {
    const saved = seenRecord.saved && copyFields(seenRecord.saved, profile, [path]);
    await saveLastApplied(state, { serial, profile: copyFields(seenRecord.profile, profile, [path]), saved });
  }
  const date = new Date().toISOString();
  const settings = copyFields(previousRecord.profile, profile, [path]);
  const replaced = listReplacedValues(previousRecord, settings);
  const record = { ...previousRecord, serial, date, version, profile: settings, replaced };
  const failedHosts = await putRecord(members, record, run.signal);
  if (failedHosts.length > 0) run.emit({ type: 'note', text: describeFailure(RECORD_FILE, failedHosts) });
}

/**
 * Updates the records after a run without actions: that of the members if it is due, and otherwise at most this computer's.
 * @returns as {@link recordApplied}
 */
export async function recordUnchanged(
  options: ConvergeOptions,
  members: Members,
  plan: Plan,
): Promise<PreflightFinding[]> {
  const { nextRecord } = plan;
  if (nextRecord === undefined || nextRecord.isProfileOutdated || members.size === 0) return [];
  if (await isRecordDue(options, nextRecord)) return recordApplied(options, members, plan);
  await updateSeenRecord(options, nextRecord, plan.resolved.token);
  return [];
}

async function isRecordDue(options: ConvergeOptions, nextRecord: NextRecord): Promise<boolean> {
  const { previousRecord, profile, replaced, changesSettings, hasMissedHosts } = nextRecord;
  if (changesSettings) return options.hasUnsavedChange === true;
  if (hasMissedHosts && options.operation === REPLAY) return true;
  // Without this, reverting the commit that has caught up would look like an outdated file.
  const hasFileCaughtUp = replaced.length < (previousRecord?.replaced.length ?? 0);
  if (hasFileCaughtUp) return true;
  // A run that was killed after its last action has left the old record. Once the members are down and show no
  // settings, that record would be taken for the effective settings.
  const isRecordStale = previousRecord !== undefined && listDifferences(previousRecord.profile, profile).length > 0;
  return isRecordStale && finishesEarlierRun(options);
}

async function updateSeenRecord(options: ConvergeOptions, nextRecord: NextRecord, token: string): Promise<void> {
  const { previousRecord, profile, changesSettings } = nextRecord;
  const { seenRecord } = options.history ?? {};
  if (seenRecord && (previousRecord === undefined || previousRecord.serial < seenRecord.serial)) {
    // The members have no record, or an older one. The seen record still takes over the user's edits of the profile:
    // otherwise an edit that changes no file would count as not applied forever.
    if (listPendingEdits(seenRecord.profile, profile).length === 0) return;
    return markSeen(options, { ...seenRecord, profile: withToken(profile, token) });
  }
  if (previousRecord === undefined) return;
  const isSeenRecordCurrent = seenRecord?.serial === previousRecord.serial && seenRecord.saved === undefined;
  if (isSeenRecordCurrent && (changesSettings || listPendingEdits(seenRecord.profile, profile).length === 0)) return;
  // A run can end without actions although settings differ, such as a renewal with nothing due. Then the recorded
  // settings stay in effect.
  const effectiveSettings = changesSettings
    ? previousRecord.profile
    : withToken(profile, previousRecord.profile.etcd.token);
  await markSeen(options, { serial: previousRecord.serial, profile: effectiveSettings });
}

async function finishesEarlierRun(options: ConvergeOptions): Promise<boolean> {
  const { operations = [] } = await options.state.read();
  return operations.some((entry) => isFinishedBy(options, entry));
}

/** @returns how many scheduled backups each host has in the folder; undefined if a host does not say */
export async function countBackups(
  members: Members,
  folder: string,
  signal: AbortSignal,
): Promise<number[] | undefined> {
  // Only their names have the host's.
  const script = 'set -- "$1"/*-"$2"-*.db; [ -e "$1" ] || set --; printf %s "$#"';
  const options = { privileged: true, signal, label: t`count the backups` };
  const results = await Promise.all(
    [...members.values()].map((each) =>
      each.exec(script, { ...options, args: [folder, each.host] }).catch(() => undefined),
    ),
  );
  const counts = results.map((result) => Number.parseInt(`${result?.stdout}`, 10));
  return counts.some(Number.isNaN) ? undefined : counts;
}
