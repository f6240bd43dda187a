/**
 * A small model of a running cluster: which members vote, are up, and have which certificates. `find-hazard.ts` applies
 * a plan's actions to it. Pure.
 *
 * The model assumes that starts and repairs succeed. It leaves out trusted CAs, and actions that only one feature
 * defines, such as the drill's pause. The engine therefore checks the real quorum again before each restart.
 */

import { isIP } from 'node:net';
import { type EtcdMember, findListed, formatMemberId } from '../../etcd/members.ts';
import type { Names } from '../../pki/hostname.ts';
import { getPresentVersion } from '../archive-actions.ts';
import { hasAddress, listUrlHosts } from '../moves.ts';
import { isMemberStop } from '../stop-member.ts';
import type { Action, ActionOf } from '../types.ts';
import { type ClusterView, type HostView, inspectFile, isRunning } from '../view.ts';

export interface ModelMember {
  name: string;
  id?: string;
  /** Absent if its host takes no part in the run. */
  view?: HostView;
  votes: boolean;
  isRunning: boolean;
  /** It runs and takes part in the quorum. */
  isUp: boolean;
  /** The names and addresses at which clients reach it. */
  endpoints: string[];
  /** The endpoints that the member gets with its next start, if its configuration was written. */
  nextEndpoints?: string[];
  /** What its certificates are valid for; absent if unknown. */
  server?: Names;
  peer?: Names;
  version?: string;
}

export function buildModel(cluster: ClusterView): ModelMember[] {
  const { input, hosts, leaving } = cluster;
  const { members = [] } = input.observed ?? {};
  const { serving = [] } = cluster.present ?? {};
  const listedEntries = hosts.map(({ member }) => findListed(members, member));
  // For a member whose host takes no part in the run.
  const describeOther = ({ id, name, isLearner }: EtcdMember): ModelMember => {
    const isUp = serving.includes(name);
    return { id, name: name || formatMemberId(id), votes: !isLearner, isRunning: isUp, isUp, endpoints: [] };
  };
  return [
    ...hosts.map((view, index) => describeHost(cluster, view, listedEntries[index])),
    ...members.filter((each) => !listedEntries.includes(each)).map(describeOther),
    // `input.observed` omits the member that this run removes, but that member counts until its removal.
    ...(leaving ? [describeOther(leaving)] : []),
  ];
}

function describeHost({ input }: ClusterView, view: HostView, entry: EtcdMember | undefined): ModelMember {
  const { name, facts, layout, originalSetup } = view;
  const isUp = input.observed?.serving.includes(name) === true;
  // An adopted member with its original setup uses other files, so its certificates are unknown.
  const readCertificate = (role: 'server' | 'peer') =>
    originalSetup ? undefined : inspectFile(input, facts.files[layout.certificates[role].cert]);
  const configured = view.configuredVariables?.ETCD_ADVERTISE_CLIENT_URLS?.split(',');
  // Names are assumed to lead to the host. An IP address counts only if the host has it.
  const listReachable = (urls?: string[]) =>
    listUrlHosts(urls).filter((each) => isIP(each) === 0 || hasAddress(view, each));
  return {
    name,
    id: entry?.id,
    view,
    votes: entry?.isLearner === false,
    isRunning: isUp || isRunning(view),
    isUp,
    endpoints: listReachable(entry?.clientUrls),
    nextEndpoints: configured && listReachable(configured),
    server: readCertificate('server'),
    peer: readCertificate('peer'),
    version: getPresentVersion(view),
  };
}

const STOPPED = { isRunning: false, isUp: false };

/** @returns the members after the action */
export function applyAction(members: readonly ModelMember[], action: Action): ModelMember[] {
  if (action.kind === 'member-remove') return members.filter(({ id }) => id !== action.memberId);
  return members.map((member) => (member.name === action.host ? { ...member, ...getChange(member, action) } : member));
}

function getChange(member: ModelMember, action: Action): Partial<ModelMember> {
  switch (action.kind) {
    case 'member-promote':
      return { votes: true, isUp: member.isRunning };
    case 'stop-foreign':
      return isMemberStop(action) ? STOPPED : {};
    case 'old-address':
      return action.stops ? STOPPED : assumeRepaired(member);
    // A fix that the doctor has planned.
    case 'mend':
      return assumeRepaired(member);
    case 'files':
      return { ...writeFiles(member, action), ...(action.whileStopped && STOPPED) };
    case 'start':
    case 'restart':
      return {
        isRunning: true,
        isUp: true,
        endpoints: member.nextEndpoints ?? member.endpoints,
        version: member.view?.version,
      };
    default:
      return {};
  }
}

/**
 * Assumes that a fix brings a member up. The plan does not know why the member is down, and its service manager keeps
 * restarting it. If the fix does not help, the engine's own quorum check stops the run. This holds only for a member
 * that has run before: its host has the cluster's files and etcd's WAL.
 */
const assumeRepaired = ({ isUp, view }: ModelMember): Partial<ModelMember> => ({
  isUp: isUp || view?.hasStarted === true,
});

function writeFiles(member: ModelMember, { files, leaves: newCertificates }: ActionOf<'files'>): Partial<ModelMember> {
  const { view } = member;
  const writesConfiguration = view !== undefined && files.some(({ path }) => path === view.layout.confFile);
  // Every other kind of content is a certificate, a key, a CA file or a revocation list.
  const writesTlsFiles = files.some(({ content }) => content.kind !== 'text');
  return {
    server: newCertificates.find(({ role }) => role === 'server') ?? member.server,
    peer: newCertificates.find(({ role }) => role === 'peer') ?? member.peer,
    ...(writesConfiguration && { nextEndpoints: listUrlHosts([view.member.clientUrl]) }),
    ...(writesTlsFiles && assumeRepaired(member)),
  };
}
