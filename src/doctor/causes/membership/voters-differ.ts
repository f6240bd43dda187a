/**
 * Cause: etcd 3.6 has started with outdated voters (etcd/raft-snapshot.ts). health/voters.ts measures this on a leader.
 * For any other member, only the log of its start shows it.
 */

import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { hasSameIds, REJECTED_CHANGE, VOTERS_DIFFER } from '../../../etcd/raft-snapshot.ts';
import { forEachMember } from '../../checks/helpers.ts';
import type { LogLine } from '../../evidence.ts';
import { findMember } from '../../queries.ts';
import { type Cause, type Check, type Observation, onlyIf } from '../types.ts';

const detectOnLeader = forEachMember(
  ({ name, sample }) => sample?.hasWrongVoters && t`${name} leads with other voters than its member list has.`,
);

const detectInLog: Check = (evidence) =>
  [...groupBy(evidence.lines, ({ host = '' }) => host)].flatMap(
    ([host, lines]) => compareVoters(lines, findMember(evidence, host)?.sample?.memberId !== undefined) ?? [],
  );

const CONFIGURATION = /^\w+ switched to configuration (voters=.{1,400})/;

/** A rejected change alone is harmless: one that the cluster once refused is refused again at every start. */
function compareVoters(log: readonly LogLine[], isRunning: boolean): Observation | undefined {
  // Equal lines are merged into the first one, and every start repeats most of these.
  const lines = log.toSorted((one, other) => (one.rows?.at(-1) ?? 0) - (other.rows?.at(-1) ?? 0));
  const isStart = ({ message }: LogLine) => message.startsWith('newRaft ');
  const start = lines.findLastIndex(isStart);
  const previousStart = lines.slice(0, start).findLastIndex(isStart);
  const linesSinceStart = lines.slice(start);
  const rejections = linesSinceStart.filter(
    ({ message, fields }) => message === REJECTED_CHANGE && String(fields.shouldApplyV3) === 'false',
  );
  const configuration = linesSinceStart.findLast(({ message }) => CONFIGURATION.test(message));
  if (start < 0 || rejections.length === 0 || configuration === undefined) return undefined;

  const members = new Set<string>();
  for (const [index, { message, fields }] of lines.entries()) {
    if (index > previousStart && index < start) members.add(toDecimal(fields['recovered-remote-peer-id']));
    if (index > start && message === 'added member') members.add(toDecimal(fields['added-peer-id']));
    if (index > start && message === 'removed member') members.delete(toDecimal(fields['removed-remote-peer-id']));
  }
  members.delete('');
  const voters = CONFIGURATION.exec(configuration.message)?.[1]?.match(/\d+/g) ?? [];
  if (members.size === 0 || hasSameIds(voters, [...members])) return undefined;
  return {
    // A pasted log may end before the replay does.
    certainty: isRunning ? 'proved' : 'likely',
    hosts: configuration.host === undefined ? [] : [configuration.host],
    text: t`At startup, etcd rejected member changes that it had applied before.`,
    lines: [...rejections, configuration],
  };
}

const toDecimal = (id: unknown): string => (/^[0-9a-f]{1,16}$/.test(`${id}`) ? String(BigInt(`0x${id}`)) : '');

export const votersDiffer: Cause = {
  id: 'voters-differ',
  family: 'membership',
  title: VOTERS_DIFFER,
  explanation: t`A bug in etcd 3.6 can undo member changes at the second restart after an upgrade or a member change, while the member list stays right. One member may then acknowledge writes that the others never get, or a removed member still counts for the quorum. A restore creates a new log with the right voters.`,
  checks: [detectOnLeader, detectInLog],
  leadsTo: [
    'member-down',
    'majority-lost',
    'cluster-split',
    'start-timeout',
    'silent-port',
    'slow-disk',
    'member-removed',
    'reconfiguration-refused',
    'request-wrong',
  ],
  approach: t`Stop all writes, save a snapshot from the member with the highest revision, and restore it on all members.`,
  instructions: [
    t`Stop the programs that write to etcd, and save a snapshot from the member with the highest revision: the others may lack writes.`,
    onlyIf(
      'writes-lost',
      t`Stop all members, restore it into a new data directory on each, with the member’s own --name, --initial-cluster and --initial-advertise-peer-urls, and start them on those directories.`,
    ),
  ],
  commands: ['etcdctl endpoint status --cluster -w fields'],
  remedies: {
    profile: {
      instructions: [
        onlyIf(
          'writes-lost',
          t`Stop the programs that write to etcd. Then save a snapshot, which has the newest data, and restore that file with "etcd-wizard snapshot restore".`,
        ),
        t`Until then, restart no member.`,
      ],
      commands: [
        'etcd-wizard snapshot save PROFILE',
        onlyIf('writes-lost', 'etcd-wizard snapshot restore PROFILE FILE'),
      ],
    },
  },
};
