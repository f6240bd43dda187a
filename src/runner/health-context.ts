/**
 * What this computer's records add to the health checks of a saved cluster. `health` and the doctor both take their
 * warnings from it.
 */

import { nameProgram } from '../base/program-name.ts';
import { listMembers } from '../etcd/members.ts';
import { getQuota } from '../etcd/quota.ts';
import type { CommandIo, HealthAccess } from '../frontends/io.ts';
import type { ReportOptions } from '../health/report.ts';
import { createSizeRecorder } from '../health/size-log.ts';
import { inspectCertificates } from '../pki/certificate.ts';
import { adviseSystemUpgrade, formatUpgradeCommand } from '../plan/upgrade-command.ts';
import { hasLimitedClients } from '../profile/client-access.ts';
import { describeOutdatedPack } from '../state/last-pack.ts';
import { readProgress } from '../state/progress.ts';
import { readUnappliedEdits } from '../state/unapplied-edits.ts';

type Cluster = Omit<HealthAccess, 'io' | 'throttle'>;

/** @throws WizardError `state` if the record of issued certificates is damaged */
export async function loadHealthContext(io: CommandIo, cluster: Cluster): Promise<ReportOptions> {
  const { profile, profileArg, state } = cluster;
  const recordedCertificates = Object.entries(await state.issued()).flatMap(([id, { certificatePem }]) => {
    const [member = '', use = ''] = id.split('/');
    const [certificate] = inspectCertificates(certificatePem);
    return certificate && profile.hosts.some(({ name }) => name === member) ? [{ member, use, certificate }] : [];
  });
  // The members are checked even if this computer's records are damaged.
  const controllerState = await state.read().catch(() => undefined);
  const target = { profile, profileArg, packageOnlyHosts: controllerState?.resolved?.packageOnlyHosts };
  return {
    expected: listMembers(profile),
    recorded: recordedCertificates,
    renewsOnHosts: profile.ca.vault?.renewOnHosts,
    featureChecks: await io.features?.createHealthChecks({ ...cluster, io, throttle }),
    upgradeTo: (version) => formatUpgradeCommand(target, version),
    insteadOfUpgrade: adviseSystemUpgrade(target),
    quotaBytes: getQuota(profile.etcd.extraArgs),
    recordSize: createSizeRecorder(state.folder),
    readRecords: throttle(() => readRecords(io, cluster).catch(() => ({}))),
    replayCommand: nameProgram(`etcd-wizard replay ${profileArg}`),
    hasLimitedClients: hasLimitedClients(profile),
  };
}

/**
 * Reads what may need the user's attention: unfinished operations, unapplied edits and an outdated recovery kit
 * ("pack").
 */
async function readRecords(io: CommandIo, { state, profile, profileArg }: Cluster) {
  const outdatedPack = await describeOutdatedPack(state, profile, profileArg);
  const { unfinished, running, waitingRotation } = await readProgress(state, profileArg, io.features?.journalKinds);
  const { fields } = await readUnappliedEdits(profile, state);
  // While an operation is unfinished, the profile is expected to differ from the hosts.
  const isExplained = unfinished.length > 0 || running !== undefined;
  const records = {
    unfinished,
    running,
    waitingRotation,
    ...(fields.length > 0 && !isExplained && { unappliedEdits: fields }),
  };
  // An outdated recovery kit causes a warning only if a recovery would fail with it. A missing client does not count.
  if (!outdatedPack?.lacksEssentials) return records;
  const remark = `${outdatedPack.text} ${outdatedPack.command}`;
  return { ...records, outdatedPack: { kind: outdatedPack.kind, remark } };
}

/**
 * How long the records are cached. Only a run in another window changes them, and reading them takes longer than a
 * health sample.
 */
const READ_AGAIN_MS = 5000;

function throttle<T>(read: () => Promise<T>): () => Promise<T> {
  let last: { at: number; result: Promise<T> } | undefined;
  return () => {
    const now = performance.now();
    if (last === undefined || now - last.at >= READ_AGAIN_MS) last = { at: now, result: read() };
    return last.result;
  };
}
