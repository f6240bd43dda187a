/**
 * `snapshot restore`: gets the file, checks that it is a snapshot of this cluster, and runs the restore (operation.ts). A rescue
 * and the app use the same steps.
 */

import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import { uniqBy } from 'es-toolkit/array/uniqBy';
import { cleanLine } from '../../../base/clean.ts';
import { EXIT, WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { quoteAll } from '../../../base/quote.ts';
import { hasKnownMember } from '../../../etcd/member-id.ts';
import { formatMemberId } from '../../../etcd/members.ts';
import { formatMoment, parseSnapshotName, type SnapshotContent } from '../../../etcd/snapshot-file.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { createInteraction, runWithFrontend } from '../../../frontends/run.ts';
import { DECLINED, type RunEnd } from '../../../frontends/run-types.ts';
import { stripBrackets } from '../../../pki/hostname.ts';
import type { RestoreRecord } from '../../../plan/controller-state.ts';
import { toRestorePoint } from '../../../plan/data-losses.ts';
import type { RunContext } from '../../../plan/interaction.ts';
import type { Plan } from '../../../plan/types.ts';
import type { Profile } from '../../../profile/schema.ts';
import { type LoadedProfile, openProfile } from '../../../profile/store.ts';
import { canAsk } from '../../../runner/confirm.ts';
import { loadSecretFiles } from '../../../runner/converge.ts';
import { type OperationRequest, planRequest, runRequest, startRequest } from '../../../runner/run.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { readHighestRevision } from '../../../state/highest-revision.ts';
import { isKit } from '../../../state/kits.ts';
import type { LostHost } from '../../../state/lost-hosts.ts';
import { expandHome } from '../../../state/paths.ts';
import { fetchBackup } from '../backups/fetch.ts';
import type { CopyReadOptions } from '../copies/read.ts';
import { convertCopiedData } from '../disk/convert.ts';
import { findCopiedData } from '../disk/copied-data.ts';
import { type DataFile, getFileName, getOrigin, releaseData, withData } from '../file/data-file.ts';
import { askCluster, assertOwnData } from '../file/own-data.ts';
import { inspectSnapshotFile, readSnapshotFile } from '../file/read.ts';
import { formatRestoreCommand, type RestoreConsents } from './command-line.ts';
import { CONTROL_PLANE_RESTORE } from './control-plane.ts';
import { type RestoreRun, withChosenCa } from './new-ca.ts';
import { convergeWithOffer } from './offer-new-ca.ts';
import { createRestore, type RestoreRequest } from './operation.ts';
import { prepareSnapshot } from './programs.ts';
import { chooseRevisionBump } from './revision-bump.ts';
import { readRevocations } from './revocations.ts';
import { identifyData } from './users.ts';

export interface RestoreOptions extends CopyReadOptions, RestoreConsents {
  dryRun?: boolean;
}

/**
 * @param reference the profile's name or path
 * @returns the exit code, as for `replay`, or with `--dry-run` as for `plan`
 * @throws WizardError
 */
export async function restoreFromFile(
  ioWithoutSecrets: CommandIo,
  reference: string,
  fileArgument: string | undefined,
  options: RestoreOptions,
): Promise<number> {
  if (fileArgument === undefined)
    throw new WizardError('usage', t`Which snapshot do you want to restore?`, {
      why: t`A restore replaces every member’s data from a single file.`,
      next: [
        t`Specify the file:`,
        quoteAll(['etcd-wizard', 'snapshot', 'restore', reference, 'FILE']),
        t`To list the backups:`,
        quoteAll(['etcd-wizard', 'snapshot', 'list', reference]),
      ],
    });
  const io = await loadSecretFiles(ioWithoutSecrets, options);
  const loaded = await openProfile(io, reference);
  const { profile } = loaded;
  let file = await fetchBackup(io, fileArgument, {
    profile,
    reference,
    options,
    questions: createInteraction(io),
  });
  // The path may be a copy of a member's data directory, which is converted into a snapshot first.
  const copiedData = typeof file === 'string' ? await findCopiedData(file, profile) : undefined;
  if (copiedData !== undefined) {
    const { outcome } = await runWithFrontend(io, profile.name, async (run) => {
      const converted = await convertCopiedData(copiedData, { io, loaded, reference, options, run });
      if (converted === undefined) return DECLINED;
      file = converted;
      return { outcome: 'saved', summary: [t`The data is ready to restore.`] };
    });
    if (outcome === 'declined') return EXIT.ok;
  }
  return withData(file, async () => {
    // Reading gigabytes takes a while.
    if (!io.flags.json) io.err(t`Checking ${cleanLine(getFileName(file))}`);
    const request = await buildRequest(io, loaded, reference, { ...options, file });
    if (!options.dryRun) return runRequest(io, request, options);
    const run = { interaction: createInteraction(io), emit: () => undefined, signal: io.signal };
    return planRequest(io, (await withChosenCa(request, { io, options, run })) ?? request, options);
  });
}

/** @param given a snapshot, or the path of a copied data directory @throws WizardError */
export async function restoreInApp(io: CommandIo, name: string, given: DataFile, run: RunContext): Promise<RunEnd> {
  const loaded = await openProfile(io, name);
  const copiedData = typeof given === 'string' && (await findCopiedData(given, loaded.profile));
  const file = copiedData
    ? await convertCopiedData(copiedData, { io, loaded, reference: name, options: {}, run })
    : given;
  // The user may decline to install etcd, which a conversion needs.
  if (file === undefined) return DECLINED;
  try {
    run.emit({ type: 'note', text: t`Snapshot: ${getFileName(file)}` });
    return await startRequest(io, await buildRequest(io, loaded, name, { file, asks: true }), {}, run);
  } finally {
    await releaseData(file);
  }
}

/**
 * @param options.asks whether to ask for the cluster's name before replacing a working cluster's data. Otherwise the plan stops.
 * @throws WizardError `bad-input` for a file that is no snapshot, or one of another cluster
 */
export async function buildRequest(
  io: CommandIo,
  loaded: LoadedProfile,
  reference: string,
  options: RestoreOptions & { file: DataFile; asks?: boolean },
): Promise<OperationRequest & RestoreRun> {
  const { takeOver = [], asks: asksForName = canAsk(io) } = options;
  const { name } = loaded.profile;
  const restore = await prepareRestore(io, loaded, reference, options);
  const request = { profile: loaded, profileName: reference, takeOver, operation: createRestore(restore) };
  return {
    ...request,
    // A restore may have to replace the CA, either by choice or after an offer.
    async around(converge, run) {
      if (restore.isServing && !restore.isConfirmed && asksForName) {
        if (!(await run.interaction.typeName(name, describeDataLoss(name, restore)))) return DECLINED;
        restore.isConfirmed = true;
      }
      const context = { io, options, run };
      // The request stays as it is, unless the user has asked for a new CA or an interrupted run has created one.
      const requestWithCa = (await withChosenCa(request, context)) ?? request;
      const { outcome, summary, plan } = await convergeWithOffer(requestWithCa, context, converge);
      return { outcome, summary: [...summary, ...(outcome === 'healthy' ? listNextSteps(plan) : [])] };
    },
  };
}

/**
 * Checks the file, and reads what the restore needs from it. An interrupted restore of the same file keeps its token, so that
 * finished hosts are not restored again.
 * @throws WizardError as {@link buildRequest}
 */
export async function prepareRestore(
  io: CommandIo,
  loaded: LoadedProfile,
  reference: string,
  options: RestoreOptions & { file: DataFile },
): Promise<RestoreRequest> {
  // `--over` confirms the restore by naming the cluster.
  const { file, over } = options;
  const { profile, file: profileFile, stored: isSavedProfile, path: profilePath } = loaded;
  if (over !== undefined && over !== profile.name)
    throw new WizardError('usage', t`--over specifies ${over}, but the cluster is named ${profile.name}.`);
  if (!isSavedProfile && profileFile.etcd?.token !== undefined)
    throw new WizardError('bad-input', t`${profilePath} sets the cluster’s token, which a restore replaces.`, {
      why: t`This is your own file, so the wizard does not change it.`,
      next: [t`Remove the "token" line under etcd from the file, then run the same command again.`],
    });
  const checkedFile = await openSnapshot(io, loaded, reference, file, options, inspectSnapshotFile);
  const { command, snapshot, state, known } = checkedFile;
  const prepared = await prepareSnapshot({ ...snapshot, data: file }, io.signal);
  const checksum = identifyData(prepared.checksum, profile, prepared.users);
  // `known.restore` is this computer's note of an unfinished restore. If an earlier release began it with other data, or the
  // profile's clients have changed since, the checksums differ. The restore then starts over, which is safe.
  const begun = known.restore?.checksum === checksum ? known.restore : undefined;
  const live = begun?.revisionBump === undefined ? await readLiveCluster(profile, state) : undefined;
  const interrupted = begun && canContinue(begun, live) ? begun : undefined;
  const point = toRestorePoint(snapshot);
  const highest = await readHighestRevision(state);
  const revisions = { snapshot: snapshot.revision, known: [point.revision, live?.revision, highest?.revision] };
  const takenAt = parseSnapshotName(getFileName(file))?.at.getTime();
  return {
    file: getFileName(file),
    data: file,
    bytes: snapshot.bytes,
    memberIds: snapshot.members.map(({ id }) => id),
    versions: Object.values(known.resolved?.versions ?? {}),
    ...prepared,
    uploadChecksum: prepared.checksum,
    checksum,
    revision: snapshot.revision,
    point,
    revisionBump: interrupted ? interrupted.revisionBump : chooseRevisionBump(revisions, Date.now()),
    storageVersion: snapshot.storageVersion,
    ...(takenAt !== undefined && { at: takenAt }),
    token: interrupted?.token ?? createToken(profile),
    begunAt: interrupted?.begunAt ?? Date.now(),
    ...(!options.skipRevocations && { revocations: await readRevocations(file, known, io.signal) }),
    // An interrupted restore, of any snapshot, may have begun to swap the data and moved it aside.
    ...(known.restore?.exchanges && { exchanges: true }),
    // The members in another cluster's snapshot are not former members of this one.
    leftOut: options.otherCluster ? [] : listLeftOut(snapshot, profile),
    formerSize: uniq(snapshot.members.map(({ name }) => name)).length,
    isConfirmed: over !== undefined || interrupted !== undefined,
    ...(live && !interrupted && { isServing: true }),
    ...(live && hasKnownMember(live.members, { ids: point.memberIds, token: undefined }) && { present: live.revision }),
    command,
  };
}

/** A new value for etcd's `initial-cluster-token`. */
export const createToken = ({ name }: Profile): string => `${name}-${randomBytes(4).toString('hex')}`;

/** The quick checks that the app runs before it starts a restore. @throws WizardError as a restore does */
export async function checkSnapshot(io: CommandIo, name: string, file: string): Promise<void> {
  const loaded = await openProfile(io, name);
  const path = resolve(expandHome(file, io.environment.HOME || undefined));
  // A kit is checked once the run has its passphrase.
  if ((await isKit(path)) || (await findCopiedData(path, loaded.profile))) return;
  await openSnapshot(io, loaded, name, path, {}, readSnapshotFile);
}

/** @throws WizardError `bad-input` for a file that is no snapshot, or one of another cluster */
async function openSnapshot<File extends SnapshotContent>(
  io: CommandIo,
  { profile }: LoadedProfile,
  reference: string,
  file: DataFile,
  options: RestoreOptions,
  read: (file: DataFile) => Promise<File>,
) {
  const path = getOrigin(file);
  const snapshot = await read(file);
  const state = new ClusterState(io.paths.state, profile.name);
  const command = formatRestoreCommand(reference, path, options);
  if (!options.otherCluster) await assertOwnData(snapshot, { profile, state, path, command });
  return { snapshot, state, known: await state.read(), command };
}

interface LiveCluster {
  revision: number;
  members: { id: string; peerUrls: string[] }[];
}

/** Asks by a direct connection. The plan checks again through the hosts. @returns undefined if the cluster does not serve */
const readLiveCluster = (profile: Profile, state: ClusterState): Promise<LiveCluster | undefined> =>
  askCluster(profile, state, async (client) => ({
    revision: await client.revision(),
    members: (await client.members()).members.map(({ id, peerUrls }) => ({ id: formatMemberId(id), peerUrls })),
  }));

/**
 * All hosts need the same bump. Up to 1.7.0 the record has none, so such a restore starts over, unless the cluster already serves
 * its data.
 */
const canContinue = ({ revisionBump, token }: RestoreRecord, live: LiveCluster | undefined): boolean =>
  revisionBump !== undefined || hasKnownMember(live?.members ?? [], { ids: [], token });

const describeDataLoss = (name: string, { revision, at }: RestoreRequest): string =>
  t`${name} is working. A restore resets its data to revision ${revision}${at === undefined ? '' : `, ${formatMoment(new Date(at))}`}: every later change is lost.`;

/** Members in the snapshot that the profile no longer has. */
function listLeftOut(content: SnapshotContent, { hosts }: Profile): LostHost[] {
  // A restore with etcd 3.4 leaves the earlier members in the database, under the same names.
  return uniqBy(content.members, ({ name }) => name).flatMap(({ name, peerUrls: [url = ''] }) => {
    const address = URL.canParse(url) ? stripBrackets(new URL(url).hostname) : undefined;
    if (address === undefined || hosts.some((host) => host.name === name)) return [];
    return { name, address, restored: toRestorePoint(content) };
  });
}

/** Repeats the plan's advice that still matters after the restore, for the summary. */
export function listNextSteps({ actions, findings }: Plan): string[] {
  const lines: string[] = [];
  const secondCluster = findings.find(({ id }) => id === 'second-cluster');
  if (secondCluster !== undefined) lines.push(`▲ ${secondCluster.what} ${secondCluster.why}`, ...secondCluster.remedy);
  // The first line of that remedy is its introduction.
  const [, ...exportCommands] = findings.find(({ id }) => id === 'rotation-at-once')?.remedy ?? [];
  if (exportCommands.length > 0)
    lines.push(
      t`Clients on other machines are rejected until you give them their new files:`,
      ...exportCommands.map((each) => `  ${each}`),
    );
  if (actions.some(({ kind }) => kind === 'move-aside'))
    lines.push(
      t`Any data that a host had is next to the new data, in a directory with ".before-" in its name. Delete it when you no longer need it.`,
    );
  const restarts =
    findings.find(({ id }) => id === CONTROL_PLANE_RESTORE) ?? findings.find(({ id }) => id === 'revision-repeats');
  return [...lines, ...(restarts?.remedy ?? [])];
}
