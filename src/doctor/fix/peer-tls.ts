/** Commands that change peer URLs from http to https, in the order of {@link orderPeerTlsSteps}. */

import { posix } from 'node:path';
import { cleanLine } from '../../base/clean.ts';
import { isInitName } from '../../base/facts.ts';
import { t } from '../../base/language.ts';
import { quote, quoteAll } from '../../base/quote.ts';
import type { EffectiveSetting } from '../../etcd/effective-settings.ts';
import { formatMemberId } from '../../etcd/members.ts';
import { orderPeerTlsSteps, toHttps } from '../../etcd/peer-tls.ts';
import { toVariableName } from '../../etcd/setting.ts';
import { formatOnHost } from '../../hosts/service-commands.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { getMemberList } from '../queries.ts';
import type { Diagnosis } from '../types.ts';
import { describeService } from './service.ts';

export interface PeerTlsStep {
  /** Absent: a step on this computer. */
  member?: string;
  words: string;
  /** Flags without dashes, and their new values in the member's configuration. */
  settings: [flag: string, value: string][];
  commands: string[];
  /** Restart the member with its new settings and wait until it is healthy. */
  restart: boolean;
}

/** `files`: the existing or future paths of its peer certificate, key and CA. */
export interface PeerTlsMember {
  name: string;
  /** Hexadecimal, as in etcdctl. */
  id: string;
  peerUrls: readonly string[];
  listenPeerUrls: readonly string[];
  files: { cert: string; key: string; ca: string };
  restart: readonly string[];
}

/** @param etcdctl quoted start of every command: etcdctl with endpoints and credentials */
export function buildPeerTlsSteps(members: readonly PeerTlsMember[], etcdctl: string): PeerTlsStep[] {
  const order = orderPeerTlsSteps(
    // The id, because a member that never started has no name.
    members.map(({ id, peerUrls, listenPeerUrls }) => ({ name: id, listed: peerUrls, listening: listenPeerUrls })),
  );
  if (order.length === 0) return [];
  const healthy = `${etcdctl} endpoint health`;
  const of = new Map(members.map((each) => [each.id, each]));
  return [
    {
      words: t`Take a snapshot first as a precaution; the steps below do not change any data.`,
      settings: [],
      commands: [`${keepFirstEndpoint(etcdctl)} snapshot save before-peer-tls.db`],
      restart: false,
    },
    ...order.flatMap(({ name, does }) => {
      const member = of.get(name);
      if (member === undefined) return [];
      return does === 'dial' ? dialStep(member, healthy) : listenStep(member, healthy, etcdctl);
    }),
  ];
}

const dialStep = ({ name, files, restart }: PeerTlsMember, healthy: string): PeerTlsStep => ({
  member: name,
  words: t`Configure ${name} to connect to peers over TLS; it still listens without TLS. Its certificate must include its own address and the serverAuth and clientAuth usages.`,
  settings: [
    ['peer-cert-file', files.cert],
    ['peer-key-file', files.key],
    ['peer-trusted-ca-file', files.ca],
  ],
  commands: [...restart, healthy],
  restart: true,
});

const listenStep = (
  { name, id, peerUrls, listenPeerUrls, restart }: PeerTlsMember,
  healthy: string,
  etcdctl: string,
): PeerTlsStep => ({
  member: name,
  words: t`Configure ${name} to listen with TLS: update its URL in the cluster first, then in the member’s settings.`,
  settings: [
    ['listen-peer-urls', listenPeerUrls.map(toHttps).join(',')],
    ['initial-advertise-peer-urls', peerUrls.map(toHttps).join(',')],
    ['peer-client-cert-auth', 'true'],
  ],
  commands: [
    `${etcdctl} member update ${quote(id)} ${quote(`--peer-urls=${peerUrls.map(toHttps).join(',')}`)}`,
    ...restart,
    healthy,
  ],
  restart: true,
});

