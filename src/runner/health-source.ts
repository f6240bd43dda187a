/** Health checks for a profile's cluster, with this machine's client certificate and SSH tunnels as fallback. */

import { join } from 'node:path';
import { ChangedKeyError, describeChangedKeys } from '../base/changed-host-keys.ts';
import { asWizardError, WizardError } from '../base/errors.ts';
import { formatCount, formatSome } from '../base/format.ts';
import { groupBy } from '../base/group.ts';
import { t } from '../base/language.ts';
import { nameProgram } from '../base/program-name.ts';
import { quote } from '../base/quote.ts';
import { listMembers } from '../etcd/members.ts';
import type { CommandIo } from '../frontends/io.ts';
import { followFiles, listFolder } from '../health/follow.ts';
import type { ClusterHealth, HealthSource } from '../health/types.ts';
import { createHealthSource } from '../health/watch.ts';
import { adviseOnImport, isSetUpElsewhere } from '../plan/other-computer.ts';
import { hasOwnAuthority } from '../profile/authority.ts';
import type { Profile } from '../profile/schema.ts';
import { openProfile } from '../profile/store.ts';
import { ClusterState, readMemberAccess } from '../state/cluster.ts';
import { readIfExists } from '../state/files.ts';
import { getLastMergePath } from '../state/shared/last-merge.ts';
import { createDataChecks } from './data-checks.ts';
import { loadHealthContext } from './health-context.ts';
import { SshTunnels } from './ssh-tunnels.ts';

/**
 * Changes to these files do not reopen the health source: it writes the first four itself, and a run touches its
 * "running-" file every few seconds.
 */
const FREQUENTLY_WRITTEN_FILES = /(?:last-healthy|highest-revision|database-sizes|failed-backups|running-)[^/\\]*$/;

/**
 * Follows changes to the profile and to the cluster's state on this computer.
 * @param reference a saved name or a path
 * @throws WizardError `not-looked` (the cluster was not checked) without a usable client certificate on this machine, and those of `openProfile`
 */
export async function openProfileHealth(io: CommandIo, reference: string): Promise<HealthSource> {
  let loaded = await openProfile(io, reference);
  let isFirstOpen = true;
  const tunnels = new SshTunnels(io, loaded.profile);
  const source = await followFiles({
    async open() {
      if (!isFirstOpen) loaded = await openProfile(io, reference);
      isFirstOpen = false;
      return openOnce(io, loaded.profile, quote(reference), tunnels);
    },
    async listFiles() {
      const { folder } = new ClusterState(io.paths.state, loaded.profile.name);
      return [loaded.path, ...(await listFolder(folder)).filter((path) => !FREQUENTLY_WRITTEN_FILES.test(path))];
    },
    onClose: () => void tunnels.close(),
  });
  return withSharedRecord(source, tunnels, join(io.paths.state, loaded.profile.name));
}

const READ_RECORD_MS = 60_000;

/**
 * The first sample logs in to the members, and is taken again if their shared record has news. Later news change the
 * state folder, which the source follows.
 */
function withSharedRecord(source: HealthSource, tunnels: SshTunnels, folder: string): HealthSource {
  const { sample } = source;
  const readLastMerge = () => readIfExists(getLastMergePath({ folder })).catch(() => undefined);
  let readAt: number | undefined;
  source.sample = async () => {
    if (readAt !== undefined) {
      const health = await sample();
      if (performance.now() - readAt < READ_RECORD_MS) return health;
      readAt = performance.now();
      void tunnels.mergeRecord(health.members.flatMap(({ name, up }) => (up ? name : [])));
      return health;
    }
    readAt = performance.now();
    const before = await readLastMerge();
    const health = await sample();
    await tunnels.mergeRecord();
    if ((await readLastMerge()) === before) return health;
    source.retry?.();
    return sample();
  };
  return source;
}

