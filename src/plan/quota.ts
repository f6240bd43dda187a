/** Warns if a plan starts a member with a quota that its database already exceeds. Pure. */

import { formatBytes } from '../base/format.ts';
import { t } from '../base/language.ts';
import { describeRunning, readNextSetting } from '../etcd/next-start/describe.ts';
import { getQuota, QUOTA_FLAG } from '../etcd/quota.ts';
import type { Layout } from '../runtimes/layout.ts';
import { isRestore } from './allowed.ts';
import { warn } from './finding.ts';
import { isStart } from './rounds.ts';
import { readHostTexts } from './safety/host-files.ts';
import type { Action, Plan } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

export const getDatabasePath = ({ dataDir }: Layout): string => `${dataDir}/member/snap/db`;

export function checkQuota(cluster: ClusterView, plan: Plan): Plan {
  // These start with another database than the present one.
  if (plan.state === 'new' || isRestore(cluster.input)) return plan;
  const full = cluster.hosts.flatMap((view) => {
    const quota = findNewQuota(view, plan.actions);
    const size = getDatabaseSize(cluster, view);
    return quota !== undefined && size >= quota ? { name: view.name, quota, size } : [];
  });
  const [largest] = full.toSorted((one, other) => other.size - one.size);
  if (largest === undefined) return plan;
  const warning = warn('quota-too-small', full, {
    what: t`etcd will reject all writes: its database (${formatBytes(largest.size)}) exceeds the quota (${formatBytes(largest.quota)}).`,
    why: t`quota-backend-bytes is a number of bytes, and defaults to 2 GiB.`,
    remedy: [t`Raise quota-backend-bytes under etcd.extraArgs:`, `etcd-wizard profile edit ${cluster.profileArg}`],
    isLoss: true,
  });
  return { ...plan, findings: [...plan.findings, warning] };
}

/** Drop-ins count, too. @returns undefined if the member is not started, has no limit, or already runs with this one */
function findNewQuota(view: HostView, all: readonly Action[]): number | undefined {
  const { name, process, runtime, version } = view;
  if (!all.some((action) => (isStart(action) && action.host === name) || action.starts?.includes(name)))
    return undefined;
  const own = all.filter(({ host }) => host === name);
  const texts = readHostTexts(view, own);
  const [{ launch } = {}] = runtime.listLaunches(view, texts);
  if (launch === undefined) return undefined;
  const quota = getQuota({ [QUOTA_FLAG]: readNextSetting(QUOTA_FLAG, { launch, readText: texts.read }, version) });
  const running = process && describeRunning(process, { readText: readHostTexts(view, []).read }).settings;
  return running && getQuota(running) === quota ? undefined : quota;
}

/** A member that does not answer catches up with the others. The file comes last, because etcd allocates it 16 MiB ahead. */
function getDatabaseSize({ input: { observed } }: ClusterView, { name, facts, layout }: HostView): number {
  const sizes = observed?.databases ?? [];
  const own = sizes.find(({ member }) => member === name);
  if (own) return own.bytes;
  if (sizes.length > 0) return Math.max(...sizes.map(({ bytes }) => bytes));
  return facts.files[getDatabasePath(layout)]?.size ?? 0;
}
