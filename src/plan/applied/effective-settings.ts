/**
 * Reads the effective settings: those that the cluster runs with now, in the form of a profile. The record, a file
 * that each run leaves on the members, has all of them. But it may be missing or outdated, so wherever the hosts
 * show a setting, that value counts. Other fields come from the record.
 */
import { isDeepStrictEqual } from 'node:util';
import { uniq } from 'es-toolkit/array/uniq';
import { NOTIFY, SNAPSHOTS } from '../../etcd/host-timers.ts';
import { toVariableName } from '../../etcd/setting.ts';
import { readAccess } from '../../etcd/users.ts';
import { normalizeIp } from '../../pki/ip.ts';
import { checkExtraArgs } from '../../profile/extra-args.ts';
import type { Profile } from '../../profile/schema.ts';
import { snapshots as snapshotsSchema } from '../../profile/snapshots-schema.ts';
import { isRenewal, isRepair } from '../allowed.ts';
import { chainsTo, listLeafSpecs } from '../leaves.ts';
import { renderMemberFiles } from '../member-files.ts';
import { readNotifySettings, readSnapshotSettings } from '../timer-settings.ts';
import { type ClusterView, type HostView, inspectChain } from '../view.ts';

/**
 * @param recordedSettings the settings in the record. If absent, the wanted profile supplies what the hosts do not show
 */
export function readEffectiveSettings(
  cluster: ClusterView,
  wantedProfile: Profile,
  recordedSettings: Profile | undefined,
): Profile {
  const assumedSettings = recordedSettings ?? wantedProfile;
  // Only hosts whose present configuration was written for this cluster can show its settings.
  const hosts = cluster.hosts.filter((view) => view.configuredCluster === wantedProfile.name);
  if (hosts.length === 0) return assumedSettings;
  return {
    ...assumedSettings,
    etcd: { ...assumedSettings.etcd, extraArgs: readExtraArgs(cluster, hosts, wantedProfile, recordedSettings) },
    certificates: {
      ...assumedSettings.certificates,
      extraSans: readExtraSans(cluster, hosts, wantedProfile, assumedSettings),
      clients: readClients(cluster, assumedSettings),
    },
    snapshots: readSnapshots(hosts, wantedProfile, assumedSettings),
    notify: readNotify(hosts, assumedSettings),
  };
}

const toHours = (every = ''): number => Number.parseInt(every, 10) * (every.endsWith('d') ? 24 : 1);

/**
 * The backup schedule. After an interrupted run the hosts may disagree. Then a schedule other than the wanted one
 * counts, so that the plan still reports the change and any backups that it deletes.
 */
function readSnapshots(
  hosts: readonly HostView[],
  wantedProfile: Profile,
  assumedSettings: Profile,
): Profile['snapshots'] {
  const { every: wantedInterval = '' } = wantedProfile.snapshots || {};
  const schedules = hosts.flatMap(({ facts }) => {
    const schedule = snapshotsSchema.safeParse(readSnapshotSettings(facts.files[SNAPSHOTS.settings]?.content)).data;
    if (schedule === undefined) return [];
    // "24h" and "1d" are no difference.
    return toHours(schedule.every) === toHours(wantedInterval) ? { ...schedule, every: wantedInterval } : schedule;
  });
  const otherSchedules = schedules.filter((each) => !isDeepStrictEqual(each, wantedProfile.snapshots));
  // If the record has no schedule, and only some hosts (such as a new member) have the wanted one, it is not in effect
  // yet.
  const isOnlyOnNewHosts = otherSchedules.length === 0 && schedules.length < hosts.length;
  if (!assumedSettings.snapshots && isOnlyOnNewHosts) return assumedSettings.snapshots;
  // The recorded schedule is gone from the hosts. If the user wants that, a run has turned it off.
  if (schedules.length === 0 && wantedProfile.snapshots === false) return false;
  const recordedSchedule = otherSchedules.find((each) => isDeepStrictEqual(each, assumedSettings.snapshots));
  return recordedSchedule ?? otherSchedules[0] ?? schedules[0];
}

