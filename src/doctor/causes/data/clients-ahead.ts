/** Cause: after a restore, clients still wait for revisions that the restored cluster has not reached. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteStatement } from '../../context/support.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Cause, Check } from '../types.ts';

/** Errors about revisions, or the user's report that clients or Kubernetes controllers no longer react to changes. */
const SIGN_OF_STALE_CLIENT = anyCaseOf([
  /required revision (?:has been compacted|is a future revision)/,
  'Too large resource version',
  /resourceVersion .{0,60}(?:too (?:old|large)|higher)/,
  /(?:don['’]?t|not|never|no longer) (?:see|get|notice|receive)\w* (?:any |the )?(?:new |further )?(?:updates?|changes|events?)/,
  /until (?:I|we|they are|it is) restart/,
  /(?:do(?:es)?(?:n['’]t| not)|no longer|not) (?:create|start|schedule|delete|reconcile|update|scale)\w* (?:\w+ ){0,2}?(?:pods?|replicasets?|deployments?|objects?|endpoints?|services?)/,
  /(?:pods?|deployments?|replicasets?|services?) (?:are|is|do|does|get)(?:n['’]t| not| never) (?:being )?(?:created?|scheduled?|updated?|started?|show\w*)/,
  /no (?:new )?(?:replicasets?|pods?) (?:\w+ ){0,2}?(?:shows?|appears?|created|come)/,
]);

/** Clients that have seen newer revisions than the restored cluster has miss changes until they restart. */
const detectClientsAhead: Check = inPastedText(({ lines, userContext = [] }) => {
  const restoreMention = userContext.find(({ event }) => event === 'restored');
  const staleLines = lines.filter(({ raw }) => SIGN_OF_STALE_CLIENT.test(raw));
  const [line] = staleLines;
  // A cluster that does not run has a different problem.
  const isDown = lines.some(({ raw }) => /connection refused|no leader|panic: |ID mismatch/i.test(raw));
  if (restoreMention === undefined || line === undefined || isDown) return [];
  return { text: [quoteStatement(restoreMention), quoteLine(line)], lines: staleLines };
});

export const clientsAhead: Cause = {
  id: 'clients-ahead',
  family: 'data',
  title: t`Clients still use revisions from before the restore and miss changes`,
  explanation: t`etcd numbers its changes, and clients wait for revisions after the last one they saw. A restored cluster starts at the snapshot’s revision. Until it passes the old revision, these clients receive nothing.`,
  checks: [detectClientsAhead],
  instructions: [
    t`Restart etcd’s clients so that they reread everything; etcd itself is fine. In Kubernetes, restart all API servers first, then controller managers, schedulers, kubelets and operators that watch objects.`,
    t`To avoid this on the next restore, use etcdutl 3.6 with --bump-revision 1000000000 --mark-compacted.`,
  ],
};
