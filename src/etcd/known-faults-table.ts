/**
 * Known bugs in etcd's releases, from its change logs, advisories and source. docs/recipes.md explains how to add one.
 * Bugs that do little harm are left out.
 */

import { t } from '../base/language.ts';

/** The condition under which a fault matters. A fault without one concerns every cluster. */
export type Need =
  /** Users and roles of etcd are switched on. */
  | 'auth'
  /** Users are switched on, and one has the common name of a member's server certificate. */
  | 'server-is-user'
  /** Members are added, replaced or removed. */
  | 'member-changes'
  /** A member has no vote yet. */
  | 'learners'
  | 'single-member'
  /** The cluster has revoked certificates and uses `--listen-client-http-urls`. */
  | 'revocation'
  /** `--logger=capnslog`, the default of 3.4. */
  | 'old-log-format'
  /** Transactions that write, and read at an old revision. */
  | 'past-reads';

export interface KnownFault {
  id: string;
  /** data: lost, damaged or different between members. start: a member does not start, or crashes. */
  severity: 'data' | 'start' | 'security' | 'other';
  /** The impact, in one sentence that is short enough to share a line with the release number. */
  harm: string;
  needs?: Need;
  /** By minor version: the first patch release with the fault, and the first with the fix, if there is one. */
  affected: Readonly<Record<string, readonly [first: number, fixed?: number]>>;
  /**
   * The message that etcd logs when the fault occurs. It looks like damaged data, but a fixed release starts on the
   * same data.
   */
  event?: RegExp;
  /** The fixed release only prevents the fault: data that is already damaged stays so. */
  leavesDamage?: true;
  /** The URL of the issue or advisory. */
  source: string;
}

const issue = (number: number): string => `https://github.com/etcd-io/etcd/issues/${number}`;
const advisory = (id: string): string => `https://github.com/etcd-io/etcd/security/advisories/${id}`;

