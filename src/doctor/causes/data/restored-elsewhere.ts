import { t } from '../../../base/language.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine, MemberEvidence } from '../../evidence.ts';
import { getSettingValue, parseInitialCluster } from '../../queries.ts';
import type { Cause, Check, Remedy } from '../types.ts';
import { RESTORES } from './shared.ts';

/** Later releases add a sentence about the same command. */
const findTyped = (lines: readonly LogLine[]): string =>
  lines.findLast(({ raw }) => RESTORES.test(raw) && !/\bDeprecated\b|^#? ?Running/.test(raw))?.raw ?? '';

const trim = (path: string): string => path.replace(/(?<=.)\/+$/, '');

/** Files that a command writes in a container stay there, unless the directory is mounted. */
const IN_CONTAINER = /\b(?:docker|podman|nerdctl) (?:run|exec)\b|\bkubectl\b.* exec\b|\bcrictl exec\b/;
const MOUNTS = /\s(?:-v|--volume)[= ]["']?(?<host>[^\s:"']+):(?<inside>\/[^\s:"']*)/g;
/** The same command moves the directory into place. */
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

/** The complete restore procedure for the cluster's number of members. */
function restoreAgain(member: MemberEvidence | undefined): Remedy {
  const list = member === undefined ? [] : parseInitialCluster(member);
  const pairs = list.map(({ name, url }) => `${name}=${url}`).join(',');
  return {
    instructions: [
      t`The command wrote to its container’s file system, so the result is not on the host. Run it again with a mounted host directory (-v), and pass that directory to --data-dir.`,
      ...(list.length > 1
        ? [
            t`The cluster has ${list.length} members: stop etcd on all of them first (with kubeadm, move its manifest out of /etc/kubernetes/manifests). Restore the same file on each, with its own --name and --initial-advertise-peer-urls and the shared --initial-cluster ${pairs}.`,
          ]
        : [
            t`Stop etcd first, and pass its --name, --initial-cluster and --initial-advertise-peer-urls to the restore.`,
          ]),
      t`Then rename the old data directory (keep it), move the restored one into place and start etcd on all members.`,
    ],
    commands: [({ settings }) => settings],
  };
}

/** Considers mounts, because a container sees a directory under another path. */
const detectOtherFolder: Check = (evidence) => {
  const { lines, members, userContext = [] } = evidence;
  const { path: target, isLeftInContainer } = findTarget(lines) ?? {};
  const used = members.map((member) => trim(getSettingValue(member, 'data-dir'))).filter((path) => path !== '');
  const isNamed = lines.some(
    ({ raw }) =>
      !/\brestor/.test(raw) &&
      target !== undefined &&
      new RegExp(`${target.replaceAll('.', '\\.')}(?![\\w-])`).test(raw),
  );
  const isWrong = userContext.some(({ event }) => event === 'complains');
  const [path, ...others] = new Set(used);
  if (target === undefined || path === undefined || others.length > 0 || isNamed || !isWrong) return [];
  if (path === target || target.startsWith(`${path}/`)) return [];
  return {
    text: t`The snapshot was restored into ${target}, but etcd’s data directory is ${path}.`,
    values: { path: target },
    ...(isLeftInContainer && {
      title: t`The snapshot was restored inside a container, to a directory that etcd does not use`,
      ...restoreAgain(members.find((member) => parseInitialCluster(member).length > 0)),
    }),
  };
};

const MOUNTED = /^(?:- )?(?:path|mountPath): *["']?(?<path>\/[\w./-]+)/;

/** In a pod, --data-dir is a path in the container. It is empty unless a volume is mounted there. */
const detectUnmountedFolder: Check = inPastedText(({ lines }) => {
  const target = findTarget(lines)?.path;
  const set = lines.find(
    ({ raw }) => !RESTORES.test(raw) && target !== undefined && /--data-dir=(\/[\w./-]+)/.exec(raw)?.[1] === target,
  );
  const mounted = lines.flatMap(({ raw }) => MOUNTED.exec(raw)?.groups?.path ?? []).map(trim);
  const former = mounted.find((path) => /etcd/.test(path) && !path.includes('pki'));
  if (target === undefined || set === undefined || former === undefined) return [];
  if (mounted.some((path) => `${target}/`.startsWith(`${path}/`))) return [];
  return {
    title: t`The etcd pod does not mount the restored directory, so it started empty`,
    text: [
      quoteLine(set),
      t`The snapshot was restored into ${target} on the host, but the pod’s volume is still ${former}.`,
    ],
    values: { path: target },
    instructions: [
      t`Nothing is lost: the restored data is in ${target} on the host. In etcd’s manifest, set the path under hostPath to ${target}, and set --data-dir back to the mountPath directory (${former}).`,
      t`The kubelet restarts etcd. Once it responds, restart the controller manager, the scheduler and the kubelets: they have cached newer revisions.`,
    ],
    commands: [
      `sudo ls -la ${target}/member`,
      'sudo grep -n -A3 -e hostPath -e mountPath -e data-dir /etc/kubernetes/manifests/etcd.yaml',
    ],
  };
});

export const restoredElsewhere: Cause = {
  id: 'restored-elsewhere',
  family: 'data',
  title: t`etcd is not using the directory that the snapshot was restored into`,
  explanation: t`A restore writes to the directory you specify. etcd reads from its --data-dir, which in a container is a host directory only if one is mounted there.`,
  checks: [detectOtherFolder, detectUnmountedFolder],
  suggestedBy: { restored: 2 },
  instructions: t`Point --data-dir at the restored directory. In a manifest, change the volume’s hostPath and leave --data-dir as is.`,
  approach: t`Put the restored data where etcd expects it.`,
};
