/** Cause: the database has reached its quota, and the NOSPACE alarm blocks writes. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { alarmIsOff } from '../../checks/contradictions.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { canDefragment } from '../../fix/conditions.ts';
import { getSettingValue, listSentences } from '../../queries.ts';
import { type Cause, type Check, onlyIf } from '../types.ts';
import { detectAlarm } from './shared.ts';

const detectExceededQuota = detectAlarm('NOSPACE', (member) => {
  const quota = getSettingValue(member, 'quota-backend-bytes');
  const size = member.sample?.dbBytes;
  if (size === undefined) return member.name;
  const quotaNote = quota === '' ? '' : t`, quota ${quota}`;
  return member.name + t`: ${size} bytes${quotaNote}`;
});

const IS_FULL = /database space exceeded|\bNOSPACE\b/;
/** The text says that a defragmentation has been run. */
const DEFRAGMENTED = anyCaseOf([
  /\b(?:defragmented|defragged|(?:ran|did|done|finished|after|executed|tried) (?:\w+ ){0,4}?defrag\w*)\b/,
  'Finished defragmenting etcd member',
]);
const IS_DISARMED = /\balarm disarm\b|\bdisarm(?:ed|ing)\b/i;

/** Finds a text that mentions a defragmentation but no disarming: etcd never disarms the alarm by itself. */
const detectForgottenAlarm: Check = inPastedText((evidence) => {
  const { lines } = evidence;
  const fullLines = lines.filter(({ raw, isProse }) => isProse !== true && IS_FULL.test(raw));
  const defragMention = [...listSentences(evidence), ...lines.map(({ raw }) => raw)].find((each) =>
    DEFRAGMENTED.test(each),
  );
  if (fullLines.length === 0 || defragMention === undefined) return [];
  if (lines.some(({ raw }) => IS_DISARMED.test(raw))) return [];
  return {
    title: t`Space has been freed, but the NOSPACE alarm must still be disarmed`,
    text: [t`The text says: "${defragMention}"`],
    isDecisive: true,
    lines: fullLines,
    instructions: t`etcd rejects writes until the alarm is disarmed. If it comes back immediately, one member is still too large: compare all sizes and defragment that member.`,
    commands: [
      onlyIf('quorum', 'etcdctl alarm disarm'),
      'etcdctl alarm list',
      'etcdctl endpoint status --cluster -w table',
    ],
  };
});

/** The user writes that the alarm came back. */
const ALARM_RETURNS =
  /\b(?:alarm|nospace|error|it)\b[^.;]{0,60}\b(?:is back|came back|comes back|back again|returns?|returned|again|re-?appear\w*|raised again)\b/i;

/** Finds an alarm that came back after it was disarmed. One member over its own quota raises it for all. */
const detectReturningAlarm: Check = inPastedText((evidence) => {
  const { lines } = evidence;
  const fullLines = lines.filter(({ raw, isProse }) => isProse !== true && IS_FULL.test(raw));
  const sentences = listSentences(evidence);
  const returnMention = sentences.find((each) => ALARM_RETURNS.test(each));
  const isDisarmed = [...sentences, ...lines.map(({ raw }) => raw)].some((each) => IS_DISARMED.test(each));
  if (fullLines.length === 0 || returnMention === undefined || !isDisarmed) return [];
  return {
    title: t`The NOSPACE alarm keeps coming back because one member is still over its quota`,
    text: t`You wrote: "${returnMention}"`,
    isDecisive: true,
    lines: fullLines,
    instructions: [
      t`Each member enforces its own --quota-backend-bytes (default 2 GiB), and any member over it raises the alarm for all. Set the same value on all members and restart them one at a time.`,
      t`Compare the members’ sizes. Compaction applies to all members, but defragmentation only to the one you target: defragment each member that is still large. Then disarm the alarm again.`,
    ],
    commands: [
      'etcdctl endpoint status --cluster -w table',
      'etcdctl alarm list',
      onlyIf('quorum', 'etcdctl alarm disarm'),
    ],
  };
});

export const quotaExceeded: Cause = {
  id: 'quota-exceeded',
  family: 'data',
  title: t`The database has reached its quota, so etcd rejects writes (NOSPACE alarm)`,
  explanation: t`etcd limits its database to 2 GiB or --quota-backend-bytes. At that size, it raises an alarm and allows only reads and deletes. Remove old revisions (compact), reclaim the space (defrag), then disarm the alarm manually. "endpoint health" fails, but not because of certificates.`,
  patterns: [
    { match: /database space exceeded|\bNOSPACE\b|exceeded backend quota|etcdserver: no space/, certainty: 'proved' },
  ],
  checks: [detectExceededQuota, detectForgottenAlarm, detectReturningAlarm],
  ruledOutByLaterOutput: [alarmIsOff],
  instructions: t`Compact to the current revision ("revision" in the JSON output; the table shows only the raft index), defragment one member at a time and disarm the alarm; then enable auto-compaction (--auto-compaction-retention) or raise the quota (recommended maximum: 8 GiB).`,
  commands: [
    'etcdctl endpoint status -w json',
    onlyIf('quorum', 'etcdctl compact REVISION'),
    onlyIf('quorum', 'etcdctl --command-timeout=60s defrag --cluster'),
    onlyIf('quorum', 'etcdctl alarm disarm'),
  ],
  fixedBy: 'defrag',
  isFixable: canDefragment,
  approach: t`Compact to the current revision, defragment one member at a time, then disarm any alarm.`,
  remedies: {
    profile: {
      instructions: t`This deletes old revisions, reclaims unused space one member at a time and clears the alarm. It then shows what else fills the database.`,
      commands: ['etcd-wizard defrag PROFILE', 'etcd-wizard defrag PROFILE --usage'],
    },
  },
};
