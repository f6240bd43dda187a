/** The restore that a rescue runs: on fewer hosts, and with a new CA if the old one can sign nothing. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { Operation } from '../../engine/options.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { formatLogin } from '../../hosts/service-commands.ts';
import { type Findings, warn } from '../../plan/finding.ts';
import type { RunContext } from '../../plan/interaction.ts';
import type { Plan } from '../../plan/types.ts';
import { hasOwnAuthority } from '../../profile/authority.ts';
import { followMembers } from '../../profile/consumers.ts';
import { readProfile } from '../../profile/read.ts';
import { writeProfile } from '../../profile/rewrite.ts';
import type { ProfileFile } from '../../profile/schema.ts';
import { type LoadedProfile, ProfileStore } from '../../profile/store.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import type { ConvergeRequest } from '../../runner/converge.ts';
import { createOwnFileError } from '../../runner/profile-edit.ts';
import type { Converge } from '../../runner/run.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { askNewCa } from '../certs/new-ca.ts';
import { preparePhase } from '../certs/rotate-ca/run.ts';
import type { SavedSnapshot } from '../snapshots/file/save.ts';
import { createRestore, type RestoreRequest } from '../snapshots/restore/operation.ts';
import { prepareRestore } from '../snapshots/restore/run.ts';

export interface RescueOptions extends AccessOptions {
  without?: string[];
  over?: string;
  takeOver?: string[];
  /** A person reads the plan. Default: in a terminal, without --yes. */
  asks?: boolean;
}

export interface Rescue {
  io: CommandIo;
  loaded: LoadedProfile;
  reference: string;
  options: RescueOptions;
  state: ClusterState;
  run: RunContext;
}

export interface Salvage extends Pick<SavedSnapshot, 'logProblem' | 'unread'> {
  gone: string[];
  /** The member whose data it is. */
  survivor: string;
  file: string;
}

interface Rebuild extends Salvage {
  /** The hosts that start with the data. */
  members: string[];
  /** The hosts that are gone are enough for a quorum of the old cluster. */
  canSplit: boolean;
  keepsCluster: boolean;
  command: string;
}

/** The profile as it will be. The stored one does not change. */
export function withHosts(loaded: LoadedProfile, edit: (file: ProfileFile) => ProfileFile): LoadedProfile {
  const file = edit(loaded.file);
  return {
    ...loaded,
    file,
    profile: readProfile(writeProfile(file), t`${loaded.profile.name} with this change`).profile,
  };
}

export async function buildRebuild(rescue: Rescue, rebuild: Rebuild, converge: Converge): Promise<ConvergeRequest> {
  const { io, loaded, reference, options, state, run } = rescue;
  const { members, keepsCluster, command, file } = rebuild;
  const left = loaded.profile.hosts.filter(({ name }) => !members.includes(name));
  if (left.length > 0 && !loaded.stored)
    throw createOwnFileError(loaded, [t`Import it first, because a rescue removes hosts from the profile.`]);
  const { addressing } = loaded.profile;
  const dropHosts = (before: ProfileFile): ProfileFile => {
    const after = followMembers(before, {
      ...before,
      hosts: before.hosts.filter(({ name }) => members.includes(name)),
    });
    // By default a cluster uses names if all its hosts have one.
    return readProfile(writeProfile(after), '').profile.addressing === addressing ? after : { ...after, addressing };
  };
  const prepared = await prepareRestore(io, loaded, reference, { ...options, file, otherCluster: true });
  const leftOut = left.map((host) => ({ name: host.name, address: host.address, login: formatLogin(host) }));
  const own = { ...prepared, command, leftOut, isConfirmed: true };
  const restore: RestoreRequest = keepsCluster ? { ...own, keepsCluster, programFindings: [] } : own;
  const build = (ca: ProfileFile['ca'], operation: Operation): ConvergeRequest => ({
    profile: { ...withHosts(loaded, (before) => ({ ...dropHosts(before), ca })), file: loaded.file },
    profileName: reference,
    takeOver: options.takeOver?.filter((name) => members.includes(name)) ?? [],
    operation,
    ...(left.length > 0 && { edit: { apply: dropHosts, when: 'verified' } }),
  });
  const usual = build(loaded.file.ca, withWarnings(createRestore(restore), describeLosses(rebuild, false)));
  if (!(await state.cas.rotation())?.atOnce && !(await needsNewCa(usual, converge, run))) return usual;

  const ca = hasOwnAuthority(loaded.profile)
    ? loaded.file.ca
    : await askNewCa(io, loaded.file, { caSource: 'self-signed' });
  const isOtherSource = ca !== loaded.file.ca;
  const phase = await preparePhase(
    io,
    reference,
    { loss: 'lost', ...(isOtherSource && { ca }) },
    { ...run, access: options },
  );
  const restoring = withWarnings(createRestore(restore), describeLosses(rebuild, true));
  const operation: Operation = {
    ...restoring,
    steps: { ...restoring.steps, ...phase.operation?.steps },
    async open(opened) {
      await phase.operation?.open?.(opened);
      await restoring.open?.(opened);
      return operation;
    },
    async begin(context, transports) {
      if (isOtherSource) await new ProfileStore(io.paths.config).record(loaded, (stored) => ({ ...stored, ca }));
      await restoring.begin?.(context, transports);
    },
  };
  return build(ca, operation);
}

