import { t } from '../../../base/language.ts';
import { alarmIsOff } from '../../checks/contradictions.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { getSettingValue, listSentences } from '../../queries.ts';
import { type Cause, type Check, onlyIf } from '../types.ts';
import { detectAlarm } from './shared.ts';

const detectExceededQuota = detectAlarm('NOSPACE', (member) => {
  const quota = getSettingValue(member, 'quota-backend-bytes');
  const size = member.sample?.dbBytes;
  return `${member.name}${size === undefined ? '' : t`: ${size} bytes${quota === '' ? '' : t`, quota ${quota}`}`}`;
});

const IS_FULL = /database space exceeded|\bNOSPACE\b/;
const IS_DONE =
  /\b(?:defragmented|defragged|(?:ran|did|done|finished|after|executed|tried) (?:\w+ ){0,4}?defrag\w*)\b|Finished defragmenting etcd member/i;
const IS_DISARMED = /\balarm disarm\b|\bdisarm(?:ed|ing)\b/i;

/** etcd never disarms the alarm by itself, even after the database has shrunk. */
const detectLeftAlarm: Check = inPastedText((evidence) => {
  const { lines } = evidence;
  const full = lines.filter(({ raw, isProse }) => isProse !== true && IS_FULL.test(raw));
  const done = [...listSentences(evidence), ...lines.map(({ raw }) => raw)].find((each) => IS_DONE.test(each));
  if (full.length === 0 || done === undefined) return [];
  if (lines.some(({ raw }) => IS_DISARMED.test(raw))) return [];
  return {
    title: t`The space is free again, but the alarm NOSPACE still has to be disarmed`,
    text: [t`The text says: "${done}"`],
    isDecisive: true,
    lines: full,
    instructions: t`The alarm stays until it is disarmed, and etcd refuses writes that long. If it comes back at once, one member is still too large: compare the size of all, and defragment that one.`,
    commands: [
      onlyIf('quorum', 'etcdctl alarm disarm'),
      'etcdctl alarm list',
      'etcdctl endpoint status --cluster -w table',
    ],
  };
});

const RETURNS =
  /\b(?:alarm|nospace|error|it)\b[^.;]{0,60}\b(?:is back|came back|comes back|back again|returns?|returned|again|re-?appear\w*|raised again)\b/i;

/** One member over its own quota raises the alarm for all. */
const detectReturningAlarm: Check = inPastedText((evidence) => {
  const { lines } = evidence;
  const full = lines.filter(({ raw, isProse }) => isProse !== true && IS_FULL.test(raw));
  const sentences = listSentences(evidence);
  const back = sentences.find((each) => RETURNS.test(each));
  const isDisarmed = [...sentences, ...lines.map(({ raw }) => raw)].some((each) => IS_DISARMED.test(each));
  if (full.length === 0 || back === undefined || !isDisarmed) return [];
  return {
    title: t`The alarm NOSPACE comes back, because one member is still over its own quota`,
    text: t`You write: "${back}"`,
    isDecisive: true,
    lines: full,
    instructions: [
      t`Each member goes by its own --quota-backend-bytes, which is 2 GiB where it is not set, and one that is over it raises the alarm for all. Give all members the same value, and restart them one after another.`,
      t`Compare the size of all members. A compaction works for all of them, a defragmentation only for the one that was asked: defragment each that is still large. Then disarm the alarm once more.`,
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
  title: t`The database has reached its quota, so etcd accepts no more writes (alarm NOSPACE)`,
  explanation: t`etcd limits its database to 2 GiB, or to --quota-backend-bytes. At that size it raises an alarm and allows only reads and deletes. Remove old revisions (compact), release the space (defrag), then disarm the alarm manually. "endpoint health" fails, but certificates are not the reason.`,
  patterns: [
    { match: /database space exceeded|\bNOSPACE\b|exceeded backend quota|etcdserver: no space/, certainty: 'proved' },
  ],
  checks: [detectExceededQuota, detectLeftAlarm, detectReturningAlarm],
  ruledOutBy: [alarmIsOff],
  instructions: t`Compact to the present revision ("revision" in the JSON output; the table has only the raft index), defragment one member after another, disarm the alarm; then let it compact by itself (--auto-compaction-retention), or raise the quota (8 GiB at most is advised).`,
  commands: [
    'etcdctl endpoint status -w json',
    onlyIf('quorum', 'etcdctl compact REVISION'),
    onlyIf('quorum', 'etcdctl --command-timeout=60s defrag --cluster'),
    onlyIf('quorum', 'etcdctl alarm disarm'),
  ],
  approach: t`Compact to the current revision, defragment one member at a time, then disarm any alarm.`,
  remedies: {
    profile: {
      instructions: t`This deletes former values of keys, gives back unused space, one member after another, and clears the alarm. Then it shows what else fills the database.`,
      commands: ['etcd-wizard defrag PROFILE', 'etcd-wizard defrag PROFILE --usage'],
    },
  },
};
