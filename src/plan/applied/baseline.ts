/**
 * The settings that are in effect. The record has all of them, but may be missing, and releases up to 1.1 do not update it. So what the
 * hosts show comes first.
 */
import { isDeepStrictEqual } from 'node:util';
import { unique } from '../../base/unique.ts';
import { NOTIFY, SNAPSHOTS } from '../../etcd/host-timers.ts';
import { toVariableName } from '../../etcd/setting.ts';
import { readAccess } from '../../etcd/users.ts';
import { normalizeIp } from '../../pki/ip.ts';
import { checkExtraArgs } from '../../profile/extra-args.ts';
import type { Profile } from '../../profile/schema.ts';
import { snapshots as snapshotsSchema } from '../../profile/snapshots-schema.ts';
import { chainsTo, listLeafSpecs } from '../leaves.ts';
import { renderMemberFiles } from '../member-files.ts';
import { readNotifySettings, readSnapshotSettings } from '../timer-settings.ts';
import { type ClusterView, type HostView, inspectChain } from '../view.ts';

/** @param recorded by the members; absent: the wanted profile stands in for what the hosts do not show */
export function buildBaseline(cluster: ClusterView, wanted: Profile, recorded: Profile | undefined): Profile {
  const assumed = recorded ?? wanted;
  const hosts = cluster.hosts.filter((view) => view.configuredCluster === wanted.name);
  if (hosts.length === 0) return assumed;
  return {
    ...assumed,
    etcd: { ...assumed.etcd, extraArgs: readExtraArgs(cluster, hosts, wanted, recorded) },
    certificates: {
      ...assumed.certificates,
      extraSans: readExtraSans(cluster, hosts, wanted, assumed),
      clients: readClients(cluster, assumed),
    },
    snapshots: readSnapshots(hosts, wanted, assumed),
    notify: readNotify(hosts, assumed),
  };
}

/** After an interruption, the hosts that still have the old settings have something to lose. */
function readSnapshots(hosts: readonly HostView[], wanted: Profile, assumed: Profile): Profile['snapshots'] {
  const found = hosts.flatMap(
    ({ facts }) => snapshotsSchema.safeParse(readSnapshotSettings(facts.files[SNAPSHOTS.settings]?.content)).data ?? [],
  );
  const toHours = (every = '') => Number.parseInt(every, 10) * (every.endsWith('d') ? 24 : 1);
  const { every = '' } = wanted.snapshots ?? {};
  const spelled = found.map((each) => (toHours(each.every) === toHours(every) ? { ...each, every } : each));
  const others = spelled.filter((each) => !isDeepStrictEqual(each, wanted.snapshots));
  // A new member may be the only one with the profile's schedule.
  if (assumed.snapshots === undefined && others.length === 0 && found.length < hosts.length) return undefined;
  return others.find((each) => isDeepStrictEqual(each, assumed.snapshots)) ?? others[0] ?? spelled[0];
}

function readNotify(hosts: readonly HostView[], { notify }: Profile): Profile['notify'] {
  const [found] = hosts.flatMap(({ facts }) => readNotifySettings(facts.files[NOTIFY.settings]?.content) ?? []);
  return found && { ...found, language: notify?.language ?? 'en' };
}

/** A member runs well with these, and still rejects clients or peers. */
const HANDSHAKE_FLAGS = /^(?:cipher-suites|tls-.+|enable-grpc-gateway)$/;

/** Whether a value that all members have cannot be the fault that a fix is about. */
function isHarmless(hosts: readonly HostView[], flag: string, value: string | undefined): boolean {
  if (HANDSHAKE_FLAGS.test(flag)) return false;
  const running = hosts.flatMap(({ facts, foreign }) => facts.etcdProcesses.filter((each) => !foreign.includes(each)));
  return running.some(({ environment }) => environment[toVariableName(flag)] === value);
}

/**
 * The profile's settings for the etcd version that the host's file was written for. Defaults and names of flags differ between versions,
 * and must not pass for the user's own flags in an upgrade.
 */
function renderAsWritten(cluster: ClusterView, view: HostView): Record<string, string> {
  const { observed, state } = cluster.input;
  const { name, current = {}, facts } = view;
  const earlier = [observed?.versions?.[name], facts.etcd?.version, state.resolved?.versions?.[name]];
  const versions = unique([view.version, ...earlier.filter((version) => version !== undefined)]);
  const countDiffering = (variables: Record<string, string>) =>
    Object.keys({ ...variables, ...current }).filter((each) => variables[each] !== current[each]).length;
  return versions
    .map((version) => renderMemberFiles(cluster, { ...view, version }).variables)
    .reduce((best, each) => (countDiffering(each) < countDiffering(best) ? each : best));
}

