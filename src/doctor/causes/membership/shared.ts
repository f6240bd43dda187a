/** Steps and phrases that causes of the "membership" family share. */

import { t } from '../../../base/language.ts';
import type { Evidence } from '../../evidence.ts';
import { detectManager } from '../../log/manager.ts';
import { memoizeByLog } from '../../log/whole-text.ts';
import { listSentences } from '../../queries.ts';

/** This and the next two are consecutive instructions for a member whose discovery URL cannot be used again. */
export const ASK_OTHERS = t`First check whether the other members have formed a cluster: ask one of them for its member list.`;
export const JOIN_WITHOUT_DISCOVERY = t`If they have, leave them alone and remove --discovery from this member’s settings: it only creates new clusters. Add the member with "member add" (if it is still listed but has no data, replace that entry), then start it with --initial-cluster and --initial-cluster-state=existing.`;
export const RESTART_DISCOVERY = t`Only if no cluster has formed yet: create a new URL for your cluster size and start all members with it. Each URL works only once.`;
export const ASK_PEER = 'etcdctl --endpoints=PEER:2379 member list';

/**
 * Whether a failed "etcdctl member" command came from a container's start script: the text is from a pod or container,
 * and shows no such command that the user typed.
 */
export const isOfStartScript = memoizeByLog(
  (lines) =>
    ['pod', 'container'].includes(detectManager(lines)?.kind ?? '') &&
    !lines.some(({ raw }) => /\betcdctl .*\bmember (?:remove|update|promote)\b/.test(raw)),
);

/** A mention of force-new-cluster as a flag, variable, key or in prose, unless it is disabled or negated. */
export const FORCE_NEW_CLUSTER =
  /(?<!(?:\b(?:not|never|without|no)|n['’]t) (?:\w+ ){0,2}-{0,2})force.new.cluster(?!["']?[=: ]+["']?false)/i;

export const PERMANENTLY_REMOVED = /permanently removed from the cluster|data-dir used by this member must be removed/;

export const MEMBER_WORDS = `(?:etcds?|nodes?|members?|masters?|servers?|machines?|hosts?|vms?|instances?|pods?|control[- ]planes?)`;

/** Words for a host that will not come back with its data. */
const GONE_WORDS = String.raw`(?:delet\w+|destroy\w+|terminated|wiped|formatted|dead|died|gone|for good|forever|burn(?:ed|t)|stolen|flooded|unrecoverable|irrecoverabl[ey]|no longer exists?|(?:un|re-?)install(?:ed|ing)?)`;
/** A word for a member near one of `GONE_WORDS`, in either order, or the uninstall script of K3s or RKE2. */
export const GONE_FOR_GOOD = new RegExp(
  String.raw`\b(?:k3s|rke2)-uninstall\b|\b${MEMBER_WORDS}\b[^.;]{0,60}?\b${GONE_WORDS}\b|\b${GONE_WORDS}\b[^.;]{0,30}?\b${MEMBER_WORDS}\b`,
  'i',
);

/** Finds a sentence in which the user says that a host is gone for good. */
export const findGoneForGood = (evidence: Evidence): string | undefined =>
  listSentences(evidence).find((each) => GONE_FOR_GOOD.test(each));
