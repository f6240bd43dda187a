/** A check for the cause `request-wrong`: the user ran etcdctl for a file command that etcd 3.6 moved to etcdutl. */

import { t } from '../../../../base/language.ts';
import { inPastedText } from '../../../checks/helpers.ts';
import { quoteLine } from '../../../engine/patterns.ts';
import type { Check } from '../../types.ts';

const MOVED_COMMAND = /(?:^|\s)(?<command>snapshot (?:restore|status)|defrag(?= .{0,400}--data-dir| --data-dir))\b/;
const REFUSED_FLAG =
  /^Error: unknown flag: --(?:data-dir|wal-dir|name|initial-cluster(?:-token)?|initial-advertise-peer-urls|skip-hash-check)$/;
/** Without an unknown flag, etcdctl prints the help of "snapshot" and exits with 0. */
const HELP = /^(?:snapshot - )?Manages etcd node snapshots$/;
/** The help of older versions, which also refuse these flags for "snapshot status". */
const OLD_HELP = /Restores an etcd member snapshot|Gets backend snapshot status/;

export const detectMovedCommand: Check = inPastedText(({ lines }) => {
  const commandLine = lines.find(({ raw }) => MOVED_COMMAND.test(raw) && !raw.includes('etcdutl'));
  const refusals = lines.filter(({ raw }) => REFUSED_FLAG.test(raw) || HELP.test(raw));
  if (commandLine === undefined || refusals.length === 0 || lines.some(({ raw }) => OLD_HELP.test(raw))) return [];
  const command = MOVED_COMMAND.exec(commandLine.raw)?.groups?.command;
  return {
    title: t`Since etcd 3.6, this command is in etcdutl instead of etcdctl`,
    text: [commandLine, ...refusals.slice(0, 1)].map(quoteLine),
    isDecisive: true,
    lines: [commandLine, ...refusals],
    values: {
      step: t`Run "etcdutl ${command}" with the same arguments, but without endpoints and certificates: it works on local files. etcdutl is in the etcd release archive.`,
    },
  };
});
