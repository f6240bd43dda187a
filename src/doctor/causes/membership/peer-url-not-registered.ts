import { t } from '../../../base/language.ts';
import { formatMemberId, formatUrlHost } from '../../../etcd/members.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { checkMembers } from '../../checks/membership.ts';
import { listFacts } from '../../printed/later.ts';
import { isLoopback, parseUrl } from '../../queries.ts';
import { UPDATE_MEMBER, UPDATE_PEER_URLS } from '../remedies.ts';
import { type Cause, type Check, DOWN, ifOthersHealthy, onlyIf } from '../types.ts';

const JOINS = /control-plane-join|kubeadm join|\bmember add\b|\betcd cluster to be available/;

/** A value that is not a URL counts as local. */
const isLocal = (url = ''): boolean => isLoopback(parseUrl(url)?.host ?? 'localhost');

/** A loopback peer URL works for a single member, until a second one joins. */
const detectLoopbackPeer: Check = inPastedText(({ lines, printed = [], userContext = [] }) => {
  const list = listFacts(printed, 'memberList').at(-1)?.fact ?? [];
  const local = list.find(({ name, peerUrls }) => name !== '' && isLocal(peerUrls[0]));
  const others = list.filter((each) => each !== local && !isLocal(each.peerUrls[0]));
  const joins = lines.filter(({ raw }) => JOINS.test(raw) && !/localhost|127\.0\.0\.1/.test(raw));
  const isJoined = others.length > 0 || joins.length > 0 || userContext.some(({ event }) => event === 'member-added');
  if (local === undefined || !isJoined) return [];
  const client = parseUrl(local.clientUrls.find((url) => !isLocal(url)) ?? '');
  // ADDRESS would be filled with the listed peer URL, which is the wrong one.
  const url = client === undefined ? 'https://HOST:2380' : `${client.scheme}://${formatUrlHost(client.host)}:2380`;
  const isStuck = others.some(({ name }) => name === '') && list.length === 2;
  return {
    title: t`${local.name} is in the member list with ${local.peerUrls[0] ?? ''}, where no other host reaches it`,
    text: t`The member list has ${local.peerUrls[0] ?? ''} for ${local.name}. A start without --initial-advertise-peer-urls makes that, and a restore without it.`,
    hosts: [local.name],
    values: { url },
    lines: lines.filter(({ raw }) => JOINS.test(raw) || /context deadline|timed out/.test(raw)),
    instructions: isStuck
      ? [
          t`The second member was added already and cannot reach the first one. So there is no quorum, and the list cannot be changed. Copy the data directory of ${local.name} before anything else.`,
          t`${local.name} has to become a cluster of one again. If it comes from a snapshot, do that once more, with its own --name and --initial-advertise-peer-urls=${url}. Then join the other host.`,
        ]
      : [t`Give it the address at which the others reach it. Then let the other host join again.`],
    commands: isStuck ? [] : [`etcdctl member update ${formatMemberId(local.id)} --peer-urls={url}`],
  };
});

export const peerUrlNotRegistered: Cause = {
  id: 'peer-url-not-registered',
  family: 'membership',
  title: t`A member’s peer URL is not the one that the cluster knows`,
  explanation: t`The member list holds a peer URL for each member; the one that starts has another: a name for an address, http for https, an old address. K3s and RKE2 say so when the address of a server has changed.`,
  patterns: [
    {
      match:
        /PeerURLs: no match found|unmatched member while checking PeerURLs|(?:error validating peerURLs)(?!.{0,4000}member count is unequal)/,
      on: 'text',
      certainty: 'proved',
    },
    // K3s and RKE2 compare the member list with their own name and address at each start.
    {
      match:
        /this server is an? not a member of the etcd cluster\. Found \[(?<has>.{0,2000}?)\], expect: (?<name>[\w.-]{1,253})=/,
      when: (_line, { groups }) => ` ${groups?.has}`.includes(` ${groups?.name}=`),
    },
  ],
  checks: [checkMembers, detectLoopbackPeer],
  ruledOutBy: [etcdIsRunning],
  suggestedBy: { 'address-changed': 8, 'member-added': 4 },
  leadsTo: [...DOWN, 'listens-elsewhere', 'member-not-started'],
  instructions: [
    t`Make --initial-advertise-peer-urls the same as in the member list, or change that with "member update".`,
    t`K3s and RKE2 take the host’s address: give the host its old address back.`,
  ],
  commands: ['etcdctl member list', UPDATE_MEMBER],
  approach: t`Make the member’s peer URL and its entry in the member list match.`,
  remedies: {
    k3s: {
      instructions: [
        t`The server’s address has changed (a container gets a new one at each start unless its network gives it a fixed one). Give it its old address back.`,
        ifOthersHealthy(
          t`If it has a new address for good: delete this node in Kubernetes and let it join again with an empty server/db.`,
        ),
        onlyIf(
          'alone',
          t`If it has a new address for good: set node-ip in its configuration, stop the service, and start it once with --cluster-reset. It is the only server, and its data is kept.`,
        ),
      ],
    },
    profile: UPDATE_PEER_URLS,
  },
};
