/**
 * A member that the kubelet runs as a static pod. Moving its manifest into the kubelet's folder starts it, moving the manifest out
 * stops it. Meanwhile the manifest waits beside that folder.
 */
import { posix } from 'node:path';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import type { Layout } from '../layout.ts';
import type { ServiceManager } from '../types.ts';
import LOGS from './logs.sh';
import { listFirstStartFolders } from './manifest.ts';
import SHOW from './show.sh';
import START from './start.sh';
import STOP from './stop.sh';

/** @throws RangeError for a layout without a kubelet */
export function createKubeletManager({
  confFile,
  stagedConfFile,
  dataDir,
  walDir,
}: Pick<Layout, 'confFile' | 'stagedConfFile' | 'dataDir' | 'walDir'>): ServiceManager {
  if (stagedConfFile === undefined) throw new RangeError('this layout has no static pod');
  const commonArgs = [confFile, stagedConfFile, dataDir];
  const label = t`inspect the kubelet`;
  const graceMs = 10_000;
  return {
    name: 'kubelet',
    start: (verb, seconds, isFirstStart) => ({
      script: START,
      args: [...commonArgs, seconds, verb, ...(isFirstStart ? listFirstStartFolders({ dataDir, walDir }) : [])],
      label: t`install the manifest`,
      graceMs,
    }),
    stop: (seconds) => ({ script: STOP, args: [...commonArgs, seconds], label: t`remove the manifest`, graceMs }),
    show: { script: SHOW, args: [...commonArgs, '0'], label },
    logs: (count) => ({ script: LOGS, args: [count, confFile], label }),
    // The kubelet starts every file in the manifest's folder, and the manifest of a stopped member waits beside it.
    definition: quoteAll(['grep', '-r', '^', posix.dirname(confFile), posix.dirname(stagedConfFile)]),
    // By exit code of the scripts; see common.sh.
    reasons: {
      71: t`Its manifest is missing.`,
      72: t`The kubelet starts etcd, but it exits immediately.`,
      73: t`The kubelet did not start it in time.`,
      74: t`The kubelet did not stop it in time.`,
    },
    progress: /kubelet/,
  };
}
