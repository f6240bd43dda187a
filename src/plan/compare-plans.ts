/**
 * Decides whether the plan that the user accepted is still the one that would be applied, once the hosts are locked and
 * read again.
 */
import type { Plan } from './types.ts';

/**
 * Plans are the same if they have the same actions, and the same blocking findings and warnings. Timestamps in the
 * names of backup folders do not differ, since all plans of a run share one. Three things are ignored: measured round
 * trips, which differ each time and only serve advice; the time of a revocation (`at`); and the order of actions, which depends on the current leader.
 */
export function isSamePlan(left: Plan, right: Plan): boolean {
  const serialize = ({ actions, findings }: Plan) =>
    JSON.stringify(
      [
        actions.toSorted((one, other) => (one.id < other.id ? -1 : 1)),
        findings.filter(({ severity }) => severity !== 'note').map(({ id, hosts }) => [id, hosts]),
      ],
      (key, value: unknown) => (key === 'roundTripMs' || key === 'at' ? undefined : value),
    );
  return serialize(left) === serialize(right);
}
