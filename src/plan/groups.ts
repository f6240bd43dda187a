/** Groups actions and findings that are the same on several hosts. */
import { formatCount, formatList } from '../base/format.ts';
import { groupBy } from '../base/group.ts';
import { t } from '../base/language.ts';
import type { PreflightFinding } from './finding.ts';
import { LAST_ROUND } from './host-jobs.ts';
import type { Action } from './types.ts';

/** A member's name, or "this machine" for the controller. */
export const formatPlace = (host: string): string => (host === 'controller' ? t`this computer` : host);

/** @returns actions of the same kind and title, in groups that are never empty */
export function groupSimilarActions(actions: readonly Action[]): Action[][] {
  const groups = new Map<string, Action[]>();
  for (const action of actions) {
    // In later rounds each member completes all its steps before the next one begins. Timers are set up on all hosts at once.
    const key =
      (action.round ?? 1) > 1 && action.round !== LAST_ROUND && action.kind !== 'install-tools'
        ? action.id
        : `${action.kind} ${action.title}`;
    const same = groups.get(key) ?? [];
    // A group is placed at its last action, after all steps that hosts take before it.
    groups.delete(key);
    groups.set(key, [...same, action]);
  }
  return sortByHost([...groups.values()], new Map(actions.map((action, index) => [action, index])));
}

/** Moves a step that only some hosts take behind those that the same hosts take before it. */
function sortByHost(groups: Action[][], order: ReadonlyMap<Action, number>): Action[][] {
  const isBefore = (one: Action, other: Action) =>
    one.host === other.host && (order.get(one) ?? 0) < (order.get(other) ?? 0);
  const sorted: Action[][] = [];
  const rest = [...groups];
  while (rest.length > 0) {
    const next = rest.findIndex((group) =>
      rest.every((other) => other === group || !other.some((one) => group.some((each) => isBefore(one, each)))),
    );
    sorted.push(...rest.splice(Math.max(0, next), 1));
  }
  return sorted;
}

/** @returns what a plan shows, and how many warnings it leaves out because the user has accepted them before */
export function selectFindings(findings: readonly PreflightFinding[]): { shown: PreflightFinding[]; accepted: number } {
  const shown = findings.filter(({ isAccepted }) => !isAccepted);
  return { shown: groupSimilarFindings(shown), accepted: findings.length - shown.length };
}

/** Hosts with the same finding share one, which names the others at the end of its first sentence. */
function groupSimilarFindings(findings: readonly PreflightFinding[]): PreflightFinding[] {
  const groups = groupBy(findings, ({ id, severity, what, why, remedy, hosts }) =>
    [id, severity, what, why, ...remedy]
      .join('\n')
      .replace(/[\w-]+(?:\.[\w-]+)*/g, (word) => (hosts.includes(word) ? '' : word)),
  );
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const more = others.flatMap(({ hosts }) => hosts);
    const what = more.length === 0 ? first.what : t`${first.what} Also applies to ${formatList(more)}.`;
    return [{ ...first, what, hosts: [...first.hosts, ...more] }];
  });
}

/** Counts the warnings that the user accepted earlier. */
export const formatAccepted = (count: number): string =>
  t`${formatCount(count, 'warning')} that you accepted in earlier plans not shown`;
