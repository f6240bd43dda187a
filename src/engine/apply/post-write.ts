/** Builds the script that runs after a host's files are written, in the same round trip. */
import { listWrittenFiles } from '../../plan/restart-reasons.ts';
import type { ActionOf } from '../../plan/types.ts';
import { getRuntime } from '../../runtimes/index.ts';
import type { Layout } from '../../runtimes/layout.ts';

/** @param layout the member's paths and service on this host. Its runtime (systemd, OpenRC, static pod) supplies the script */
export function buildPostWriteScript(
  layout: Layout,
  { enable, files, relabel }: ActionOf<'files'>,
  backupFolder: string,
): string | undefined {
  // Without a service there is nothing to reload or enable.
  if (layout.serviceName === undefined) return undefined;
  return getRuntime(layout).buildPostWriteScript(
    layout,
    { written: listWrittenFiles(files), enable, relabel },
    backupFolder,
  );
}
