/**
 * Recognizes, in a pasted text, a cluster that waits for a member which was added but never started. A member counts
 * toward the quorum as soon as it is added.
 */

import { t } from '../../base/language.ts';
import { type Check, ifOthersHealthy, ifQuorumLost, type Remedy } from '../causes/types.ts';
import { quoteStatement } from '../context/support.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { memoizeByLog } from '../log/whole-text.ts';
import { inPastedText } from './helpers.ts';

/** Errors that only say that etcd did not respond. */
export const IS_SILENT = /deadline exceeded|timed? ?out|unhealthy|cluster is unavailable/i;
/** Errors with a more specific cause, or a member that joins an existing cluster. */
export const HAS_REASON = /x509|tls: |refused|no such host|no route|denied|flag provided|state[= ]["']?existing/i;

/**
 * A vote request from a cluster that has never had a leader. At the first start, the Raft log gets one entry of term 1
 * for each member, and the first leader adds one of a later term (raft, Bootstrap and becomeLeader).
 */
export const NEVER_LED = /\[logterm: 1, index: (?<size>[2-9])\] sent (?:Msg(?:Pre)?Vote|vote) request/;

/** Whether the cluster has never had a leader, as when only the first of several members was started. */
export const hasNeverLed = memoizeByLog((lines) => lines.some(({ raw }) => NEVER_LED.test(raw)));

/** Whether the user asks for help but the text shows no error, so that a pasted member list is all there is to go on. */
export const isListTheOnlyEvidence = ({ lines, userContext = [] }: Evidence): boolean =>
  userContext.some(({ event }) => event === 'complains' || event === 'asks') &&
  !lines.some(
    ({ raw, error, level }) =>
      error !== '' ||
      /error|fatal/.test(level ?? '') ||
      HAS_REASON.test(raw) ||
      IS_SILENT.test(raw) ||
      /^Error\b/.test(raw),
  );

/**
 * Whether a member that once had a leader asks exactly one peer for votes, and that peer has never answered. The text
 * must also show that the peer is unreachable, or that a member was added.
 */
export const isOnlyPeerSilent = memoizeByLog((lines: readonly LogLine[]) => {
  const askedPeers = lines.flatMap(
    ({ raw }) => /sent (?:Msg(?:Pre)?Vote|vote) request to ([0-9a-f]{8,16})/.exec(raw)?.[1] ?? [],
  );
  const [peer = ''] = askedPeers;
  const linesAboutPeer = lines.filter(({ raw }) => raw.includes(peer));
  const isPeerUnreachable = linesAboutPeer.some(({ raw }) => /could not connect|detected unhealthy/.test(raw));
  return (
    askedPeers.length > 0 &&
    !hasNeverLed(lines) &&
    askedPeers.every((each) => each === peer) &&
    (isPeerUnreachable || lines.some(({ raw }) => /\bmember add\b/.test(raw))) &&
    !linesAboutPeer.some(({ raw }) => raw.includes('became active') || raw.includes(`VoteResp from ${peer}`))
  );
});

const KUBEADM_REMEDY: Remedy = {
  instructions: [
    t`On the host that joined, fix what stopped it (a full disk, a missing image) and let its kubelet start etcd: the manifest, /etc/kubernetes/manifests/etcd.yaml, needs --initial-cluster-state=existing and both members in --initial-cluster. Once it is running, a leader is elected and the API server works again.`,
    ifOthersHealthy(
      t`Only then can you remove it, if you do not want it: "kubeadm reset" on that host removes it from etcd.`,
    ),
    t`If it cannot run, back up /var/lib/etcd on the first host before you do anything else. That is the only copy of the data.`,
    ifQuorumLost(
      t`Then add --force-new-cluster to the first host’s manifest: it keeps the data and becomes a single-member cluster. Remove the flag once etcd responds.`,
    ),
  ],
  commands: ['sudo crictl ps -a --name etcd', 'sudo cat /etc/kubernetes/manifests/etcd.yaml', 'df -h /var/lib'],
};

/** The user says that a second member was just added to a single-member cluster, and it does not run. */
export const detectJoinedAndGone: Check = inPastedText(({ lines, userContext = [] }) => {
  const added = userContext.find(({ event }) => event === 'member-added');
  const voteRequest = lines.find(({ raw }) => /sent (?:Msg(?:Pre)?Vote|vote) request to/.test(raw));
  if (added === undefined || voteRequest === undefined || !isOnlyPeerSilent(lines)) return [];
  const usesKubeadm = lines.some(({ raw }) =>
    /\bkubeadm\b|\bcontrol[- ]?planes?\b|\bkubelet\b|\/etc\/kubernetes/i.test(raw),
  );
  return {
    title: t`The second member is not running, and a two-member cluster needs both`,
    text: [quoteStatement(added), quoteLine(voteRequest)],
    lines: lines.filter(
      ({ raw, isProse }) => isProse !== true && /candidate|Vote|election|could not connect|refused/.test(raw),
    ),
    ...(usesKubeadm && { ...KUBEADM_REMEDY }),
  };
});
