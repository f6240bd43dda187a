/** Cause: a restore fails or goes wrong because of a corrupt snapshot, a used target directory, or missing flags. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { listFacts } from '../../printed/later.ts';
import { RESTORE_SNAPSHOT } from '../remedies.ts';
import { type Cause, type Check, ifQuorumLost } from '../types.ts';
import { DEFAULT_MEMBER_ID } from './shared.ts';

const TYPED_RESTORE = /\betcd(?:ctl|utl) .*\bsnapshot restore\b/;

/** The text mentions several hosts. For a single member, restoring without names is correct. */
const HAS_SEVERAL =
  /\b(?:all|both|each|every|three|five|other|[2-9]) (?:\w+ )?(?:nodes?|hosts?|members?|servers?|machines?|masters?|control[- ]planes?|VMs?)\b/i;

/** A snapshot that was restored without the names of the members: each host then has a cluster of its own. */
const detectRestoredAlone: Check = ({ lines, printed = [], userContext = [] }) => {
  const restoreCommands = lines.filter(({ raw }) => TYPED_RESTORE.test(raw));
  const restoreMentions = userContext.filter(({ event }) => event === 'restored');
  // A command that ends in a backslash may have the flags on its next line.
  const mayHaveMemberFlags = restoreCommands.some(({ raw }) => raw.includes('--initial-cluster') || raw.endsWith('\\'));
  const printedMembers = listFacts(printed, 'memberList').at(-1)?.fact ?? [];
  const [firstMember, ...others] = printedMembers;
  // The defaults that a restore without names writes.
  const hasDefaultMember =
    firstMember?.name === 'default' || firstMember?.peerUrls.some((url) => /localhost|127\.0\.0\.1/.test(url));
  const mentionsSeveralHosts = [...lines.map(({ raw }) => raw), ...userContext.map(({ quote }) => quote)].some((text) =>
    HAS_SEVERAL.test(text),
  );
  if (!mentionsSeveralHosts || mayHaveMemberFlags || restoreCommands.length + restoreMentions.length === 0) return [];
  // Members that were not restored log connections from the default member ID.
  const defaultIdLine = lines.find(({ raw }) => raw.includes(DEFAULT_MEMBER_ID));
  const logsDefaultIdAfterRestore = defaultIdLine !== undefined && restoreCommands.length > 0;
  if (others.length > 0 || (hasDefaultMember !== true && !logsDefaultIdAfterRestore)) return [];
  return {
    title: t`Each restored host is now a separate cluster`,
    certainty: 'likely',
    text:
      hasDefaultMember === true
        ? t`The snapshot was restored without --initial-cluster, and the member list has only ${firstMember?.name ?? ''}.`
        : [
            t`The snapshot was restored without --initial-cluster.`,
            ...(defaultIdLine ? [quoteLine(defaultIdLine)] : []),
          ],
    ...(defaultIdLine && { lines: lines.filter(({ raw }) => raw.includes(DEFAULT_MEMBER_ID)) }),
    instructions: t`This kind of restore makes every host a separate cluster. Stop all members and restore the same file into a new directory on each host, with its own --name and --initial-advertise-peer-urls and the same --initial-cluster and --initial-cluster-token on all. Start them with the same values.`,
  };
};

/** kubectl, docker or ssh with a terminal (-t), and the output goes into a file. */
const COPY_THROUGH_TERMINAL =
  /\b(?:kubectl|oc|docker|podman|ssh)\b.*?\s(?:-\w*t\w*|--tty)\s.*(?:snapshot save|\bcat\b|\/dev\/stdout).*>\s*\S+/;
const IS_DAMAGED =
  /invalid database|expected sha256|snapshot missing hash|integrity check failed|file size too small|unexpected EOF/;

/** A terminal corrupts a snapshot: it converts line endings and mixes in messages. */
const detectTerminalCopy: Check = inPastedText(({ lines }) => {
  const copyCommand = lines.find(({ raw }) => COPY_THROUGH_TERMINAL.test(raw));
  const damaged = lines.filter(({ raw }) => IS_DAMAGED.test(raw));
  if (copyCommand === undefined || damaged.length === 0) return [];
  return {
    title: t`The snapshot is corrupt because it was written through a terminal`,
    text: [quoteLine(copyCommand), ...damaged.slice(0, 1).map(quoteLine)],
    isDecisive: true,
    lines: damaged,
    instructions: [
      t`The -t flag changes every line ending in the file. Save the snapshot to a directory that the pod shares with its host (/var/lib/etcd with kubeadm) and copy it from there. Then check it with "snapshot status".`,
      t`All backups taken with this command are corrupt too: take a new one now, while etcd is running.`,
    ],
    commands: ['etcdctl snapshot save /var/lib/etcd/backup.db', 'etcdutl snapshot status backup.db -w table'],
  };
});

export const snapshotRestore: Cause = {
  id: 'snapshot-restore',
  family: 'data',
  title: t`A snapshot cannot be restored as is`,
  explanation: t`The target directory is not empty, or the file is corrupt or was not created by "snapshot save" (a plain database copy has no trailing checksum). If a member stops after a restore, it was restored with the wrong name or URL, or over old files.`,
  patterns: [
    {
      match: /etcd snapshots are not consistent/,
      certainty: 'proved',
      title: t`The snapshot file differs between hosts`,
      instructions: t`RKE restores the same file on all etcd hosts and compares the copies first. Pick a good copy (check its size and date) and copy it to /opt/rke/etcd-snapshots on the other hosts. Then run the restore again.`,
      commands: ['sudo ls -l /opt/rke/etcd-snapshots', 'sudo sha256sum /opt/rke/etcd-snapshots/*'],
    },
    {
      match: /data-dir "?(?<path>[^"]{1,300}?)\/?"? exists/,
      certainty: 'proved',
      instructions: t`The target must not exist yet, even as an empty directory. Specify a new one, such as a subdirectory: --data-dir {path}/new. This becomes etcd’s data directory: start etcd with the same --data-dir.`,
    },
    {
      match: anyCaseOf([
        /data-dir "?[^"]{1,300}"? not empty or could not be read/,
        /expected sha256 .{1,300} got/,
        'snapshot missing hash but',
        'snapshot file integrity check failed',
        /snapshot (?:is )?(?:corrupt|not integral|does not contain)/,
        /--?skip-hash-check/,
        'hash check failed',
        /could not rename \S{1,200} to/,
      ]),
      certainty: 'proved',
    },
  ],
  checks: [detectRestoredAlone, detectTerminalCopy],
  rankAfterEvent: { restored: 3 },
  instructions: [
    t`Restore into a new, empty directory with this member’s own --name, --initial-cluster and --initial-advertise-peer-urls. A plain database copy needs --skip-hash-check.`,
    ifQuorumLost(t`Use "etcdutl snapshot restore", or "etcdctl snapshot restore" on etcd 3.4.`),
  ],
  commands: ['etcdutl snapshot status backup.db -w table', RESTORE_SNAPSHOT],
  approach: t`Restore again from an intact snapshot, into a new directory, with each member’s own settings.`,
  remedies: {
    k3s: {
      instructions: t`Specify a complete snapshot: "k3s etcd-snapshot ls" lists them, and names ending in .part are incomplete. Unpack a .zip first.`,
    },
  },
};
