/** The quorum as `health` evaluates it. Logs only show past states. */

import { evaluateHealth, isMajorityGone } from '../../health/evaluate.ts';
import type { ClusterHealth } from '../../health/types.ts';
import type { Evidence } from '../evidence.ts';
import { getMemberList, memoize } from '../queries.ts';

interface QuorumVerdict {
  /** Absent if no member was asked. */
  health?: ClusterHealth;
  /** Undefined: not known. */
  hasQuorum?: boolean;
  /** More than half of the members do not run. Undefined: not known. */
  isMajorityGone?: boolean;
}

export const evaluateQuorum = memoize((evidence: Evidence): QuorumVerdict => {
  const { at: now, source, members } = evidence;
  const samples = members.flatMap(({ sample }) => sample ?? []);
  if (samples.length === 0) return {};
  const known = getMemberList(evidence);
  const options = { now, ...(known.length > 0 && { known }), ...(source === 'profile' && { expected: members }) };
  const health = evaluateHealth(samples, options);
  return {
    health,
    hasQuorum: health.state === 'unknown' ? undefined : health.state !== 'no-quorum',
    isMajorityGone: isMajorityGone(samples, options),
  };
});
