/** What is wrong with restored data, by what etcd says of it and by the command that made it. Pure. */
import { t } from '../../base/language.ts';
import { quoteTold } from '../context/support.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine, MemberEvidence } from '../evidence.ts';
import { listFacts } from '../printed/later.ts';
import { getSettingValue, parseInitialCluster } from '../queries.ts';
import type { Steps } from '../types.ts';
import { inText, type Rule } from './frame.ts';

/** etcd computes IDs from peer URLs and token: this one is of http://localhost:2380 and "etcd-cluster", the defaults of a restore. */
const DEFAULT_ID = '8e9e05c52164694d';
/** A member publishes its name, and is not in its own list. */
const IS_UNKNOWN = /failed to update; member unknown|error updating attributes of unknown member/;
const RESTORES = /\betcd(?:ctl|utl)\b.*\bsnapshot restore\b/;

/** Later releases add a sentence about the same command. */
const findTyped = (lines: readonly LogLine[]): string =>
  lines.findLast(({ raw }) => RESTORES.test(raw) && !/\bDeprecated\b|^#? ?Running/.test(raw))?.raw ?? '';

const findTold = ({ told = [] }: Evidence) => told.find(({ event }) => event === 'restored');

const isRestored = (evidence: Evidence): boolean =>
  findTold(evidence) !== undefined || evidence.lines.some(({ raw }) => RESTORES.test(raw));

export const detectUnknownSelf: Rule = (evidence) => {
  const lines = evidence.lines.filter(({ raw }) => IS_UNKNOWN.test(raw));
  const [line] = lines;
  const isDefault = lines.some(({ raw }) => raw.includes(DEFAULT_ID));
  if (line === undefined || !isRestored(evidence)) return [];
  const told = findTold(evidence);
  return {
    text: [
      ...(isDefault
        ? [
            t`The data is of the member ${DEFAULT_ID}: that is "default" at http://localhost:2380, as a restore without flags writes it.`,
          ]
        : []),
      ...(told ? [quoteTold(told)] : []),
      quoteLine(line),
    ],
    hosts: line.host === undefined ? [] : [line.host],
    lines,
    words: [
      t`Restore the same file once more, into a new directory, with etcdutl of the release that runs here. Give it --name, --initial-cluster and --initial-advertise-peer-urls as etcd’s settings have them.`,
      t`Then name the new directory as etcd’s data directory. Keep the file and the old directory until all is well.`,
    ],
    commands: [({ settings }) => settings, 'etcdutl version'],
  };
};

const trim = (path: string): string => path.replace(/(?<=.)\/+$/, '');

/** What a command in a container writes stays there, unless it is a mounted folder. */
const IN_CONTAINER = /\b(?:docker|podman|nerdctl) (?:run|exec)\b|\bkubectl\b.* exec\b|\bcrictl exec\b/;
const MOUNTS = /\s(?:-v|--volume)[= ]["']?(?<host>[^\s:"']+):(?<inside>\/[^\s:"']*)/g;
/** The same command puts the folder in its place. */
const MOVES = /\bsnapshot restore\b.*[;&]\s*(?:sudo )?(?:mv|cp|rsync)\s/;

interface Target {
  /** On the host, if the folder is there. */
  path: string;
  isLeftInContainer: boolean;
}

