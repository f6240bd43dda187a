/** Cause: the user writes that the database file stays large after deleting or compacting. */

import { t } from '../../../base/language.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { listSentences } from '../../queries.ts';
import type { Cause, Check } from '../types.ts';

const SIZE = /\b\d+(?:[.,]\d+)? ?(?:[MG]i?B?)\b/i;
const ABOUT_FILE = /\b(?:db|database|etcd|file|disk|dbsize|size)\b/i;
/** Old revisions are gone, or little is in use. */
const IS_COMPACTED = /\bcompact\w*|in[ _]use|\bdeleted\b|\bfree pages?\b/i;
const DOES_NOT_SHRINK =
  /\b(?:still|although|despite|even (?:after|though)|does(?: not|n['’]t) (?:\w+ )?(?:shrink|decrease|drop|go down|reduce|free|release)|not (?:shrinking|decreasing|released|reclaimed|freed)|free the space|keeps growing|same size|never shrinks)\b/i;

/** A database whose file stays large although little of it is used. */
const detectFreeSpace: Check = inPastedText((evidence) => {
  const { lines } = evidence;
  const sentences = listSentences(evidence);
  const sentenceWithSize = sentences.find((each) => SIZE.test(each) && ABOUT_FILE.test(each));
  const describesFreeSpace =
    sentences.some((each) => IS_COMPACTED.test(each)) && sentences.some((each) => DOES_NOT_SHRINK.test(each));
  const hasOtherFault = lines.some(
    ({ raw, isLoggedByEtcd }) =>
      /space exceeded|NOSPACE/.test(raw) || (isLoggedByEtcd === true && /panic|fatal|x509|no space left/.test(raw)),
  );
  if (sentenceWithSize === undefined || !describesFreeSpace || hasOtherFault) return [];
  return { text: t`You wrote: "${sentenceWithSize}"` };
});

export const spaceNotReleased: Cause = {
  id: 'space-not-released',
  family: 'data',
  title: t`The database file contains free space that only "defrag" reclaims`,
  explanation: t`After compaction, deleted keys and old revisions leave free pages in the file. etcd reuses them, so the file does not grow, but it never shrinks automatically. The whole file counts toward the quota.`,
  checks: [detectFreeSpace],
  instructions: [
    t`Compare "dbSize" with "dbSizeInUse" in the JSON output: the difference is free space.`,
    t`Defragment one member at a time, leader last: each stops responding while it runs. In a single-member cluster, this means a short outage.`,
    t`If dbSizeInUse is also large, something writes heavily or stores many keys: count them by prefix.`,
  ],
  commands: ['etcdctl endpoint status -w json', 'etcdctl --command-timeout=5m --endpoints=https://ADDRESS:2379 defrag'],
  approach: t`Compact to the current revision, defragment one member at a time, then disarm any alarm.`,
};
