/** Settings that the user's systemd drop-ins give a member. A replay leaves those files alone, so no restart would change them. */
import { formatList, formatSome } from '../base/format.ts';
import { t } from '../base/language.ts';
import { unique } from '../base/unique.ts';
import { isRenewal, isRepair } from './allowed.ts';
import { type Findings, warn } from './finding.ts';
import { renderMemberFiles } from './member-files.ts';
import type { ClusterView, HostView } from './view.ts';

/** Start times are known to about a second. */
const TOLERANCE_MS = 2000;

/** @returns by variable, the drop-in that keeps the running member from having the wanted value */
export function findOverrides(view: HostView, wanted: Readonly<Record<string, string>>): Map<string, string> {
  const { process, current = {}, facts, layout, runtime, former } = view;
  const found = new Map<string, string>();
  if (process === undefined || process.isEnvironmentHidden || former) return found;
  const hasReadFile = (process.startedAt ?? 0) + TOLERANCE_MS > (facts.files[layout.confFile]?.changedAt ?? 0);
  const differing = Object.keys({ ...wanted, ...process.environment }).filter(
    (name) =>
      /^ETCD_(?!INITIAL_)/.test(name) && wanted[name] === current[name] && wanted[name] !== process.environment[name],
  );
  for (const path of runtime.listOverrides(view)) {
    const text = (facts.files[path]?.content ?? '').replace(/^\s*[#;].*$/gm, '');
    // Our environment file overrides Environment=, but not a later file.
    const loadsFile = hasReadFile && /^\s*EnvironmentFile\s*=/m.test(text);
    for (const name of differing)
      if (loadsFile || (!(name in wanted) && text.includes(`${name}=`))) found.set(name, path);
  }
  return found;
}

export function warnOfOverrides(cluster: ClusterView): Findings {
  if (isRepair(cluster.input) || isRenewal(cluster.input)) return [];
  return cluster.hosts.map((view) => {
    if (view.runtime.listOverrides(view).length === 0) return [];
    const found = findOverrides(view, renderMemberFiles(cluster, view).variables);
    if (found.size === 0) return [];
    return warn('drop-in-overrides', [view], {
      isUnmet: true,
      what: t`On ${view.name}, ${formatList(unique([...found.values()]))} overrides ${formatSome([...found.keys()])}.`,
      why: t`A replay does not change your drop-ins.`,
      remedy: [t`Remove the setting there, or add it to etcd.extraArgs in the profile. Then replay.`],
    });
  });
}
