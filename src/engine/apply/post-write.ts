/** Builds the script that runs after a host's files are written, in the same round trip. */
import { posix } from 'node:path';
import { quote } from '../../base/quote.ts';
import { listWrittenFiles } from '../../plan/restart-reasons.ts';
import type { ActionOf } from '../../plan/types.ts';
import { getRuntime } from '../../runtimes/index.ts';
import type { Layout } from '../../runtimes/layout.ts';

/** @param layout the member's paths and service on this host. Its runtime (systemd, OpenRC, static pod) supplies the script */
export function buildPostWriteScript(
  layout: Layout,
  { enable, files, relabel, isStaged }: ActionOf<'files'>,
  backupFolder: string,
): string | undefined {
  // Staged files replace nothing yet, so the bundle has not backed up their targets.
  if (isStaged) return ['set -e; umask 077', ...files.map(({ path }) => formatBackup(path, backupFolder))].join('\n');
  // Without a service there is nothing to reload or enable.
  if (layout.serviceName === undefined) return undefined;
  return getRuntime(layout).buildPostWriteScript(
    layout,
    { written: listWrittenFiles(files), enable, relabel },
    backupFolder,
  );
}

function formatBackup(path: string, backupFolder: string): string {
  const folder = quote(posix.join(backupFolder, posix.dirname(path)));
  return `mkdir -p -- ${folder}; cp -pP -- ${quote(path)} ${folder}`;
}
