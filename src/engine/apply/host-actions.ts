/** Actions that run a single constant script on a host. */
import { posix } from 'node:path';
import { formatSome } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { adviseOnDisks, listSlowDisks, parseTiming } from '../../etcd/tuning.ts';
import { putBundle } from '../../hosts/bundle.ts';
import { measureFsync } from '../../hosts/disk.ts';
import { isRestore } from '../../plan/allowed.ts';
import { isMemberStop } from '../../plan/stop-member.ts';
import type { ActionOf, TextFile } from '../../plan/types.ts';
import { getInit } from '../../runtimes/init.ts';
import type { ApplyContext } from '../options.ts';
import { getBackupFolder, getTransport } from './context.ts';
import ENSURE_USER from './ensure-user.sh';
import { hurryStop } from './hurry-stop.ts';
import MOVE_ASIDE from './move-aside.sh';
import { removePackages } from './package.ts';
import REPAIR_OWNERS from './repair-owners.sh';
import { runScript } from './run-script.ts';

/** Moving to another file system copies everything: gigabytes, possibly to an SD card. */
export const MOVE_MS = 30 * 60_000;

/** A pod has 30 s to shut down, and the kubelet may take as long again to notice that its manifest is gone. */
const STOP_POD_TIMEOUT_MS = 60_000;

/** This is longer than the 90 seconds after which systemd kills a service that does not stop. */
const STOP_SERVICE_TIMEOUT_MS = 120_000;
const REPAIR_OWNERS_TIMEOUT_MS = 120_000;

/** Stops an etcd that runs on the host and does not belong to this cluster, or a member for good. */
export async function stopForeign(context: ApplyContext, action: ActionOf<'stop-foreign'>): Promise<void> {
  const { host, init, service, pod } = action;
  if (isMemberStop(action)) await hurryStop(context, host, { isDataReplaced: isRestore(context.operation) });
  if (pod)
    return context.service.stop(getTransport(context, host), {
      timeoutMs: STOP_POD_TIMEOUT_MS,
      signal: context.signal,
    });
  return runScript(context, host, getInit(init).scripts.stop, {
    args: [service],
    timeoutMs: STOP_SERVICE_TIMEOUT_MS,
    step: 'stop',
    what: t`the existing etcd (${service}) could not be stopped`,
  });
}

export const moveAside = (context: ApplyContext, { host, from, to }: ActionOf<'move-aside'>) =>
  runScript(context, host, MOVE_ASIDE, {
    args: [from, to],
    timeoutMs: MOVE_MS,
    step: t`move aside`,
    what: t`${from} could not be moved to ${to}`,
    explain: (output) => {
      // If space is short, the script prints "@! FREE NEEDED".
      const [, free, needed] = /^@! (\d+) (\d+)$/m.exec(output) ?? [];
      return free && t`It needs ${needed} KiB, but the destination has ${free} KiB free. It was not moved.`;
    },
    next: [t`Check the host for problems such as a full disk:`, quoteAll(['df', '-h', from, posix.dirname(to)])],
  });

export const ensureUser = (context: ApplyContext, { host }: ActionOf<'ensure-user'>) =>
  runScript(context, host, ENSURE_USER, { step: 'user', what: t`the etcd user could not be created` });

/**
 * Applies a fix. Removing packages, writing files and repairing owners have their own code; any other fix runs the
 * commands as the plan showed them, already quoted.
 */
export function runFix(
  context: ApplyContext,
  { host, title, commands, removes, writes, owners }: ActionOf<'mend'>,
): Promise<void> {
  const what = t`this step failed: ${title}`;
  if (removes) return removePackages(context, { host, commands, ...removes }, what);
  if (writes) return writeTexts(context, host, writes);
  if (owners)
    return runScript(context, host, [...owners.stop.map((line) => `${line} || exit`), REPAIR_OWNERS].join('\n'), {
      args: owners.folders.flatMap(({ scope, path }) => [scope, path]),
      timeoutMs: REPAIR_OWNERS_TIMEOUT_MS,
      step: 'mend',
      what,
    });
  return runScript(context, host, ['set -e', ...commands].join('\n'), { step: 'mend', what, next: commands });
}

async function writeTexts(context: ApplyContext, host: string, texts: readonly TextFile[]): Promise<void> {
  const files = texts.map(({ text, ...file }) => ({ ...file, content: Buffer.from(text) }));
  const backupFolder = getBackupFolder(context);
  context.touched.add(host);
  await putBundle(
    getTransport(context, host),
    { files, folders: [], versioned: [], backupFolder },
    { privileged: true, signal: context.signal },
  );
}

/** The fsync time of each member in milliseconds, by run. */
const FSYNC_MS_BY_RUN = new WeakMap<ApplyContext, Map<string, number>>();

/**
 * Measures one host's disk. After the run's last measurement, one note covers all slow disks. A slow disk is no
 * failure.
 */
export async function measureDisk(context: ApplyContext, action: ActionOf<'measure-disk'>): Promise<void> {
  const { p99Ms } = await measureFsync(getTransport(context, action.host), action.folder, { signal: context.signal });
  const measured = FSYNC_MS_BY_RUN.get(context) ?? new Map<string, number>();
  FSYNC_MS_BY_RUN.set(context, measured.set(action.host, p99Ms));
  const plannedCount = context.plan.actions.filter(({ kind }) => kind === 'measure-disk').length;
  if (measured.size < plannedCount) return;
  const { extraArgs } = context.profile.etcd;
  const lines = adviseOnDisks(measured, {
    roundTripMs: action.roundTripMs,
    present: parseTiming(extraArgs['heartbeat-interval'], extraArgs['election-timeout']),
  });
  if (lines.length === 0) return;
  const slowHosts = listSlowDisks(measured).map(([name]) => name);
  const brief = t`Slow disk on ${formatSome(slowHosts.toSorted())}; an SSD would help.`;
  context.emit({ type: 'note', text: lines.join('\n'), brief });
}