/** A flag that all members have. If the record disagrees and the flag may be the fault, a fix takes it for drift. */
function readExtraArgs(
  cluster: ClusterView,
  hosts: readonly HostView[],
  wanted: Profile,
  recorded: Profile | undefined,
) {
  const flags = { ...wanted.etcd.extraArgs };
  const [first] = hosts;
  if (first?.version === undefined || (!recorded && (hosts.length < 2 || !cluster.serves))) return flags;
  const rendered = renderAsWritten(cluster, first);
  const present = Object.keys(first.current ?? {}).filter((name) => name.startsWith('ETCD_') && !(name in rendered));
  const unknown = present.map((name) => name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'));
  for (const flag of unique([...Object.keys({ ...flags, ...recorded?.etcd.extraArgs }), ...unknown])) {
    const values = hosts.map(({ current }) => current?.[toVariableName(flag)]);
    const isShared = hosts.length > 1 && values.every((value) => value === values[0]);
    const works = cluster.input.allowed.repairs ? isHarmless(hosts, flag, values[0]) : cluster.serves;
    const hostsDecide = isShared && works;
    if (hostsDecide && values[0] === rendered[toVariableName(flag)]) continue;
    const before = recorded && !hostsDecide ? recorded.etcd.extraArgs[flag]?.toString() : values[0];
    const agreeing = values.filter((value) => value === before).length;
    if (agreeing <= hosts.length / 2 || checkExtraArgs({ [flag]: before ?? '' }).length > 0) continue;
    if (before === undefined) delete flags[flag];
    else flags[flag] = before;
  }
  return flags;
}

/** The names in a member's server certificate, if this cluster's CA has signed it. */
export function listSignedNames({ input, cas }: ClusterView, { facts, layout }: HostView): string[] | undefined {
  const [leaf, ...chain] = inspectChain(input, facts.files[layout.certificates.server.cert]?.content ?? '');
  if (leaf === undefined || !cas.client?.some((ca) => chainsTo(leaf, ca, chain))) return undefined;
  return [...leaf.dnsNames, ...leaf.ipAddresses];
}

function readExtraSans(cluster: ClusterView, hosts: readonly HostView[], wanted: Profile, assumed: Profile): string[] {
  const signed = hosts.map((view) => listSignedNames(cluster, view)).filter((names) => names !== undefined);
  const isSigned = (name: string) =>
    signed.some((names) => names.includes(name.includes(':') ? normalizeIp(name) : name));
  const isWanted = (name: string) => wanted.certificates.extraSans.includes(name);
  const listed = unique([...assumed.certificates.extraSans, ...wanted.certificates.extraSans]);
  if (signed.length === 0) return assumed.certificates.extraSans.filter(isWanted);
  const own = listLeafSpecs({ ...assumed, certificates: { ...assumed.certificates, extraSans: [] } });
  const isOwn = (name: string) => own.some((leaf) => [...leaf.dnsNames, ...leaf.ipAddresses].includes(name));
  const kept = listed.filter(
    (name) => isSigned(name) && (assumed.certificates.extraSans.includes(name) || !isOwn(name)),
  );
  // One certificate does not tell its host's names from shared ones, but a renewal keeps both.
  const needed = cluster.input.allowed.renews && wanted.hosts.length === 1 ? 1 : 2;
  // An external CA may add names of its own.
  if (signed.length < needed || wanted.ca.source !== 'self-signed') return kept;
  const named = { ...assumed, certificates: { ...assumed.certificates, extraSans: kept } };
  const known = listLeafSpecs(named).flatMap(({ dnsNames, ipAddresses }) => [...dnsNames, ...ipAddresses]);
  const allowed = hosts.map(({ current }) => current?.ETCD_CLIENT_CERT_ALLOWED_HOSTNAME);
  const shared = (signed[0] ?? []).filter((name) => signed.every((names) => names.includes(name)));
  return [...kept, ...shared.filter((name) => !known.includes(name) && !allowed.includes(name))];
}

function readClients(
  { input: { observed }, serves }: ClusterView,
  assumed: Profile,
): Profile['certificates']['clients'] {
  const { clients } = assumed.certificates;
  if (!serves || observed === undefined) return clients;
  const limits = readAccess(observed.users);
  const format = (access: unknown[] = []) => `${access.map((each) => JSON.stringify(each)).sort()}`;
  const listed = clients.map(({ access, ...client }) => {
    const present = limits.get(client.commonName);
    if (present === undefined) return client;
    return { ...client, access: access && format(access) === format(present) ? access : present };
  });
  const others = [...limits].filter(([name]) => clients.every(({ commonName }) => commonName !== name));
  return [...listed, ...others.map(([commonName, access]) => ({ commonName, access }))];
}