async function openOnce(
  io: CommandIo,
  profile: Profile,
  profileArg: string,
  tunnels: SshTunnels,
): Promise<HealthSource> {
  const state = new ClusterState(io.paths.state, profile.name);
  const access = await readClientState(() => readMemberAccess(profile, state));
  if (!access) {
    const needsImport =
      hasOwnAuthority(profile) && isSetUpElsewhere(profile, await readClientState(() => state.read()));
    throw new WizardError('not-looked', t`This computer has no client certificate for ${profile.name}.`, {
      why: needsImport
        ? t`The cluster was set up from another computer, which has its CA and client certificates.`
        : t`etcd responds only to clients that present one. A replay issues it on the computer where the replay runs.`,
      next: needsImport ? adviseOnImport(profile.name) : [`etcd-wizard replay ${profileArg}`],
    });
  }
  tunnels.update(profile);
  const context = await readClientState(() =>
    loadHealthContext(io, { profile, profileArg, state, connections: tunnels }),
  );
  const source = createHealthSource({
    title: profile.name,
    endpoints: listMembers(profile).map(({ name, clientUrl }) => ({ name, url: clientUrl })),
    ...access,
    ...context,
    dialers: new Map(listMembers(profile).map((member) => [member.name, tunnels.dialer(member)])),
    peerDialers: new Map(listMembers(profile).map((member) => [member.name, tunnels.dialer(member, member.peerPort)])),
  });
  const withDataChecks = createDataChecks({ profile, profileArg, state, connections: tunnels });
  return {
    ...source,
    profile,
    retry: () => tunnels.forgetRefusals(),
    async followLog(request) {
      const { followMemberLog } = await import('./member-log.ts');
      await followMemberLog(io, profile, request);
    },
    async sample() {
      const health = await withDataChecks(await source.sample());
      if (health.state === 'healthy') await state.lastHealthy.touch(Date.now());
      return doubtEditedEndpoints({
        ...health,
        remarks: [...health.remarks, ...describeRefusals(health, tunnels, profileArg)],
      });
    },
  };
}

const ENDPOINT_FIELDS = /^(?:addressing|etcd\.clientPort|hosts\..+\.(?:address|clientPort|dnsNames))$/;

/**
 * If the profile has an unapplied edit of the endpoints, members that seem down may just be listening at the old ones.
 * This adds a warning, and reports "unknown" if none answers.
 */
function doubtEditedEndpoints(health: ClusterHealth): ClusterHealth {
  const { members, unappliedEdits = [], total } = health;
  const fields = unappliedEdits.filter((field) => ENDPOINT_FIELDS.test(field));
  if (fields.length === 0 || members.every(({ up }) => up)) return health;
  const doubt = t`This check uses your unapplied edit of ${formatSome(fields)}. The members may be working at their old endpoints.`;
  const remarks = [doubt, ...health.remarks];
  if (health.up > 0) return { ...health, remarks };
  const quorum = t`status of ${formatCount(total, 'member')} unknown: all checks failed`;
  return { ...health, remarks, state: 'unknown', quorum };
}

/**
 * Warnings for unreachable members whose SSH login was refused, one for each kind of refusal. Such a member may be up:
 * only the tunnel could have shown it.
 */
function describeRefusals({ members }: ClusterHealth, tunnels: SshTunnels, profileArg: string): string[] {
  const refusals = members.flatMap(({ name, sample }) => {
    const error = sample.reachable ? undefined : tunnels.getRefusal(name);
    return error ? { name, error } : [];
  });
  const doctor = nameProgram(`etcd-wizard doctor ${profileArg}`);
  const changedKeys = refusals.flatMap(({ error }) => (error instanceof ChangedKeyError ? error.key : []));
  const otherRefusals = refusals.filter(({ error }) => !(error instanceof ChangedKeyError));
  const warnings = [...groupBy(otherRefusals, ({ error }) => error.code).values()].map((group) => {
    const names = group.map(({ name }) => name).join(', ');
    return t`Not checked over SSH: ${names}. ${group[0]?.error.message} Refresh to try again, or diagnose it: ${doctor}`;
  });
  if (changedKeys.length === 0) return warnings;
  const { what } = describeChangedKeys(changedKeys);
  return [t`${what} This is expected only after a reinstall. To check and repair: ${doctor}`, ...warnings];
}

/** Unreadable local state says nothing about the cluster, so `health` must not report a lost quorum. */
async function readClientState<T>(read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (thrown) {
    const { code, message, why, next } = asWizardError(thrown);
    if (code !== 'state') throw thrown;
    throw new WizardError('not-looked', message, { why, next: [...next], cause: thrown });
  }
}
