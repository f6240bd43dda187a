import { t } from '../../../base/language.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import { listFacts } from '../../printed/later.ts';
import { RESTORE_SNAPSHOT } from '../remedies.ts';
import { type Cause, type Check, ifQuorumLost } from '../types.ts';
import { DEFAULT_ID } from './shared.ts';

const TYPED_RESTORE = /\betcd(?:ctl|utl) .*\bsnapshot restore\b/;

/** For a single member, restoring without names is correct. */
const HAS_SEVERAL =
  /\b(?:all|both|each|every|three|five|other|[2-9]) (?:\w+ )?(?:nodes?|hosts?|members?|servers?|machines?|masters?|control[- ]planes?|VMs?)\b/i;

/** A snapshot that was restored without the names of the members: each host then has a cluster of its own. */
const detectRestoredAlone: Check = ({ lines, printed = [], userContext = [] }) => {
  const typed = lines.filter(({ raw }) => TYPED_RESTORE.test(raw));
  const restored = userContext.filter(({ event }) => event === 'restored');
  const isNamed = typed.some(({ raw }) => raw.includes('--initial-cluster') || raw.endsWith('\\'));
  const list = listFacts(printed, 'memberList').at(-1)?.fact ?? [];
  const [only, ...others] = list;
  // The defaults that a restore without names writes.
  const isDefault = only?.name === 'default' || only?.peerUrls.some((url) => /localhost|127\.0\.0\.1/.test(url));
  const isOfSeveral = [...lines.map(({ raw }) => raw), ...userContext.map(({ quote }) => quote)].some((text) =>
    HAS_SEVERAL.test(text),
  );
  if (!isOfSeveral || isNamed || typed.length + restored.length === 0) return [];
  // Members that were not restored get calls from an unknown member.
  const stranger = lines.find(({ raw }) => raw.includes(DEFAULT_ID));
  if (others.length > 0 || (isDefault !== true && (stranger === undefined || typed.length === 0))) return [];
  return {
    title: t`Each host that was restored is a cluster of its own now`,
    certainty: 'likely',
    text:
      isDefault === true
        ? t`The snapshot was restored without --initial-cluster, and the member list has only ${only?.name ?? ''}.`
        : [t`The snapshot was restored without --initial-cluster.`, ...(stranger ? [quoteLine(stranger)] : [])],
    ...(stranger && { lines: lines.filter(({ raw }) => raw.includes(DEFAULT_ID)) }),
    instructions: t`Restored so, every host is a cluster of its own. Stop all members, and repeat it from the same file on each host into a new directory, with the host’s own --name and --initial-advertise-peer-urls, and on all with the same --initial-cluster and --initial-cluster-token. Start them with the same values.`,
  };
};

/** kubectl, docker or ssh with a terminal (-t), and the output goes into a file. */
const BY_TERMINAL =
  /\b(?:kubectl|oc|docker|podman|ssh)\b.*?\s(?:-\w*t\w*|--tty)\s.*(?:snapshot save|\bcat\b|\/dev\/stdout).*>\s*\S+/;
const IS_DAMAGED =
  /invalid database|expected sha256|snapshot missing hash|integrity check failed|file size too small|unexpected EOF/;

/** A terminal corrupts a snapshot: it converts line endings and mixes in messages. */
const detectTerminalCopy: Check = inPastedText(({ lines }) => {
  const copied = lines.find(({ raw }) => BY_TERMINAL.test(raw));
  const damaged = lines.filter(({ raw }) => IS_DAMAGED.test(raw));
  if (copied === undefined || damaged.length === 0) return [];
  return {
    title: t`The snapshot is damaged, because it was written through a terminal`,
    text: [quoteLine(copied), ...damaged.slice(0, 1).map(quoteLine)],
    isDecisive: true,
    lines: damaged,
    instructions: [
      t`The flag -t changes each line end in the file. Save the snapshot to a folder that the pod shares with its host (/var/lib/etcd with kubeadm), and copy it from there. Then check it with "snapshot status".`,
      t`All backups that were made with this command are damaged in the same way: make a new one now, while etcd runs.`,
    ],
    commands: ['etcdctl snapshot save /var/lib/etcd/backup.db', 'etcdutl snapshot status backup.db -w table'],
  };
});

export const snapshotRestore: Cause = {
  id: 'snapshot-restore',
  family: 'data',
  title: t`A snapshot cannot be restored as it is`,
  explanation: t`The target directory is not empty, the file is damaged, or it was not made by "snapshot save" (a plain copy of the database has no checksum at its end). A member that stops after a restore was restored under another name or URL than it has, or over old files.`,
  patterns: [
    {
      match: /etcd snapshots are not consistent/,
      certainty: 'proved',
      title: t`The hosts have different files of the same snapshot`,
      instructions: t`RKE restores the same file on all etcd hosts, and compares them first. Choose one that is good (its size and date show it), and copy it to the others, into /opt/rke/etcd-snapshots. Then run the restore again.`,
      commands: ['sudo ls -l /opt/rke/etcd-snapshots', 'sudo sha256sum /opt/rke/etcd-snapshots/*'],
    },
    {
      match: /data-dir "?(?<path>[^"]{1,300}?)\/?"? exists/,
      certainty: 'proved',
      instructions: t`The target must not exist yet, not even as an empty directory. Name a new one, which may lie in it: --data-dir {path}/new. It is also where etcd then has its data: start it with that --data-dir.`,
    },
    {
      match:
        /data-dir "?[^"]{1,300}"? not empty or could not be read|expected sha256 .{1,300} got|snapshot missing hash but|snapshot file integrity check failed|snapshot (?:is )?(?:corrupt|not integral|does not contain)|--?skip-hash-check|hash check failed|could not rename \S{1,200} to/i,
      certainty: 'proved',
    },
  ],
  checks: [detectRestoredAlone, detectTerminalCopy],
  suggestedBy: { restored: 3 },
  instructions: [
    t`The target must be a new, empty directory, and --name, --initial-cluster and --initial-advertise-peer-urls this member’s own. A plain copy of the database needs --skip-hash-check.`,
    ifQuorumLost(t`Then restore it. etcd 3.4 has no etcdutl: "etcdctl snapshot restore" does it there.`),
  ],
  commands: ['etcdutl snapshot status backup.db -w table', RESTORE_SNAPSHOT],
  approach: t`Restore again from an intact snapshot, into a new directory, with each member’s own settings.`,
  remedies: {
    k3s: {
      instructions: t`Name a snapshot that is whole: "k3s etcd-snapshot ls" lists them, and a name that ends in .part is an unfinished one. Unpack a .zip first.`,
    },
  },
};
