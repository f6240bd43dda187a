/** Decides which hosts a rescue has, and whether the cluster needs one. Changes nothing. */

import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { adviseNewAddresses, formatMoveCommand, listNewAddresses } from '../../base/moved-hosts.ts';
import { quote } from '../../base/quote.ts';
import { toUnreachableHosts } from '../../engine/host-errors.ts';
import { getQuorum, listMembers } from '../../etcd/members.ts';
import { sampleCluster } from '../../health/wait.ts';
import type { Transport } from '../../hosts/transport.ts';
import { formatRescueCommand } from '../../plan/recovery.ts';
import type { Profile } from '../../profile/schema.ts';
import { getLayout } from '../../runtimes/index.ts';
import { type ClusterState, readMemberAccess } from '../../state/cluster.ts';

export interface Survey {
  profile: Profile;
  state: ClusterState;
  /** The profile as the user typed it. */
  reference: string;
  without: readonly string[];
  over: string | undefined;
  /** A person reads the plan, which names the hosts that are left out. */
  asks: boolean;
  signal: AbortSignal;
}

/** @returns the hosts that are gone @throws WizardError if a rescue is the wrong thing to do, or needs the user's word */
export async function surveyHosts(
  opened: ReadonlyMap<string, Transport | WizardError>,
  survey: Survey,
): Promise<string[]> {
  const { profile, reference, without, over, asks } = survey;
  const transports = pickOpen(opened);
  const errors = new Map(
    [...opened].filter((entry): entry is [string, WizardError] => entry[1] instanceof WizardError),
  );
  const silent = toUnreachableHosts(errors).map(({ host, what }) => {
    // A host that refuses the login is not gone, and may have the newest data.
    if (what !== undefined) throw errors.get(host);
    return host;
  });
  const gone = profile.hosts.map(({ name }) => name).filter((name) => silent.includes(name) || without.includes(name));
  const doctor = `etcd-wizard doctor ${quote(reference)}`;
  if (transports.size === 0)
    throw new WizardError('connect', t`No host of ${profile.name} can be reached.`, {
      next: [t`Diagnose the problem:`, doctor],
    });
  await assertNoQuorum(transports, survey);
  const withData = await listHostsWithData(transports, survey);
  if (withData.length === 0)
    throw new WizardError('preflight', t`None of the reachable hosts has any data of ${profile.name}.`, {
      next: [
        t`Restore a backup, or the data directory from a dead host’s disk. To list the backups:`,
        `etcd-wizard snapshot list ${quote(reference)}`,
      ],
    });
  if (withData.length >= getQuorum(profile.hosts.length) && over === undefined)
    throw new WizardError(
      'preflight',
      t`${formatList(withData)} can still form a quorum, so no write needs to be lost.`,
      {
        next: [
          t`Repair the members:`,
          `${doctor} --fix`,
          t`If their data is damaged:`,
          formatRescueCommand(reference, gone, profile.name),
        ],
      },
    );
  if (!asks && gone.some((host) => !without.includes(host)))
    throw new WizardError('preflight', t`${formatList(silent)} cannot be reached.`, {
      why: t`If these hosts are only off, turn them on: no data is lost that way.`,
      next: [
        t`If they are gone for good, go on without them:`,
        formatRescueCommand(reference, gone, over),
        adviseNewAddresses(silent.length),
        formatMoveCommand(quote(reference), listNewAddresses(silent)),
      ],
    });
  return gone;
}

export const pickOpen = (opened: ReadonlyMap<string, Transport | WizardError>): Map<string, Transport> =>
  new Map([...opened].filter((entry): entry is [string, Transport] => !(entry[1] instanceof WizardError)));

async function assertNoQuorum(
  transports: ReadonlyMap<string, Transport>,
  { profile, state, reference }: Survey,
): Promise<void> {
  const access = await readMemberAccess(profile, state);
  const health = access && (await sampleCluster({ members: listMembers(profile), ...access, transports }));
  if (!health?.members.some(({ sample }) => sample.quorumRead)) return;
  throw new WizardError('preflight', t`${profile.name} has quorum, so it needs no rescue.`, {
    next: [t`To repair or replace a member:`, `etcd-wizard doctor ${quote(reference)}`],
  });
}

async function listHostsWithData(
  transports: ReadonlyMap<string, Transport>,
  { profile, signal }: Survey,
): Promise<string[]> {
  const found = [...transports].map(async ([name, transport]) => {
    const options = { args: [getLayout(profile, { name }).dataDir], privileged: true, signal, label: t`look for data` };
    return (await transport.exec('test -f "$1/member/snap/db"', options)).code === 0 ? name : [];
  });
  return (await Promise.all(found)).flat();
}
