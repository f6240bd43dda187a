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
    snapshots: readSnapshots(hosts, wanted),
    notify: readNotify(hosts, assumed),
  };
}

/** After an interruption, the hosts that still have the old settings have something to lose. */
function readSnapshots(hosts: readonly HostView[], wanted: Profile): Profile['snapshots'] {
  const found = hosts.flatMap(
    ({ facts }) => snapshotsSchema.safeParse(readSnapshotSettings(facts.files[SNAPSHOTS.settings]?.content)).data ?? [],
  );
  const toHours = (every = '') => Number.parseInt(every, 10) * (every.endsWith('d') ? 24 : 1);
  const { every = '' } = wanted.snapshots ?? {};
  const spelled = found.map((each) => (toHours(each.every) === toHours(every) ? { ...each, every } : each));
  return spelled.find((each) => !isDeepStrictEqual(each, wanted.snapshots)) ?? spelled[0];
}

function readNotify(hosts: readonly HostView[], { notify }: Profile): Profile['notify'] {
  const [found] = hosts.flatMap(({ facts }) => readNotifySettings(facts.files[NOTIFY.settings]?.content) ?? []);
  return found && { ...found, language: notify?.language ?? 'en' };
}

/** A flag that all members have. If the record disagrees, someone has edited their files, and the plan shows that as drift. */
function readExtraArgs(
  cluster: ClusterView,
  hosts: readonly HostView[],
  wanted: Profile,
  recorded: Profile | undefined,
) {
  const flags = { ...wanted.etcd.extraArgs };
  const [first] = hosts;
  if (first?.version === undefined || (!recorded && (hosts.length < 2 || !cluster.serves))) return flags;
  const rendered = renderMemberFiles(cluster, first).variables;
  const present = Object.keys(first.current ?? {}).filter((name) => name.startsWith('ETCD_') && !(name in rendered));
  const unknown = present.map((name) => name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'));
  for (const flag of unique([...Object.keys({ ...flags, ...recorded?.etcd.extraArgs }), ...unknown])) {
    const values = hosts.map(({ current }) => current?.[toVariableName(flag)]);
    const before = recorded ? recorded.etcd.extraArgs[flag]?.toString() : values[0];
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
  const kept = assumed.certificates.extraSans.filter(
    (name) => isSigned(name) || wanted.certificates.extraSans.includes(name),
  );
  // An external CA may add names of its own.
  if (signed.length < 2 || wanted.ca.source !== 'self-signed') return kept;
  const known = listLeafSpecs(assumed).flatMap(({ dnsNames, ipAddresses }) => [...dnsNames, ...ipAddresses]);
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
