/**
 * A withheld host was reported stolen, or was missing after a theft, and gets no SSH login. This file lists and records
 * such hosts; `src/hosts/withheld.ts` refuses them.
 */

import { t } from '../base/language.ts';
import { quote } from '../base/quote.ts';
import type { CommandIo } from '../frontends/io.ts';
import type { WithheldHost } from '../hosts/withheld.ts';
import type { LoadedProfile } from '../profile/store.ts';
import type { ClusterState } from '../state/cluster.ts';
import { listClusters, readWithheld, saveHostFile, type WithheldRecord } from '../state/withheld.ts';
import type { SharedRecord, Suspect } from './shared-record.ts';

type WithheldIo = Pick<CommandIo, 'paths' | 'stolen'>;

/** The profile of the current run, which may not be a saved one. */
export interface ProfileAtHand {
  profile: LoadedProfile;
  /** As typed by the user. */
  profileName: string;
}

/**
 * Lists the withheld hosts of every cluster on this computer, because the same host may be reached through another
 * profile, or without one.
 */
export async function listWithheldHosts(
  io: WithheldIo,
  shared: SharedRecord,
  run?: ProfileAtHand,
): Promise<WithheldHost[]> {
  // Saves what other computers have reported.
  const suspects = (await shared.merge()).map(describeSuspect);
  const clusters = await listClusters(io.paths);
  const lists = clusters.map(async (cluster) => {
    const ownRun = run?.profile.profile.name === cluster ? run : undefined;
    const records = await readWithheld(io.paths, cluster, ownRun?.profile.profile.hosts);
    return records.map((record) => describeRecord(record, ownRun?.profileName));
  });
  const recorded = [...(await Promise.all(lists)).flat(), ...suspects];
  // A host that the user reports as stolen in this run is not recorded yet.
  if (io.stolen === undefined) return recorded;
  const { cluster, host, profileName } = io.stolen;
  return [...recorded, describeRecord({ cluster, host, isSaved: true, isMember: true }, profileName)];
}

const describeSuspect = ({ cluster, host, reportedBy }: Suspect): WithheldHost => ({
  ...host,
  // A successor may have the name.
  isMember: false,
  why: t`${reportedBy} lists ${host.name} (${host.address}) as stolen. Most members have not confirmed that.`,
  next: [
    t`If it was stolen, remove it:`,
    `etcd-wizard member remove ${quote(cluster)} ${host.name}`,
    t`If you let it back in on another computer, run a replay there. If you never reported it, ${reportedBy} may be compromised:`,
    `etcd-wizard certs rotate-ca ${quote(cluster)} --stolen`,
  ],
});

function describeRecord(record: WithheldRecord, profileName: string | undefined): WithheldHost {
  const { cluster, host, isSaved, isMember, file } = record;
  const why = t`${host.name} of ${cluster} (${host.address}) was reported stolen, or was missing after a theft.`;
  if (!isMember && file !== undefined) {
    const next = [t`If you have it back, or another machine has its address, delete the record:`, `rm ${quote(file)}`];
    return { ...host, isMember, why, next };
  }
  const profileArg = quote(profileName ?? (isSaved ? cluster : 'PROFILE_FILE'));
  const next = [
    t`If it was stolen, remove it:`,
    `etcd-wizard member remove ${profileArg} ${host.name}`,
    t`If it is yours, run this in a terminal, without --yes:`,
    // Without --plain the app would open, and its doctor cannot readmit a withheld host.
    `etcd-wizard doctor ${profileArg} --fix --plain`,
  ];
  return { ...host, isMember, why, next };
}

/**
 * Records the host that the user has reported stolen. Withheld members are recorded by name; one that is no longer a
 * member afterward gets a file with its address. Call this as soon as a plan is accepted.
 * @param joining new members, which may take the names of withheld ones
 */
export async function recordWithheld(
  io: WithheldIo,
  state: ClusterState,
  { profile }: LoadedProfile,
  joining: readonly string[] | undefined,
): Promise<void> {
  const staysMember = (name: string) => !joining?.includes(name) && profile.hosts.some((host) => host.name === name);
  const records = await readWithheld(io.paths, profile.name);
  // Hosts that already have such a file need nothing more.
  const hosts = records.filter(({ file }) => file === undefined).map(({ host }) => host);
  if (io.stolen) hosts.push(io.stolen.host);
  if (hosts.length === 0) return;
  for (const host of hosts) {
    if (!staysMember(host.name)) await saveHostFile(io.paths, profile.name, host);
  }
  await state.saveWithheld((names) => [...names, ...hosts.map(({ name }) => name)].filter(staysMember));
}
