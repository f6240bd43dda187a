/** Stops a plan whose start of a member would not bring it back as it is, and warns of a reboot that would not. Pure. */

import { posix } from 'node:path';
import { formatCount } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import type { StartProblem } from '../../etcd/next-start/compare.ts';
import { dropLineNumber } from '../../etcd/next-start/describe.ts';
import { formatOnHost, toRootCommands } from '../../hosts/service-commands.ts';
import { type PreflightFinding, stop, warn } from '../finding.ts';
import { isStart } from '../rounds.ts';
import type { Action, Plan } from '../types.ts';
import type { ClusterView, HostView } from '../view.ts';
import { listStartProblems } from './start-problems.ts';

const UNSAFE_START = 'unsafe-start';

/** @param followsProfile the preflight checks have run, which decide on a stopped member's etcd */
export function checkNextStarts(
  cluster: ClusterView,
  plan: Plan,
  { followsProfile }: { followsProfile: boolean },
): Plan {
  const { findings, actions, removal } = plan;
  if (removal || plan.unfinished || findings.some(({ severity }) => severity === 'stop')) return plan;
  const own = cluster.hosts.flatMap((view) => checkHost(cluster, view, plan, followsProfile) ?? []);
  const stops = own.filter(({ severity }) => severity === 'stop');
  const others = findings.filter(({ id }) => id !== UNSAFE_START);
  return {
    ...plan,
    findings: [...stops, ...own.filter((each) => !stops.includes(each)), ...others],
    actions: stops.length > 0 ? [] : actions,
  };
}

const startsMember = (action: Action, name: string): boolean =>
  (isStart(action) && action.host === name) || action.starts?.includes(name) === true;

function checkHost(
  cluster: ClusterView,
  view: HostView,
  plan: Plan,
  followsProfile: boolean,
): PreflightFinding | undefined {
  const { name, process, hasStarted } = view;
  const isNoted = plan.findings.some(({ id, hosts }) => /^upgrade(?:-undone)?$/.test(id) && hosts.includes(name));
  const isUpgradePlanned = isNoted || view.newcomer || (followsProfile && process === undefined);
  const addsMembers = plan.actions.some(({ kind }) => kind === 'member-add');
  const check = (actions: readonly Action[]) =>
    listStartProblems(cluster, view, {
      after: actions.filter(({ host }) => host === name),
      isUpgradePlanned,
      addsMembers,
    });

  for (const [index, action] of plan.actions.entries()) {
    const problems = startsMember(action, name) ? check(plan.actions.slice(0, index)) : [];
    if (problems.length === 0) continue;
    const why = t`This run would start ${name}, and it would not come back as it is.`;
    return stop(UNSAFE_START, [name], { ...describe(name, problems, why), remedy: advise(cluster, view, problems) });
  }
  if (!hasStarted && process === undefined) return undefined;
  const isChanged = plan.actions.some(({ host }) => host === name);
  const remaining = check(plan.actions);
  if (remaining.length > 0) {
    const text = describe(name, remaining, t`A reboot or a crash starts etcd, too.`);
    return warn(UNSAFE_START, [name], { ...text, remedy: advise(cluster, view, remaining), isLoss: true });
  }
  // The plan's own steps name a damaged file well enough.
  const present = isChanged && process ? check([]).filter(({ kind }) => kind === 'membership' || kind === 'data') : [];
  if (present.length === 0 || view.newcomer) return undefined;
  const text = describe(name, present, t`This plan corrects that. Apply it before the host reboots.`);
  return warn(UNSAFE_START, [name], { ...text, isLoss: true });
}

/** A replaced command changes many settings at once. */
const MAX_LISTED = 3;

function describe(name: string, [first, ...rest]: readonly StartProblem[], why: string) {
  const unlisted = rest.length - MAX_LISTED;
  const more = unlisted > 0 ? [t`${formatCount(unlisted, 'setting')} more would change.`] : [];
  return {
    what: `${name}: ${first?.text}`,
    why: [...rest.slice(0, MAX_LISTED).map(({ text }) => text), ...more, why].join(' '),
  };
}

function advise({ profileArg, input }: ClusterView, view: HostView, [first]: readonly StartProblem[]): string[] {
  const { name, host, layout, facts, runtime } = view;
  const path = dropLineNumber(first?.from ?? '');
  const moveTo = (to: string) => formatOnHost(host, toRootCommands(facts, [quoteAll(['mv', path, to])]), facts);
  const { flag = '', value } = first?.setting ?? {};
  if (value !== undefined && String(input.profile.etcd.extraArgs[flag]) === value)
    return [t`Correct ${`etcd.extraArgs.${flag}`} in the profile.`];
  if (runtime.listOverrides(view).includes(path))
    return [t`Correct that line, or disable the whole drop-in:`, moveTo(`${path}.disabled`)];
  if (facts.launch?.manifests.includes(path))
    return [
      t`The kubelet starts every file in that folder. Move the copy out of it:`,
      moveTo(`${posix.join(path, '../..', posix.basename(path))}.disabled`),
    ];
  if ([layout.dataDir, layout.walDir].includes(path))
    return [
      t`Put the directory back. If it is gone, save a snapshot and replace the member:`,
      `etcd-wizard snapshot save ${profileArg}`,
      `etcd-wizard member replace ${profileArg} ${name}`,
    ];
  if (first?.kind === 'version')
    return [t`To check this upgrade and apply it one member at a time:`, `etcd-wizard replay ${profileArg}`];
  if (facts.files[path] === undefined && facts.launch?.texts.some((each) => each.path === path))
    return [t`Correct that line on ${name}.`];
  return [t`To restore the cluster’s own files:`, `etcd-wizard replay ${profileArg}`];
}