/** snapshot save accepts only one endpoint. With an IPv6 address the flag ends in a quote, which stays. */
const keepFirstEndpoint = (etcdctl: string): string => etcdctl.replace(/(--endpoints=[^\s,]+),[^\s']+/, '$1');

/** The peer URLs of the cluster's own member list; empty if no member reported it. */
export const listPeerUrls = (evidence: Evidence): string[] =>
  getMemberList(evidence).flatMap(({ peerUrls }) => peerUrls);

/** The steps for a cluster; empty if its member list is not known, or if all of its peer URLs are https. */
export function planPeerTls(evidence: Evidence): PeerTlsStep[] {
  const members = getMemberList(evidence).map(({ id, name, peerUrls }): PeerTlsMember => {
    const member = evidence.members.find((each) => isSameMember(each, name, peerUrls));
    const value = (flag: string) => valueIn(member, flag);
    const folder = posix.dirname(value('peer-cert-file') ?? value('cert-file') ?? '/etc/etcd/ssl/peer.pem');
    return {
      name: member?.name ?? name,
      id: formatMemberId(id),
      peerUrls,
      listenPeerUrls: value('listen-peer-urls')?.split(',') ?? peerUrls,
      files: {
        cert: value('peer-cert-file') ?? posix.join(folder, 'peer.pem'),
        key: value('peer-key-file') ?? posix.join(folder, 'peer-key.pem'),
        ca: value('peer-trusted-ca-file') ?? value('trusted-ca-file') ?? posix.join(folder, 'peer-ca.pem'),
      },
      restart: listRestartCommands(member),
    };
  });
  return buildPeerTlsSteps(members, buildEtcdctl(evidence));
}

const isSameMember = (member: MemberEvidence, name: string, peerUrls: readonly string[]): boolean =>
  valueIn(member, 'name') === name ||
  member.name === name ||
  (member.peerUrl !== undefined && peerUrls.includes(member.peerUrl));

const findMemberSetting = (member: MemberEvidence | undefined, flag: string): EffectiveSetting | undefined =>
  member?.settings.find((each) => each.flag === flag);
const valueIn = (member: MemberEvidence | undefined, flag: string): string | undefined =>
  findMemberSetting(member, flag)?.value || undefined;

/** A container is made again with its new settings, and the kubelet restarts a pod whose manifest has changed. */
function listRestartCommands(member: MemberEvidence | undefined): string[] {
  if (member === undefined || !isInitName(member.manager?.kind)) return [];
  const { reload, restart } = describeService(member);
  const commands = [reload, restart].filter((command) => command !== '');
  return member.login === undefined ? commands : [formatOnHost(member.login, commands, member.facts)];
}

function buildEtcdctl({ client, members }: Evidence): string {
  const flag = (name: string, file: { path: string } | undefined) =>
    file === undefined ? [] : [`${name}=${file.path}`];
  const endpoints = members.flatMap(({ clientUrl }) => clientUrl ?? []);
  return quoteAll([
    'etcdctl',
    ...(endpoints.length > 0 ? [`--endpoints=${endpoints.join(',')}`] : []),
    ...flag('--cacert', client?.ca),
    ...flag('--cert', client?.certificate),
    ...flag('--key', client?.key),
  ]);
}

/** Commands to copy: comments name the host and the settings in the form of the member's own configuration. */
export function formatPeerTlsCommands(steps: readonly PeerTlsStep[], evidence: Evidence): string[] {
  return steps.flatMap(({ member, words, settings, commands }) => [
    // A line break in a name or a value would end the comment and make the rest a command.
    ...[`# ${words}`, ...(settings.length > 0 ? settingLines(member ?? '', settings, evidence) : [])].map(cleanLine),
    ...commands,
  ]);
}

const ENDS = {
  flag: t`start it with these flags`,
  environment: t`set these variables`,
  'config-file': t`set these keys`,
};

function settingLines(name: string, settings: PeerTlsStep['settings'], evidence: Evidence): string[] {
  const member = evidence.members.find((each) => each.name === name);
  const known = findMemberSetting(member, 'listen-peer-urls') ?? findMemberSetting(member, 'name');
  const kind = known === undefined || known.kind === 'default' ? 'flag' : known.kind;
  const place = known === undefined || known.kind === 'default' ? '' : `, ${known.from.replace(/:\d+$/, '')}`;
  const line = ([flag, value]: [string, string]): string => {
    if (kind === 'environment') return `#   ${toVariableName(flag)}=${value}`;
    if (kind === 'flag') return `#   --${flag}=${value}`;
    const section = /^peer-(.+)$/.exec(flag)?.[1];
    return section === undefined ? `#   ${flag}: ${value}` : `#   peer-transport-security → ${section}: ${value}`;
  };
  return [`# on ${name}${place}: ${ENDS[kind]}`, ...settings.map(line)];
}

/** Replaces the catalog's general commands by the steps for this cluster. */
export function addPeerTlsCommands(diagnosis: Diagnosis, evidence: Evidence): Diagnosis {
  if (!diagnosis.findings.some(({ fix }) => fix.by === 'peer-tls')) return diagnosis;
  const commands = formatPeerTlsCommands(planPeerTls(evidence), evidence);
  if (commands.length === 0) return diagnosis;
  // A run of this program fixes a cluster with a profile.
  const steps = evidence.source === 'profile' ? ['etcd-wizard doctor PROFILE --fix'] : commands;
  return {
    ...diagnosis,
    findings: diagnosis.findings.map((finding) =>
      finding.fix.by === 'peer-tls' ? { ...finding, fix: { ...finding.fix, commands: steps } } : finding,
    ),
  };
}