function readNotify(hosts: readonly HostView[], { notify }: Profile): Profile['notify'] {
  const [alerts] = hosts.flatMap(({ facts }) => readNotifySettings(facts.files[NOTIFY.settings]?.content) ?? []);
  // The hosts do not store the name of the alerts' language.
  return alerts && { ...alerts, language: notify?.language ?? 'en' };
}

/** With a wrong value for one of these flags, a member runs well but rejects clients or peers. */
const HANDSHAKE_FLAGS = /^(?:cipher-suites|tls-.+|enable-grpc-gateway)$/;

/**
 * Whether a repair (`doctor --fix`) can rule out this value of a flag as the fault, because a member runs with it.
 * Foreign processes are not members.
 */
function isHarmless(hosts: readonly HostView[], flag: string, value: string | undefined): boolean {
  if (HANDSHAKE_FLAGS.test(flag)) return false;
  const running = hosts.flatMap(({ facts, foreignProcesses }) =>
    facts.etcdProcesses.filter((each) => !foreignProcesses.includes(each)),
  );
  return running.some(({ environment }) => environment[toVariableName(flag)] === value);
}

/**
 * Renders the profile as etcd's variables, for the etcd version that the host's file was written for. Defaults and
 * names of flags differ between versions, and must not pass for the user's own flags in an upgrade.
 */
function renderAsWritten(cluster: ClusterView, view: HostView): Record<string, string> {
  const { observed, state } = cluster.input;
  const { name, configuredVariables = {}, facts } = view;
  // The version that the member runs, the installed one, and the one that an earlier run recorded.
  const earlierVersions = [observed?.versions?.[name], facts.etcd?.version, state.resolved?.versions?.[name]];
  const versions = uniq([view.version, ...earlierVersions.filter((version) => version !== undefined)]);
  const countDiffering = (variables: Record<string, string>) =>
    Object.keys({ ...variables, ...configuredVariables }).filter(
      (each) => variables[each] !== configuredVariables[each],
    ).length;
  // The file does not name its version, so the rendering that is closest to it is taken.
  return versions
    .map((version) => renderMemberFiles(cluster, { ...view, version }).variables)
    .reduce((best, each) => (countDiffering(each) < countDiffering(best) ? each : best));
}

/**
 * etcd's extra flags. A value that all members share counts as a setting if the cluster works with it. Any other value that differs from
 * the record is drift, such as a manual edit, which the run corrects.
 */