/** Last folder that a typed restore wrote to. */
function findTarget(lines: readonly LogLine[]): Target | undefined {
  const typed = findTyped(lines);
  // Without the flag it writes beside the file, or wherever the user was.
  const usual = /\bsnapshot restore\b(?!.*(?:--data-dir|\\$|--help))/.test(typed)
    ? `${/--name[= ]["']?([\w.-]+)/.exec(typed)?.[1] ?? 'default'}.etcd`
    : undefined;
  const path = /--data-dir[= ]["']?(\/[\w./-]+)/.exec(typed)?.[1] ?? usual;
  if (path === undefined || MOVES.test(typed)) return undefined;
  if (!IN_CONTAINER.test(typed)) return { path: trim(path), isLeftInContainer: false };
  const written = trim(path.replace(/^(?!\/)/, '/'));
  for (const { groups: { host = '', inside = '' } = {} } of typed.matchAll(MOUNTS))
    if (`${written}/`.startsWith(`${trim(inside)}/`))
      return { path: trim(host) + written.slice(trim(inside).length), isLeftInContainer: false };
  return { path: written, isLeftInContainer: true };
}

/** The whole way for as many members as the cluster has. */
function restoreAgain(member: MemberEvidence | undefined): Steps {
  const list = member === undefined ? [] : parseInitialCluster(member);
  const pairs = list.map(({ name, url }) => `${name}=${url}`).join(',');
  return {
    words: [
      t`The command ran in a container and wrote into its file system, so the result is not on the host. Do it again with a folder of the host that is mounted there (-v), and name that one in --data-dir.`,
      ...(list.length > 1
        ? [
            t`The cluster has ${list.length} members: stop etcd on all of them first (with kubeadm move its manifest out of /etc/kubernetes/manifests). Restore the same file on each, with its own --name and --initial-advertise-peer-urls, and on all with --initial-cluster ${pairs}.`,
          ]
        : [t`Stop etcd first, and give the restore its --name, --initial-cluster and --initial-advertise-peer-urls.`]),
      t`Then rename the old data directory (keep it), put the restored one in its place, and start etcd again on all members.`,
    ],
    commands: [({ settings }) => settings],
  };
}

/** Mounted folders count: a container has them under another path. */
export const detectOtherFolder: Rule = (evidence) => {
  const { lines, members, told = [] } = evidence;
  const { path: target, isLeftInContainer } = findTarget(lines) ?? {};
  const used = members.map((member) => trim(getSettingValue(member, 'data-dir'))).filter((path) => path !== '');
  const isNamed = lines.some(
    ({ raw }) =>
      !/\brestor/.test(raw) &&
      target !== undefined &&
      new RegExp(`${target.replaceAll('.', '\\.')}(?![\\w-])`).test(raw),
  );
  const isWrong = told.some(({ event }) => event === 'complains');
  const [path, ...others] = new Set(used);
  if (target === undefined || path === undefined || others.length > 0 || isNamed || !isWrong) return [];
  if (path === target || target.startsWith(`${path}/`)) return [];
  return {
    text: t`The snapshot was restored into ${target}, and etcd’s data directory is ${path}.`,
    values: { path: target },
    ...(isLeftInContainer && {
      title: t`The snapshot was restored inside a container, and etcd does not use that folder`,
      ...restoreAgain(members.find((member) => parseInitialCluster(member).length > 0)),
    }),
  };
};

const MOUNTED = /^(?:- )?(?:path|mountPath): *["']?(?<path>\/[\w./-]+)/;

/** In a pod --data-dir names a folder of the container. A new one there is empty unless a volume has it. */
export const detectUnmountedFolder: Rule = inText(({ lines }) => {
  const target = findTarget(lines)?.path;
  const set = lines.find(
    ({ raw }) => !RESTORES.test(raw) && target !== undefined && /--data-dir=(\/[\w./-]+)/.exec(raw)?.[1] === target,
  );
  const mounted = lines.flatMap(({ raw }) => MOUNTED.exec(raw)?.groups?.path ?? []).map(trim);
  const former = mounted.find((path) => /etcd/.test(path) && !path.includes('pki'));
  if (target === undefined || set === undefined || former === undefined) return [];
  if (mounted.some((path) => `${target}/`.startsWith(`${path}/`))) return [];
  return {
    title: t`The pod of etcd does not have the restored folder, so it began with an empty one`,
    text: [
      quoteLine(set),
      t`The snapshot was restored into ${target} on the host, and the pod’s volume is still ${former}.`,
    ],
    values: { path: target },
    words: [
      t`Nothing is lost: the restored data is in ${target} on the host. In etcd’s manifest write ${target} as the path below hostPath, and set --data-dir back to the folder that mountPath has (${former}).`,
      t`The kubelet starts etcd anew. Once it answers, restart the controller manager, the scheduler and the kubelets: they remember newer revisions.`,
    ],
    commands: [
      `sudo ls -la ${target}/member`,
      'sudo grep -n -A3 -e hostPath -e mountPath -e data-dir /etc/kubernetes/manifests/etcd.yaml',
    ],
  };
});

const TYPED_RESTORE = /\betcd(?:ctl|utl) .*\bsnapshot restore\b/;

/** A cluster of one is restored so, and is right. */
const HAS_SEVERAL =
  /\b(?:all|both|each|every|three|five|other|[2-9]) (?:\w+ )?(?:nodes?|hosts?|members?|servers?|machines?|masters?|control[- ]planes?|VMs?)\b/i;

/** A snapshot that was restored without the names of the members: each host then has a cluster of its own. */
export const detectRestoredAlone: Rule = ({ lines, printed = [], told = [] }) => {
  const typed = lines.filter(({ raw }) => TYPED_RESTORE.test(raw));
  const restored = told.filter(({ event }) => event === 'restored');
  const isNamed = typed.some(({ raw }) => raw.includes('--initial-cluster') || raw.endsWith('\\'));
  const list = listFacts(printed, 'memberList').at(-1)?.fact ?? [];
  const [only, ...others] = list;
  // What a restore writes that was told no names.
  const isDefault = only?.name === 'default' || only?.peerUrls.some((url) => /localhost|127\.0\.0\.1/.test(url));
  const isOfSeveral = [...lines.map(({ raw }) => raw), ...told.map(({ quote }) => quote)].some((text) =>
    HAS_SEVERAL.test(text),
  );
  if (!isOfSeveral || isNamed || typed.length + restored.length === 0) return [];
  // Members that were not restored are called by one that they do not know.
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
    words: t`Restored so, every host is a cluster of its own. Stop all members, and repeat it from the same file on each host into a new directory, with the host’s own --name and --initial-advertise-peer-urls, and on all with the same --initial-cluster and --initial-cluster-token. Start them with the same values.`,
  };
};

const IS_AHEAD =
  /required revision (?:has been compacted|is a future revision)|Too large resource version|resourceVersion .{0,60}(?:too (?:old|large)|higher)|(?:don['’]?t|not|never|no longer) (?:see|get|notice|receive)\w* (?:any |the )?(?:new |further )?(?:updates?|changes|events?)|until (?:I|we|they are|it is) restart|(?:do(?:es)?(?:n['’]t| not)|no longer|not) (?:create|start|schedule|delete|reconcile|update|scale)\w* (?:\w+ ){0,2}?(?:pods?|replicasets?|deployments?|objects?|endpoints?|services?)|(?:pods?|deployments?|replicasets?|services?) (?:are|is|do|does|get)(?:n['’]t| not| never) (?:being )?(?:created?|scheduled?|updated?|started?|show\w*)|no (?:new )?(?:replicasets?|pods?) (?:\w+ ){0,2}?(?:shows?|appears?|created|come)/i;

/** Clients that know newer revisions than a restored cluster has: they miss what changes until they start again. */
export const detectClientsAhead: Rule = inText(({ lines, told = [] }) => {
  const restored = told.find(({ event }) => event === 'restored');
  const ahead = lines.filter(({ raw }) => IS_AHEAD.test(raw));
  const [line] = ahead;
  // A cluster that does not run has another trouble.
  const isDown = lines.some(({ raw }) => /connection refused|no leader|panic: |ID mismatch/i.test(raw));
  if (restored === undefined || line === undefined || isDown) return [];
  return { text: [quoteTold(restored), quoteLine(line)], lines: ahead };
});

/** kubectl, docker or ssh with a terminal (-t), and the output goes into a file. */
const BY_TERMINAL =
  /\b(?:kubectl|oc|docker|podman|ssh)\b.*?\s(?:-\w*t\w*|--tty)\s.*(?:snapshot save|\bcat\b|\/dev\/stdout).*>\s*\S+/;
const IS_DAMAGED =
  /invalid database|expected sha256|snapshot missing hash|integrity check failed|file size too small|unexpected EOF/;

/** A snapshot that came through a terminal: that changes line ends, and mixes messages in. */
export const detectTerminalCopy: Rule = inText(({ lines }) => {
  const copied = lines.find(({ raw }) => BY_TERMINAL.test(raw));
  const damaged = lines.filter(({ raw }) => IS_DAMAGED.test(raw));
  if (copied === undefined || damaged.length === 0) return [];
  return {
    title: t`The snapshot is damaged, because it was written through a terminal`,
    text: [quoteLine(copied), ...damaged.slice(0, 1).map(quoteLine)],
    isDecisive: true,
    lines: damaged,
    words: [
      t`The flag -t changes each line end in the file. Save the snapshot to a folder that the pod shares with its host (/var/lib/etcd with kubeadm), and copy it from there. Then check it with "snapshot status".`,
      t`All backups that were made with this command are damaged in the same way: make a new one now, while etcd runs.`,
    ],
    commands: ['etcdctl snapshot save /var/lib/etcd/backup.db', 'etcdutl snapshot status backup.db -w table'],
  };
});
