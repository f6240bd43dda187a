/** Commands that work on files, which etcdctl 3.6 has left to etcdutl. */

import { t } from '../../../../base/language.ts';
import { inPastedText } from '../../../checks/helpers.ts';
import { quoteLine } from '../../../engine/patterns.ts';
import type { Check } from '../../types.ts';

const MOVED = /(?:^|\s)(?<command>snapshot (?:restore|status)|defrag(?= .{0,400}--data-dir| --data-dir))\b/;
const REFUSED_FLAG =
  /^Error: unknown flag: --(?:data-dir|wal-dir|name|initial-cluster(?:-token)?|initial-advertise-peer-urls|skip-hash-check)$/;
/** Without an unknown flag, etcdctl prints the help of "snapshot" and exits with 0. */
const HELP = /^(?:snapshot - )?Manages etcd node snapshots$/;
/** The help of older versions, which also refuse these flags for "snapshot status". */
const OLD_HELP = /Restores an etcd member snapshot|Gets backend snapshot status/;

export const detectMovedCommand: Check = inPastedText(({ lines }) => {
  const typed = lines.find(({ raw }) => MOVED.test(raw) && !raw.includes('etcdutl'));
  const answers = lines.filter(({ raw }) => REFUSED_FLAG.test(raw) || HELP.test(raw));
  if (typed === undefined || answers.length === 0 || lines.some(({ raw }) => OLD_HELP.test(raw))) return [];
  const command = MOVED.exec(typed.raw)?.groups?.command;
  return {
    title: t`Since etcd 3.6, this command is in etcdutl instead of etcdctl`,
    text: [typed, ...answers.slice(0, 1)].map(quoteLine),
    isDecisive: true,
    lines: [typed, ...answers],
    values: {
      step: t`Run "etcdutl ${command}" with the same arguments, but without endpoints and certificates: it works on local files. etcdutl is in the etcd release archive.`,
    },
  };
});
