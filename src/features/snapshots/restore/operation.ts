/**
 * The engine operation that restores a snapshot: which profile edits it applies, its steps on the hosts, and the record by
 * which an interrupted restore is resumed. plan.ts arranges the steps.
 */

import { t } from '../../../base/language.ts';
import { MOVE_MS } from '../../../engine/apply/host-actions.ts';
import { runScript } from '../../../engine/apply/run-script.ts';
import type { ApplyContext, ConvergeOptions, Operation } from '../../../engine/options.ts';
import { getQuota, QUOTA_FLAG } from '../../../etcd/quota.ts';
import { formatMoment } from '../../../etcd/snapshot-file.ts';
import type { RestoreRecord } from '../../../plan/controller-state.ts';
import type { ActionOf, Plan } from '../../../plan/types.ts';
import type { Difference } from '../../../profile/differences.ts';
import { parseImageVersion } from '../../../profile/names.ts';
import { isAddress, isDataFolder, ownFields } from '../../../profile/owned-fields.ts';
import { forgetHighestRevision } from '../../../state/highest-revision.ts';
import { forgetImportedKey } from '../../../state/kits.ts';
import { recordLostHosts } from '../../../state/lost-hosts.ts';
import { formatBytes } from '../../../terminal/units.ts';
import type { ProgramKeys } from '../../handoff/connect/program.ts';
import type { SnapshotFile } from '../file/read.ts';
import { explainFailure, locateTools } from './host-script.ts';
import PLACE_DATA from './place-data.sh';
import { planRestore, type RestoreInput } from './plan.ts';
import { readUpload, type Upload, withUsers } from './programs.ts';
import RESTORE_DATA from './restore-data.sh';
import { setSnapshotUsers } from './set-users.ts';

/** A restore whose snapshot file has passed its checks. */
export interface RestoreRequest extends RestoreInput, RestoreRecord, Upload {
  /** The SHA-256 of the upload while it has the snapshot's own users. */
  uploadChecksum: string;
  programKeys?: ProgramKeys;
  /** The hexadecimal IDs of the members in the snapshot. */
  memberIds: string[];
  /** The versions of etcd that the hosts ran last. */
  versions?: string[];
}

type CheckedUpload = Upload & Pick<SnapshotFile, 'checksum'>;

/** etcd raises its alarm before the database has quite reached the quota. */
const NEARLY_FULL = 0.9;

/**
 * Whether the edit raises the quota, and the restored data would nearly fill the old one.
 * @param bytes the snapshot's size
 */
function isNeededQuota(edit: Difference, bytes: number): boolean {
  if (!ownFields(['etcd', 'extraArgs', QUOTA_FLAG])(edit)) return false;
  const toBytes = (value: unknown) => getQuota({ [QUOTA_FLAG]: value }) ?? Number.POSITIVE_INFINITY;
  return toBytes(edit.to) > toBytes(edit.from) && bytes > toBytes(edit.from) * NEARLY_FULL;
}

/**
 * Whether the edit removes a client or changes its access. A restore applies these, because it sets up etcd's users again. A new
 * client waits for a replay, because the CA may be unable to sign now.
 */
function changesUser(edit: Difference): boolean {
  // The path has three parts if the edit concerns a client's whole entry.
  const isRemoval = ownFields('certificates.clients.*')(edit) && edit.path.length === 3 && edit.to === undefined;
  return isRemoval || ownFields('certificates.clients.*.access')(edit);
}

/** Whether the edit names another source of the same etcd, which a host needs if it cannot pull the former image. */
const isSameRelease = (edit: Difference, { versions = [] }: RestoreRequest): boolean =>
  ownFields('etcd.image')(edit) && versions.includes(parseImageVersion(String(edit.to)) ?? '');

