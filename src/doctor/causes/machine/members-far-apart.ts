/** Cause: pasted ping output shows round trips too long for etcd's default heartbeat, and leadership is unstable. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Cause, Check } from '../types.ts';

const ROUND_TRIP = /\b(?:rtt|round-trip) min\/avg\/max\S* = [\d.]+\/(?<mean>[\d.]+)\/(?<most>[\d.]+)/;
/** Signs of unstable leadership. */
const UNSTABLE_LEADERSHIP = anyCaseOf([
  'failed to send out heartbeat on time',
  'starting a new election',
  'lost leader',
  'elected leader',
  'leader changed',
  'no leader',
  'stepped down',
  'request timed out',
  'deadline exceeded',
]);
/** The default of --heartbeat-interval. A round trip above half of it causes needless elections. */
const HEARTBEAT_MS = 100;
/** --election-timeout should be this many heartbeat intervals. */
const HEARTBEATS_PER_ELECTION = 10;

/** Members so far apart that etcd's default times are too short. */
const detectFarMembers: Check = inPastedText(({ lines }) => {
  const slowPings = lines.flatMap((line) => {
    const mean = Number(ROUND_TRIP.exec(line.raw)?.groups?.mean);
    return mean >= HEARTBEAT_MS / 2 ? { line, mean } : [];
  });
  const [slowest] = slowPings.toSorted((a, b) => b.mean - a.mean);
  const instabilityLine = lines.find(({ raw, isProse }) => isProse !== true && UNSTABLE_LEADERSHIP.test(raw));
  if (slowest === undefined || instabilityLine === undefined) return [];
  // Suggests the round trip plus 20 percent, rounded up to 50 ms, and at least the default.
  const heartbeat = Math.max(HEARTBEAT_MS, Math.ceil((slowest.mean * 1.2) / 50) * 50);
  return {
    text: [quoteLine(slowest.line), quoteLine(instabilityLine)],
    lines: lines.filter(({ raw }) => /failed to send out heartbeat on time/.test(raw)),
    values: {
      rtt: String(Math.round(slowest.mean)),
      heartbeat: String(heartbeat),
      election: String(heartbeat * HEARTBEATS_PER_ELECTION),
    },
  };
});

export const membersFarApart: Cause = {
  id: 'members-far-apart',
  family: 'machine',
  title: t`The members are too far apart for etcd’s default timeouts`,
  explanation: t`The leader sends a heartbeat every 100 ms, and after a second without one, the other members elect a new leader. Over a long-distance link, a round trip alone can exceed the heartbeat interval, and every write must wait for it.`,
  checks: [detectFarMembers],
  leadsTo: ['slow-disk'],
  instructions: [
    t`A round trip takes {rtt} ms here. Start all members with the same --heartbeat-interval={heartbeat} and --election-timeout={election}; elections continue until all of them have these values.`,
    t`Writes remain slow over this distance. A single-site cluster with an off-site copy (etcdctl make-mirror or snapshots) is faster and more stable.`,
  ],
};
