/** Cause: the user mentions a scheduled defragmentation, and the log shows the stalls that it produces. */

import { t } from '../../../base/language.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { listSentences } from '../../queries.ts';
import type { Cause, Check } from '../types.ts';

const MENTIONS_DEFRAG = /\bdefrag\w*/i;
const MENTIONS_SCHEDULE =
  /\bcron\w*|\bevery (?:\w+ )?(?:minute|hour|night|day|\d)|\b(?:hourly|nightly|daily|scheduled|periodic\w*)\b/i;
const SIGN_OF_STALL =
  /took too long|no leader|lost (?:the )?leader|deadline exceeded|timed out|apply request|unhealthy|connection refused/;
/** These errors have another cause than a paused member. */
const HAS_OTHER_REASON = /x509: |no such host|no route to host|ID mismatch/;

/** A scheduled defragmentation blocks each member while it runs. */
const detectRepeatedDefragmentation: Check = inPastedText((evidence) => {
  const { lines } = evidence;
  const mention = listSentences(evidence).find((each) => MENTIONS_DEFRAG.test(each) && MENTIONS_SCHEDULE.test(each));
  const stallLines = lines.filter(
    ({ raw, isProse }) => isProse !== true && SIGN_OF_STALL.test(raw) && !HAS_OTHER_REASON.test(raw),
  );
  if (mention === undefined || stallLines.length === 0) return [];
  return { text: t`You wrote: "${mention}"`, lines: stallLines };
});

export const defragmentationBlocks: Cause = {
  id: 'defragmentation-blocks',
  family: 'data',
  title: t`Defragmentation runs too often and blocks the member each time`,
  explanation: t`While etcd rewrites its file, it stops responding for seconds per gigabyte. If that member is the leader, the others elect a new one. Free pages are reused anyway, so defragmentation is rarely needed.`,
  checks: [detectRepeatedDefragmentation],
  instructions: [
    t`Defragment only if much of the file is free ("dbSize" far above "dbSizeInUse"), and at a quiet time: even monthly is often too frequent.`,
    t`Defragment one member at a time, wait until it is healthy again and do the leader last, after transferring leadership ("etcdctl move-leader").`,
    t`If the file is large and in use, find out what fills it: count the keys by prefix.`,
  ],
  commands: ['etcdctl endpoint status -w json', 'etcdctl endpoint status --cluster -w table'],
};
