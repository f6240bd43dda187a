/** Renders a host's text files: the member's configuration and the files of its service manager. */
import { listMembers, withListedPeerUrls } from '../etcd/members.ts';
import { buildEnvironment, buildMemberSettings } from '../runtimes/settings.ts';
import type { RenderedFile } from '../runtimes/types.ts';
import { getAllowedNames } from './allowed-names.ts';
import { isCompactionLeftOut } from './compaction.ts';
import { getRevocations } from './revocation.ts';
import type { ClusterView, HostView } from './view.ts';

export interface MemberFiles {
  /** The member's configuration first. */
  files: RenderedFile[];
  /** The configuration as etcd's variables. */
  variables: Record<string, string>;
}

export function renderMemberFiles(cluster: ClusterView, view: HostView): MemberFiles {
  const { host, layout, runtime, goArch, version = '0.0.0' } = view;
  const { profile, allowed, observed } = cluster.input;
  const allowedNames = getAllowedNames(cluster, view);
  const { ports: revocations } = getRevocations(cluster);
  const built = buildMemberSettings(profile, host, {
    version,
    token: cluster.token,
    layout,
    allowedNames,
    joins: hasJoined(cluster, view),
    revocations,
    peerScheme: view.peerScheme,
    peers: allowed.isMidMove && withListedPeerUrls(listMembers(profile), observed?.members),
  });
  const settings = built.filter((setting) => !isCompactionLeftOut(cluster, view, setting));
  const environment = buildEnvironment(goArch, version);
  const hasRevocations = revocations.length > 0;
  const files = runtime.renderFiles({ cluster: profile.name, version, settings, environment, hasRevocations }, view);
  return { files, variables: runtime.readConfiguration(files[0]?.text ?? '')?.variables ?? {} };
}

/** After "member add" the cluster knows only a member's peer URL. Its name follows with its first start. */
const hasJoined = ({ input }: ClusterView, { hasStarted, current, member, newcomer }: HostView): boolean =>
  hasStarted
    ? current?.ETCD_INITIAL_CLUSTER_STATE === 'existing'
    : (newcomer && !input.allowed.newToken) ||
      input.observed?.members.some(({ name, peerUrls }) => name === '' && peerUrls.includes(member.peerUrl)) === true;
