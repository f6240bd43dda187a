/**
 * Cause: a member's write-ahead log ends before its database, so etcd 3.6 cannot finish starting. The check compares
 * the two indexes that etcd logs at startup. For 3.4 and 3.5, see ./writes-ignored.ts.
 */

import { formatDuration } from '../../../base/format.ts';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { clusterIsHealthy } from '../../checks/contradictions.ts';
import type { LogLine, MemberEvidence } from '../../evidence.ts';
import { findMember } from '../../queries.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, type Observation, onlyIf } from '../types.ts';
import { CHECK_DISK } from './shared.ts';

const RAFT_STATE = /^newRaft .{1,400} lastindex: (\d+),/;
/** Other log messages that this fault explains. */
const FOLLOW_UP_LINE = /^(?:repaired|failed to publish local member)/;
/**
 * Each attempt to publish the member adds one entry to the log, and takes this long with the default election timeout.
 */
const PUBLISH_MS = 7000;

const detectShortLog: Check = (evidence) =>
  [...groupBy(evidence.lines, ({ host = '' }) => host)].flatMap(
    ([host, lines]) => compareIndexes(lines, findMember(evidence, host)) ?? [],
  );

function compareIndexes(lines: readonly LogLine[], member: MemberEvidence | undefined): Observation | undefined {
  const databaseLine = lines.findLast(({ message }) => message === 'restore consistentIndex');
  const raftLine = lines.findLast(({ message }) => RAFT_STATE.test(message));
  // A member that reports its ID has finished starting.
  if (databaseLine === undefined || raftLine === undefined || member?.sample?.memberId !== undefined) return undefined;
  const databaseIndex = Number(databaseLine.fields.index);
  const logIndex = Number(RAFT_STATE.exec(raftLine.message)?.[1]);
  const linesSinceStart = lines.slice(lines.indexOf(raftLine));
  // Only a leader is affected: a follower gets the entries back from its leader.
  const isLeader = linesSinceStart.some(({ message }) => message.includes(' became leader at term '));
  const isReady = linesSinceStart.some(({ message }) => message === 'ready to serve client requests');
  // The negated comparison also covers an index that could not be parsed (NaN).
  if (!(databaseIndex > logIndex) || !isLeader || isReady) return undefined;
  // The host's label has the form user@host:port.
  const [, login = 'HOST', sshPort = '22'] = /^(\S+@\S+):(\d+)\b/.exec(member?.host ?? '') ?? [];
  return {
    certainty: member?.process === undefined ? 'likely' : 'proved',
    hosts: raftLine.host === undefined ? [] : [raftLine.host],
    text: t`At startup, the log ended at entry ${logIndex}, but the database was at entry ${databaseIndex}.`,
    lines: [databaseLine, raftLine, ...lines.filter(({ message }) => FOLLOW_UP_LINE.test(message))],
    values: {
      wait: formatDuration((databaseIndex - logIndex) * PUBLISH_MS),
      database: `${member?.dataDir?.path ?? '/var/lib/etcd'}/member/snap/db`,
      login,
      sshPort,
    },
  };
}

const WAIT_FOR_LOG = t`Leave etcd running: its log catches up about {wait} after the start, and the data is kept.`;

export const logBehindDatabase: Cause = {
  id: 'log-behind-database',
  family: 'data',
  title: t`A member has lost part of its log and cannot finish starting`,
  explanation: t`etcd cuts off a damaged write-ahead log at startup. If the database already has the lost entries, etcd skips the same number of new ones. Since 3.6, it serves no clients until then, and adds one entry every 7 seconds.`,
  checks: [detectShortLog],
  ruledOutByLaterOutput: [clusterIsHealthy],
  leadsTo: [...DOWNTIME_EFFECTS, 'start-timeout', 'silent-port', 'majority-lost'],
  instructions: [
    WAIT_FOR_LOG,
    onlyIf(
      'alone',
      t`If that takes too long, stop etcd and restore a copy of {database} into a new data directory, with --skip-hash-check and the member’s own name and peer URL.`,
    ),
    CHECK_DISK,
  ],
  approach: t`Keep the data directory. Wait for the log to catch up, or restore the member’s own database.`,
  remedies: {
    profile: {
      instructions: [
        WAIT_FOR_LOG,
        onlyIf(
          'alone',
          t`If that takes too long, stop etcd, turn its database into a snapshot by appending a checksum, and restore that. Delete both copies afterward.`,
        ),
        CHECK_DISK,
      ],
      commands: [
        { text: ({ stop }) => stop, needs: ['alone'] },
        onlyIf('alone', 'sudo install -m 600 -o "$(id -u)" {database} ~/etcd-rescue.db'),
        onlyIf('alone', 'openssl dgst -sha256 -binary ~/etcd-rescue.db >> ~/etcd-rescue.db'),
        // Not scp, which needs SFTP on the host.
        onlyIf('alone', 'ssh -p {sshPort} {login} cat etcd-rescue.db > rescued.db'),
        onlyIf('alone', 'etcd-wizard snapshot restore PROFILE rescued.db'),
      ],
    },
  },
};