function withWarnings(restore: Operation, findings: Findings): Operation {
  const operation: Operation = {
    ...restore,
    plan: { ...restore.plan, check: (cluster) => [findings, restore.plan?.check?.(cluster)] },
    open: async (state) => restore.open?.(state).then(() => operation) ?? operation,
  };
  return operation;
}

/** The plan knows best: it stops if a certificate is due that nothing can sign. */
async function needsNewCa(request: ConvergeRequest, converge: Converge, run: RunContext): Promise<boolean> {
  let planned: Plan | undefined;
  const emit: RunContext['emit'] = (event) => {
    if (event.type === 'plan') planned = event.plan;
  };
  // The real run reports any other obstacle.
  await converge({ ...request, dryRun: true }, { ...run, emit }).catch(() => undefined);
  const stops = planned?.findings.filter(({ severity }) => severity === 'stop') ?? [];
  return stops.some(({ remedy }) => remedy.some((line) => line.startsWith('etcd-wizard certs rotate-ca ')));
}

function describeLosses({ gone, survivor, canSplit, logProblem, unread = [] }: Rebuild, hasNewCa: boolean): Findings {
  const names = formatList(gone);
  const lacksLog = logProblem !== undefined;
  return [
    gone.length > 0 &&
      warn('hosts-left-out', [], {
        what: t`${names} will be removed from the cluster and the profile.`,
        why: t`If these hosts are only off, decline and turn them on: no data is lost that way.`,
        isLoss: true,
      }),
    warn('last-writes', [], {
      what: t`Writes that ${survivor} had not recorded as committed are lost.`,
      why: t`These are the very last ones, and all that the others accepted while ${survivor} was down or cut off.`,
      isLoss: true,
    }),
    lacksLog &&
      warn('log-unusable', [], {
        what: t`etcd could not use the member’s log, so writes that were only in the log are missing.`,
        why: t`Reason: ${logProblem}`,
        isLoss: true,
      }),
    unread.length > 0 &&
      warn('data-unread', [], {
        what: t`Another member’s data could not be read, and may be newer.`,
        why: unread.join(' '),
        isLoss: true,
      }),
    canSplit &&
      (hasNewCa || lacksLog) &&
      warn('second-cluster', [], {
        what: t`Do not start ${names} again with the old disks.`,
        why: hasNewCa
          ? t`They do not trust the new CA, so they would not learn that they were removed. Clients with the old CA file could use them.`
          : t`They would not learn that they were removed, and could serve clients as a second cluster.`,
        isLoss: true,
      }),
  ];
}
