/**
 * Bugs in etcd's releases and tools that the doctor recognizes by their error message. The sources are etcd's change
 * logs and code. They are no reason to upgrade a running cluster, so they are kept apart from KNOWN_FAULTS.
 */

import { t } from '../base/language.ts';
import type { KnownFault } from './known-faults-table.ts';

export interface MessageFault extends Pick<KnownFault, 'id' | 'affected' | 'source'> {
  /** The error, or a function in the stack of a crash. */
  event: RegExp;
  /** The pasted text must also match this, such as the command that was run. */
  beside?: RegExp;
  /** The fault does not apply if the pasted text matches this. */
  unless?: RegExp;
  /** What the program does wrong. */
  harm: string;
  /** How to fix it. {release} stands for the faulty release, and {better} for the recommended one. */
  steps: readonly string[];
  /** The message is so specific that the fault is reported even if the text names no release. */
  isUnique?: true;
}

const issue = (number: number): string => `https://github.com/etcd-io/etcd/issues/${number}`;
const pull = (number: number): string => `https://github.com/etcd-io/etcd/pull/${number}`;

const NEWER_ON_SAME_DATA = t`Replace etcd {release} with {better} on every member, and start it on the same data. Do not remove members, move data or restore a snapshot.`;

/** `affected` gives, by minor version, the first faulty patch release and, if there is one, the first fixed one. */
export const MESSAGE_FAULTS: readonly MessageFault[] = [
  {
    id: 'restore-with-leases',
    affected: { '3.0': [0, 17] },
    event: /panic: no lessor to attach lease/,
    unless: /\bhashkv\b/,
    harm: t`Its etcdctl cannot restore a snapshot that contains keys with leases. The snapshot is intact.`,
    steps: [
      t`Keep the snapshot. Restore the same file into an empty directory with etcdctl {better} or later.`,
      t`Do not use --skip-hash-check: the checksum is not the cause.`,
    ],
    isUnique: true,
    source: issue(7192),
  },
  {
    id: 'hash-with-leases',
    affected: { '3.6': [0] },
    event: /panic: no lessor to attach lease/,
    beside: /\bhashkv\b/,
    harm: t`Its "etcdutl hashkv" cannot read a file that contains keys with leases. The data is intact.`,
    steps: [t`Query the running members instead: etcdctl endpoint hashkv --cluster. Or use etcdutl 3.7.`],
    isUnique: true,
    source: pull(21106),
  },
  {
    id: 'own-certificates-by-file',
    affected: { '3.5': [0, 1] },
    event: /selfSignedCertValidity is invalid/,
    unless: /self-signed-cert-validity["']?[=: ]+["']?0/i,
    harm: t`With auto-tls in a configuration file, it sets its own certificate’s validity to 0 years, then rejects that value.`,
    steps: [
      t`Install etcd {better} or later, which accepts the same file.`,
      t`Until then, start etcd without --config-file and pass all settings as flags: 3.5.0 reads --self-signed-cert-validity only as a flag.`,
    ],
    isUnique: true,
    source: issue(13235),
  },
  {
    id: 'purge-on-windows',
    affected: { '2.0': [0], '2.1': [0], '2.2': [0], '2.3': [0] },
    event: /failed to purge \w+ file .*being used by another process/,
    harm: t`On Windows, it tries to delete its oldest files while it still has them open, and exits. The data is intact.`,
    steps: [
      t`Restart etcd with --max-wals=0 and --max-snapshots=0 so that it deletes no files. This uses more disk space.`,
      t`Versions 3.0 and later do not have this bug. Do not delete etcd’s files manually.`,
    ],
    source: issue(2515),
  },
  {
    id: 'snapshots-on-windows',
    affected: { '3.1': [0], '3.2': [0], '3.3': [0], '3.4': [0], '3.5': [0], '3.6': [0], '3.7': [0] },
    event: /(?:rename snapshot file error|failed to rename database snapshot file).*(?:Access is denied|being used by)/,
    harm: t`On Windows, a member that receives a snapshot cannot replace its open database with it, and exits.`,
    steps: [
      t`Restart this member with the same data: at startup it installs the snapshot before opening the database.`,
      t`This recurs whenever the member has been down for a long time. The etcd project recommends running members on Linux.`,
    ],
    isUnique: true,
    source: issue(7489),
  },
  {
    id: 'members-of-old-store',
    affected: { '3.5': [0, 1] },
    event: /unexpected removal of unknown remote peer/,
    harm: t`After an upgrade, it does not recognize members that were added earlier.`,
    steps: [NEWER_ON_SAME_DATA],
    source: pull(13348),
  },
  {
    id: 'closed-transaction',
    affected: { '3.5': [0, 2] },
    event: /assertion failed: tx closed/,
    harm: t`Members can crash when they load a snapshot.`,
    steps: [NEWER_ON_SAME_DATA],
    source: issue(13494),
  },
  {
    id: 'watch-of-the-future',
    affected: { '3.1': [0, 16], '3.2': [0, 21], '3.3': [0, 6] },
    event: /watcher minimum revision \d+ should not exceed current revision/,
    harm: t`A rejoining member crashes if a client watches a revision that the member does not have yet.`,
    steps: [NEWER_ON_SAME_DATA],
    isUnique: true,
    source: pull(9775),
  },
  {
    id: 'new-cluster-with-learners',
    affected: { '3.4': [0, 14] },
    event: /panic: removed all voters/,
    harm: t`It cannot start with --force-new-cluster if the cluster ever had a learner.`,
    steps: [t`Start etcd {better} with the same data, first with --force-new-cluster and then without it.`],
    source: issue(12285),
  },
  {
    id: 'crash-of-slow-reads',
    affected: { '3.4': [0, 23], '3.5': [0, 7] },
    event: /warnOfExpensiveReadOnlyTxnRequest/i,
    harm: t`It can crash when it reports a slow request.`,
    steps: [NEWER_ON_SAME_DATA],
    source: issue(14891),
  },
  {
    id: 'endpoints-with-users',
    affected: { '3.4': [0, 43], '3.5': [0, 29], '3.6': [0, 10] },
    event: /failed to fetch endpoints from etcd cluster member list: .*(?:user name is empty|permission denied)/,
    beside: /--user\b|\bETCDCTL_USER=/,
    harm: t`With --cluster, its etcdctl requests the member list without the specified user, which newer members reject.`,
    steps: [t`Use etcdctl {better} or later, or list all members with --endpoints instead of --cluster.`],
    isUnique: true,
    source: issue(21516),
  },
  {
    id: 'health-by-variables',
    affected: { '3.6': [0, 1] },
    event: /conflicting environment variable.* is shadowed/,
    beside: /\bendpoint health\b/,
    harm: t`Its "etcdctl endpoint health" rejects environment variables even when no flag is passed.`,
    steps: [t`Use etcdctl {better} or later, or unset the variables (ETCDCTL_…) and pass flags.`],
    source: pull(20121),
  },
  {
    id: 'addresses-without-brackets',
    affected: { '3.3': [14, 16], '3.4': [0, 2] },
    event: /dial tcp: address [\da-f]*:[\da-f:]+:\d+: too many colons in address/i,
    beside: /https?:\/\/\[[\da-f:]+\]:\d+/i,
    harm: t`Its client strips the brackets from IPv6 addresses, including in Kubernetes 1.16.0 to 1.16.2. The URL is correct.`,
    steps: [t`Upgrade the program that prints this message: Kubernetes 1.16.3 or etcdctl {better}.`],
    isUnique: true,
    source: pull(11211),
  },
  {
    id: 'status-changes-snapshot',
    affected: { '3.0': [0], '3.1': [0], '3.2': [0, 27] },
    event: /expected sha256 \[/,
    beside: /\bsnapshot status\b/,
    harm: t`Its "etcdctl snapshot status" modifies the file it reads, so the checksum no longer matches.`,
    steps: [
      t`Restore a copy of the snapshot that "snapshot status" has not read.`,
      t`If you have no such copy, check the file with a newer etcdctl ("snapshot status") and restore it with --skip-hash-check.`,
    ],
    source: pull(8815),
  },
];