/** The worst first within a severity. */
export const KNOWN_FAULTS: readonly KnownFault[] = [
  {
    id: 'lost-writes',
    severity: 'data',
    harm: t`Members killed under load can lose writes.`,
    affected: { '3.5': [0, 3] },
    source: issue(13766),
  },
  {
    id: 'defragmentation-damage',
    severity: 'data',
    harm: t`Defragmentation can corrupt a member’s data.`,
    affected: { '3.3': [0, 19], '3.4': [0, 4] },
    source: issue(11613),
  },
  {
    id: 'purged-log',
    severity: 'data',
    harm: t`Members can be missing log files on restart.`,
    affected: { '3.3': [0, 18], '3.4': [0, 4] },
    source: issue(11308),
  },
  {
    id: 'killed-defragmentation',
    severity: 'data',
    harm: t`Members killed during a defrag can diverge.`,
    affected: { '3.5': [0, 6] },
    source: issue(14733),
  },
  {
    id: 'partial-transaction',
    severity: 'data',
    harm: t`A failed transaction can be partially applied.`,
    needs: 'past-reads',
    affected: { '3.5': [0, 17] },
    source: issue(18679),
  },
  {
    id: 'killed-compaction',
    severity: 'data',
    harm: t`Members killed while compacting can roll back.`,
    affected: { '3.4': [0, 32], '3.5': [0, 14] },
    source: issue(17865),
  },
  {
    id: 'snapshot-while-defragmenting',
    severity: 'data',
    harm: t`A defrag can corrupt members while they catch up.`,
    affected: { '3.4': [0, 38], '3.5': [0, 23], '3.6': [0, 5] },
    source: issue(20271),
  },
  {
    id: 'lost-write-of-one',
    severity: 'data',
    harm: t`A single member can lose writes if killed.`,
    needs: 'single-member',
    affected: { '3.4': [0, 21], '3.5': [0, 5] },
    source: issue(14400),
  },
  {
    id: 'auth-after-snapshot',
    severity: 'data',
    harm: t`With auth enabled, new members can diverge.`,
    needs: 'auth',
    affected: { '3.4': [20, 22], '3.5': [5, 6] },
    source: issue(14648),
  },
  {
    id: 'auth-after-restart',
    severity: 'data',
    harm: t`With auth enabled, a restart can change data.`,
    needs: 'auth',
    affected: { '3.3': [0, 21], '3.4': [0, 8] },
    source: issue(11651),
  },
  {
    id: 'past-reads',
    severity: 'data',
    harm: t`Writes that read an old revision can make members diverge.`,
    needs: 'past-reads',
    affected: { '3.4': [0], '3.5': [0], '3.6': [0] },
    source: issue(18667),
  },

  {
    id: 'log-checksum',
    severity: 'start',
    harm: t`Members may not start, but their data is intact.`,
    affected: { '3.3': [21, 22], '3.4': [8, 9] },
    event: /walpb: crc mismatch/,
    source: issue(11918),
  },
  {
    id: 'promoted-learners',
    severity: 'start',
    harm: t`Replacing a member can keep others from starting.`,
    needs: 'member-changes',
    affected: { '3.6': [0, 4] },
    // "etcdserver: too many learner members" refuses a second learner, and is no fault.
    event: /membership: too many learner members|failed to nodeToMember|\(\*RaftCluster\)\.PromoteMember/,
    source: issue(20340),
  },
  {
    id: 'crash-after-snapshot',
    severity: 'start',
    harm: t`Members can crash when they load a snapshot.`,
    affected: { '3.5': [0, 2] },
    source: issue(13501),
  },
  {
    id: 'failed-defragmentation',
    severity: 'start',
    harm: t`Defragmenting on a full disk can crash a member.`,
    affected: { '3.4': [0, 35], '3.5': [0, 17] },
    source: issue(18842),
  },
  {
    id: 'alarm-list',
    severity: 'start',
    harm: t`After a power loss, idle members may not start.`,
    affected: { '3.5': [0, 5] },
    source: issue(14382),
  },
  {
    id: 'torn-log',
    severity: 'start',
    harm: t`After a power loss, members may not start.`,
    affected: { '3.5': [5, 7] },
    event: /wal: max entry size limit exceeded/,
    source: issue(15069),
  },
  {
    id: 'crash-while-logging',
    severity: 'start',
    harm: t`Members can crash while writing to their log.`,
    affected: { '3.3': [0, 24], '3.4': [0, 12] },
    source: issue(12106),
  },
  {
    id: 'directory-mode',
    severity: 'start',
    harm: t`Members start only if their data has mode 0700.`,
    affected: { '3.3': [23, 25], '3.4': [10, 13] },
    source: issue(12242),
  },
  {
    id: 'auth-start',
    severity: 'start',
    harm: t`With auth enabled, members may not restart.`,
    needs: 'auth',
    affected: { '3.5': [3, 4] },
    event: /failed to recover v3 backend from snapshot/,
    leavesDamage: true,
    source: issue(13937),
  },
  {
    id: 'old-api-check',
    severity: 'start',
    harm: t`Old v2 keys can keep members from starting.`,
    affected: { '3.6': [0, 3] },
    event: /detected disallowed custom content in v2store/,
    source: issue(20370),
  },
  {
    id: 'old-log-entries',
    severity: 'start',
    harm: t`Members with a log from 3.5 can crash at startup.`,
    affected: { '3.7': [0, 4] },
    source: issue(22804),
  },
  {
    id: 'old-log-format',
    severity: 'start',
    harm: t`Non-root members can crash at startup.`,
    needs: 'old-log-format',
    affected: { '3.4': [29, 30] },
    source: issue(17265),
  },

  {
    id: 'unfinished-handshakes',
    severity: 'security',
    harm: t`Anyone who can reach a port can stop a member.`,
    affected: { '3.3': [0], '3.4': [0], '3.5': [0, 33], '3.6': [0, 14], '3.7': [0, 1] },
    source: advisory('GHSA-6vch-q96h-7gc3'),
  },
  {
    id: 'revoked-certificates',
    severity: 'security',
    harm: t`With an HTTP port, revoked certificates work.`,
    needs: 'revocation',
    affected: { '3.4': [25], '3.5': [8, 32], '3.6': [0, 13] },
    source: advisory('GHSA-3wh4-j44w-pg92'),
  },
  {
    id: 'gateway-rights',
    severity: 'security',
    harm: t`JSON requests get the server’s permissions.`,
    needs: 'auth',
    affected: { '3.3': [0, 11] },
    source: issue(10366),
  },
  {
    id: 'gateway-identity',
    severity: 'security',
    harm: t`JSON requests can act as the server’s user.`,
    needs: 'server-is-user',
    affected: { '3.3': [11], '3.4': [0], '3.5': [0], '3.6': [0], '3.7': [0] },
    source: issue(23151),
  },
  {
    id: 'rights-while-full',
    severity: 'security',
    harm: t`While the database is full, any user can delete.`,
    needs: 'auth',
    affected: { '3.3': [0], '3.4': [0], '3.5': [0, 36] },
    source: issue(22386),
  },
  {
    id: 'watch-rights',
    severity: 'security',
    harm: t`Read access to a key allows watching all after it.`,
    needs: 'auth',
    affected: { '3.3': [0], '3.4': [0], '3.5': [0, 33], '3.6': [0, 14], '3.7': [0, 1] },
    source: advisory('GHSA-xg4h-6gfc-h4m8'),
  },
  {
    id: 'transaction-rights',
    severity: 'security',
    harm: t`Nested transactions bypass user permissions.`,
    needs: 'auth',
    affected: { '3.3': [0], '3.4': [0, 44], '3.5': [0, 30], '3.6': [0, 11] },
    source: advisory('GHSA-rfx7-8w68-q57q'),
  },
  {
    id: 'empty-range-end',
    severity: 'security',
    harm: t`Access to one key allows using all keys after it.`,
    needs: 'auth',
    affected: { '3.3': [0], '3.4': [0], '3.5': [0, 37], '3.6': [0, 18], '3.7': [0, 5] },
    source: issue(22867),
  },

  {
    id: 'learner-update',
    severity: 'other',
    harm: t`Changing a learner’s address costs it its vote.`,
    needs: 'learners',
    affected: { '3.4': [0], '3.5': [0, 31], '3.6': [0, 12] },
    source: issue(21694),
  },
  {
    id: 'add-while-one-is-down',
    severity: 'other',
    harm: t`Members cannot be added while one is down.`,
    needs: 'member-changes',
    affected: { '3.4': [0], '3.5': [0, 30], '3.6': [0, 11] },
    source: issue(21669),
  },
  {
    id: 'stale-reads',
    severity: 'other',
    harm: t`Reads can be stale after a leader change.`,
    affected: { '3.4': [0, 42], '3.5': [0, 28], '3.6': [0, 9] },
    source: issue(21378),
  },
  {
    id: 'missed-events',
    severity: 'other',
    harm: t`Watches can miss events around a compaction.`,
    affected: { '3.4': [0, 36], '3.5': [0, 18] },
    source: issue(19179),
  },
  {
    id: 'watch-memory',
    severity: 'other',
    harm: t`With many watches, members use much more memory.`,
    affected: { '3.6': [0, 9] },
    source: issue(21443),
  },
];