function readExtraArgs(
  cluster: ClusterView,
  hosts: readonly HostView[],
  wantedProfile: Profile,
  recordedSettings: Profile | undefined,
) {
  const flags = { ...wantedProfile.etcd.extraArgs };
  const [firstHost] = hosts;
  if (firstHost?.version === undefined) return flags;
  // Without a record, only two or more hosts of a serving cluster can tell a setting from drift.
  if (!recordedSettings && (hosts.length < 2 || !cluster.serves)) return flags;
  const wantedVariables = renderAsWritten(cluster, firstHost);
  const flagsOnlyOnHost = Object.keys(firstHost.configuredVariables ?? {})
    .filter((name) => name.startsWith('ETCD_') && !(name in wantedVariables))
    .map((name) => name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'));
  for (const flag of uniq([...Object.keys({ ...flags, ...recordedSettings?.etcd.extraArgs }), ...flagsOnlyOnHost])) {
    const values = hosts.map(({ configuredVariables }) => configuredVariables?.[toVariableName(flag)]);
    const [firstValue] = values;
    const isSameOnAllHosts = hosts.length > 1 && values.every((value) => value === firstValue);
    const isWorking = isRepair(cluster.input) ? isHarmless(hosts, flag, firstValue) : cluster.serves;
    const isSetting = isSameOnAllHosts && isWorking;
    // The hosts already have the wanted value.
    if (isSetting && firstValue === wantedVariables[toVariableName(flag)]) continue;
    // Drift is ignored in favor of the recorded value. The result counts only if most hosts have it.
    const effectiveValue =
      recordedSettings && !isSetting ? recordedSettings.etcd.extraArgs[flag]?.toString() : firstValue;
    const hasMajority = values.filter((value) => value === effectiveValue).length > hosts.length / 2;
    const isValidInProfile = checkExtraArgs({ [flag]: effectiveValue ?? '' }).length === 0;
    if (!hasMajority || !isValidInProfile) continue;
    if (effectiveValue === undefined) delete flags[flag];
    else flags[flag] = effectiveValue;
  }
  return flags;
}

/** The names in a member's server certificate, if this cluster's CA has signed it. */
export function listSignedNames({ input, cas }: ClusterView, { facts, layout }: HostView): string[] | undefined {
  const [leaf, ...chain] = inspectChain(input, facts.files[layout.certificates.server.cert]?.content ?? '');
  if (leaf === undefined || !cas.client?.some((ca) => chainsTo(leaf, ca, chain))) return undefined;
  return [...leaf.dnsNames, ...leaf.ipAddresses];
}

/** The names that the members' certificates have with these extra names. */
function listCertificateNames(settings: Profile, extraSans: string[]): string[] {
  const leaves = listLeafSpecs({ ...settings, certificates: { ...settings.certificates, extraSans } });
  return leaves.flatMap(({ dnsNames, ipAddresses }) => [...dnsNames, ...ipAddresses]);
}

/** The extra names that the members' server certificates really have. */
function readExtraSans(
  cluster: ClusterView,
  hosts: readonly HostView[],
  wantedProfile: Profile,
  assumedSettings: Profile,
): string[] {
  const assumedNames = assumedSettings.certificates.extraSans;
  const wantedNames = wantedProfile.certificates.extraSans;
  const namesByCertificate = hosts.map((view) => listSignedNames(cluster, view)).filter((names) => names !== undefined);
  // No certificate shows a name, so a name that is no longer wanted does not count as being in effect.
  if (namesByCertificate.length === 0) return assumedNames.filter((name) => wantedNames.includes(name));

  const isSigned = (name: string) =>
    namesByCertificate.some((names) => names.includes(name.includes(':') ? normalizeIp(name) : name));
  // A certificate has its host's own names anyway, so they do not show that a new extra name was applied.
  const standardNames = listCertificateNames(assumedSettings, []);
  const confirmedNames = uniq([...assumedNames, ...wantedNames])
    .filter(isSigned)
    .filter((name) => assumedNames.includes(name) || !standardNames.includes(name));

  // A name that no profile lists counts, too, if all certificates have it. That takes two certificates, to tell a
  // host's own names from shared ones. One is enough for the renewal of a single member, which keeps both kinds.
  const minCertificates = isRenewal(cluster.input) && wantedProfile.hosts.length === 1 ? 1 : 2;
  // An external CA may add names of its own.
  if (namesByCertificate.length < minCertificates || wantedProfile.ca.source !== 'self-signed') return confirmedNames;
  const explainedNames = [
    ...listCertificateNames(assumedSettings, confirmedNames),
    // Certificates also get the name that the client port requires (`ca.allowedNames`), which is no extra name.
    ...hosts.map(({ configuredVariables }) => configuredVariables?.ETCD_CLIENT_CERT_ALLOWED_HOSTNAME),
  ];
  const [firstNames = []] = namesByCertificate;
  const sharedNames = firstNames.filter((name) => namesByCertificate.every((names) => names.includes(name)));
  return [...confirmedNames, ...sharedNames.filter((name) => !explainedNames.includes(name))];
}

/** The clients, each with the key prefixes to which etcd's users and roles limit it now. */
function readClients(
  { input: { observed }, serves }: ClusterView,
  assumedSettings: Profile,
): Profile['certificates']['clients'] {
  const { clients } = assumedSettings.certificates;
  if (!serves || observed === undefined || observed.usersProblem !== undefined) return clients;
  const limits = readAccess(observed.users);
  const toComparable = (access: unknown[] = []) => `${access.map((each) => JSON.stringify(each)).sort()}`;
  const listedClients = clients.map(({ access, ...client }) => {
    const effectiveAccess = limits.get(client.commonName);
    if (effectiveAccess === undefined) return client;
    return {
      ...client,
      // The profile's own list is kept if only its order differs, so that no change is reported.
      access: access && toComparable(access) === toComparable(effectiveAccess) ? access : effectiveAccess,
    };
  });
  const unlistedClients = [...limits].filter(([name]) => clients.every(({ commonName }) => commonName !== name));
  return [...listedClients, ...unlistedClients.map(([commonName, access]) => ({ commonName, access }))];
}