export const createRestore = (restore: RestoreRequest): Operation => ({
  command: restore.command,
  // The profile edits that a restore applies. All others wait for a replay.
  owns: (edit) =>
    isAddress(edit) ||
    isDataFolder(edit) ||
    changesUser(edit) ||
    isNeededQuota(edit, restore.bytes) ||
    isSameRelease(edit, restore),
  allowed: { newToken: restore.token, takeOverCommand: restore.command },
  // `saveRestore` tracks the progress, so the journal of unfinished operations gets no entry.
  skipsJournal: true,
  // The client programs check the restore against their keys in the snapshot.
  restores: restore.programKeys,
  async open(state) {
    // The plan has to see these revocations already, although they are saved only once it is accepted.
    if (restore.revocations?.added.length) state.revocation = { certificates: restore.revocations.added };
    return createRestore(restore);
  },
  plan: planRestore(restore),
  steps: createSteps(restore),
  listScripts: ({ kind }) => (kind === 'snapshot-place' ? [{ script: PLACE_DATA }] : []),
  begin: ({ state }) => state.saveRestore(restore),
  async beforeRound(context, round) {
    // A plan that only installs packages or requests certificates does not touch data.
    if (context.plan.isPreliminary || context.plan.waiting) return;
    // Round 0 builds the new data beside the old, so the restore can still be abandoned without loss. Members stop in
    // round 1, and `exchanges` records that the swap of the data has begun.
    if (round === 1) await context.state.saveRestore({ ...restore, exchanges: true });
    if (round > 1) await commit(context, context.plan, restore);
  },
  beforeVerification: (run, plan) => commit(run, plan, restore),
  headline: () => describeRestored(restore),
});

function createSteps(restore: RestoreRequest): NonNullable<Operation['steps']> {
  let changedUpload: CheckedUpload | undefined;
  return {
    async 'snapshot-users'(context, action) {
      changedUpload = await withUsers(restore, await setSnapshotUsers(context, action, restore.users), context.signal);
    },
    'snapshot-restore': (context, action) =>
      restoreData(context, action, changedUpload ?? { ...restore, checksum: restore.uploadChecksum }),
    'snapshot-place': placeData,
  };
}

const describeRestored = ({ revision, at }: RestoreRequest): string =>
  t`The data was restored to revision ${revision}${at === undefined ? '' : `, ${formatMoment(new Date(at))}`}.`;

/** Records the restore as finished once all members run with the new data. A replay can redo the later steps, such as timers. */
async function commit(
  { state, record }: Pick<ConvergeOptions, 'state' | 'record'>,
  { resolved }: Plan,
  restore: RestoreRequest,
): Promise<void> {
  await state.saveResolved(resolved);
  await forgetHighestRevision(state);
  await forgetImportedKey(state);
  // Other snapshots of these members now count as this cluster's, too.
  await state.saveMemberIds(restore.memberIds);
  await recordLostHosts(state, restore.leftOut ?? []);
  // `verified` is set ahead of the verification, so that the run's edit of the profile is saved even if that fails:
  // the members match the edited hosts already.
  await record({ token: resolved.token, archives: resolved.archives, verified: true });
  await state.saveRestore({ ...restore, exchanges: undefined });
}

/** Long enough to write gigabytes to a Pi's SD card. */
const RESTORE_MS = 3 * 60 * 60_000;

async function restoreData(
  context: ApplyContext,
  { host, folder, flags, token }: ActionOf<'snapshot-restore'>,
  upload: CheckedUpload,
): Promise<void> {
  const { bytes, checksum } = upload;
  let reportedBytes = 0;
  const report = (sent: number) => {
    // Reports progress every 10 %, because each report costs a redraw on a slow connection.
    if (sent - reportedBytes < bytes / 10) return;
    reportedBytes = sent;
    context.emit({ type: 'waiting', host, reason: t`${formatBytes(sent)} of ${formatBytes(bytes)} sent` });
  };
  const { dataDir, variables } = locateTools(context, host);
  await runScript(context, host, `${variables}\n${RESTORE_DATA}`, {
    args: [folder, token, checksum, String(Math.ceil(bytes / 1024)), dataDir, ...flags],
    input: () => readUpload(upload, report),
    timeoutMs: RESTORE_MS,
    step: t`restore the snapshot`,
    what: t`the new data could not be created. The current data is untouched`,
    explain: explainFailure,
  });
}

const placeData = (
  context: ApplyContext,
  { host, folder, dataDir, walDir = '', owner }: ActionOf<'snapshot-place'>,
): Promise<void> =>
  runScript(context, host, PLACE_DATA, {
    args: [folder, dataDir, walDir, ...(owner ? [owner] : [])],
    timeoutMs: MOVE_MS,
    step: t`swap in the new data`,
    what: t`the new data could not be moved to ${dataDir}`,
    explain: explainFailure,
  });
