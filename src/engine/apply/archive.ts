/** Release archives on a host: sent and unpacked beside the active version, then activated by one rename. */

import { posix } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { fillScript } from '../../base/fill-script.ts';
import { t } from '../../base/language.ts';
import { CURRENT, getVersionFolder, LINK_FOLDER, PROGRAM_FOLDER, PROGRAMS } from '../../etcd/release.ts';
import type { ActionOf } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import SEND_SCRIPT from './archive-send.sh';
import switchTemplate from './archive-switch.sh';
import { getBackupFolder } from './context.ts';
import { runScript } from './run-script.ts';

/**
 * Activates a version; archive-switch.sh lists the arguments. Its `mv` replaces an existing symlink atomically, without
 * following it.
 */
export const SWITCH_SCRIPT = fillScript(switchTemplate, { PROGRAMS: PROGRAMS.join(' ') });

/** The timeout is generous, because 25 MB may go to a Raspberry Pi over a slow line. */
const SEND_TIMEOUT_MS = 30 * 60_000;
const MIB = 2 ** 20;

export async function sendArchive(
  context: ApplyContext,
  { host, arch, version, sha256, top, programs }: ActionOf<'send-archive'>,
): Promise<void> {
  if (context.archives === undefined) throw new WizardError('bug', t`No source of release archives is available.`);
  const input = context.archives.bytes(arch);
  let reportedBytes = 0;
  await runScript(context, host, SEND_SCRIPT, {
    args: [PROGRAM_FOLDER, posix.basename(getVersionFolder(version)), sha256, version, arch, top, ...programs],
    input,
    timeoutMs: SEND_TIMEOUT_MS,
    step: t`upload the archive`,
    ...describeFailure(version),
    // The script prints "@got BYTES" every second. Returning true keeps such a line out of the log.
    isProgress: (line) => {
      const receivedBytes = Number(/^@got (\d+)$/.exec(line)?.[1] ?? Number.NaN);
      if (Number.isNaN(receivedBytes)) return false;
      // Progress is reported in tenths. A report every second would be too frequent over a slow connection.
      if (receivedBytes - reportedBytes < input.length / 10) return true;
      reportedBytes = receivedBytes;
      const reason = t`${Math.floor(receivedBytes / MIB)} of ${Math.ceil(input.length / MIB)} MiB of etcd ${version} transferred`;
      context.emit({ type: 'waiting', host, reason });
      return true;
    },
  });
}

/** Activates an unpacked version. `replace` lists the existing programs in the PATH that its links may replace. */
export const switchPrograms = (
  context: ApplyContext,
  { host, version, replace }: ActionOf<'switch-etcd'>,
): Promise<void> =>
  runScript(context, host, SWITCH_SCRIPT, {
    args: [
      PROGRAM_FOLDER,
      posix.basename(getVersionFolder(version)),
      LINK_FOLDER,
      getBackupFolder(context),
      ...replace,
    ],
    step: t`activate etcd ${version}`,
    ...describeFailure(version),
  });

/** The error options for `runScript`. Both scripts print the reason of a failure as "@! TEXT". */
const describeFailure = (version: string) => ({
  code: 'install' as const,
  what: t`etcd ${version} could not be installed`,
  explain: (output: string) => {
    const reason = /^@! (.*)$/m.exec(output)?.[1] ?? t`the script was interrupted`;
    let cause = '';
    if (/No space left/i.test(output)) cause = t`: its disk is full`;
    else if (/Read-only file system/i.test(output)) cause = t`: its file system is read-only`;
    return t`${reason.charAt(0).toUpperCase()}${reason.slice(1)}${cause}. The host’s active version (${CURRENT}) is unchanged.`;
  },
});
