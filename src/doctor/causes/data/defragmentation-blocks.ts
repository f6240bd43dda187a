import { t } from '../../../base/language.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { listSentences } from '../../queries.ts';
import type { Cause, Check } from '../types.ts';

const DEFRAGMENTS = /\bdefrag\w*/i;
const REPEATS =
  /\bcron\w*|\bevery (?:\w+ )?(?:minute|hour|night|day|\d)|\b(?:hourly|nightly|daily|scheduled|periodic\w*)\b/i;
const STANDS =
  /took too long|no leader|lost (?:the )?leader|deadline exceeded|timed out|apply request|unhealthy|connection refused/;
/** These errors have another cause than a paused member. */
const HAS_REASON = /x509: |no such host|no route to host|ID mismatch/;

/** A scheduled defragmentation blocks each member while it runs. */
const detectRepeatedDefragmentation: Check = inPastedText((evidence) => {
  const { lines } = evidence;
  const mention = listSentences(evidence).find((each) => DEFRAGMENTS.test(each) && REPEATS.test(each));
  const slow = lines.filter(({ raw, isProse }) => isProse !== true && STANDS.test(raw) && !HAS_REASON.test(raw));
  if (mention === undefined || slow.length === 0) return [];
  return { text: t`You write: "${mention}"`, lines: slow };
});

export const defragmentationBlocks: Cause = {
  id: 'defragmentation-blocks',
  family: 'data',
  title: t`A defragmentation stops the member that it works on, and it is run too often`,
  explanation: t`While etcd writes its file anew it answers nothing, for seconds with each gigabyte. If that member is the leader, the others elect a new one. Free pages are used again anyway, so it is seldom needed.`,
  checks: [detectRepeatedDefragmentation],
  instructions: [
    t`Defragment only if much of the file is free ("dbSize" far above "dbSizeInUse"), and at a quiet time: once a month is often too much already.`,
    t`Take one member after another, wait until it is healthy again, and take the leader last: move its leadership away before ("etcdctl move-leader").`,
    t`If the file is large and in use, find out what fills it: count the keys by prefix.`,
  ],
  commands: ['etcdctl endpoint status -w json', 'etcdctl endpoint status --cluster -w table'],
};
