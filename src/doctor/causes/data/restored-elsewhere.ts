/** Cause: a pasted restore command wrote to a directory that etcd does not use. */

import { t } from '../../../base/language.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine, MemberEvidence } from '../../evidence.ts';
import { getSettingValue, parseInitialCluster } from '../../queries.ts';
import type { Cause, Check, Remedy } from '../types.ts';
import { RESTORE_COMMAND } from './shared.ts';

/**
 * Finds the last restore command in the text. Lines that only quote it, such as etcdctl's deprecation notice, are
 * skipped.
 */
const findRestoreCommand = (lines: readonly LogLine[]): string =>
  lines.findLast(({ raw }) => RESTORE_COMMAND.test(raw) && !/\bDeprecated\b|^#? ?Running/.test(raw))?.raw ?? '';

const trimSlashes = (path: string): string => path.replace(/(?<=.)\/+$/, '');

/** Files that a command writes in a container stay there, unless the directory is mounted. */
const IN_CONTAINER = /\b(?:docker|podman|nerdctl) (?:run|exec)\b|\bkubectl\b.* exec\b|\bcrictl exec\b/;
const VOLUME_FLAG = /\s(?:-v|--volume)[= ]["']?(?<host>[^\s:"']+):(?<inside>\/[^\s:"']*)/g;
/** A restore that is followed on the same line by a command that moves or copies its result. */
const MOVES_RESULT = /\bsnapshot restore\b.*[;&]\s*(?:sudo )?(?:mv|cp|rsync)\s/;

interface Target {
  /** The path on the host, unless the directory exists only in the container. */
  path: string;
  isLeftInContainer: boolean;
}

/** Finds the directory that the last pasted restore command wrote to. */
function findTarget(lines: readonly LogLine[]): Target | undefined {
  const command = findRestoreCommand(lines);
  // Without --data-dir, a restore writes to NAME.etcd in the working directory. A command that ends in a backslash may
  // have the flag on its next line.
  const defaultPath = /\bsnapshot restore\b(?!.*(?:--data-dir|\\$|--help))/.test(command)
    ? `${/--name[= ]["']?([\w.-]+)/.exec(command)?.[1] ?? 'default'}.etcd`
    : undefined;
  const path = /--data-dir[= ]["']?(\/[\w./-]+)/.exec(command)?.[1] ?? defaultPath;
  if (path === undefined || MOVES_RESULT.test(command)) return undefined;
  if (!IN_CONTAINER.test(command)) return { path: trimSlashes(path), isLeftInContainer: false };
  const containerPath = trimSlashes(path.replace(/^(?!\/)/, '/'));
  // Translates the path in the container to the host's, if a mounted volume contains it.
  for (const { groups: { host = '', inside = '' } = {} } of command.matchAll(VOLUME_FLAG))
    if (`${containerPath}/`.startsWith(`${trimSlashes(inside)}/`))
      return { path: trimSlashes(host) + containerPath.slice(trimSlashes(inside).length), isLeftInContainer: false };
  return { path: containerPath, isLeftInContainer: true };
}

/** The complete restore procedure for the cluster's number of members. */
function buildRestoreRemedy(member: MemberEvidence | undefined): Remedy {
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
    // The command that shows how the host's service manager starts etcd.
    commands: [({ settings }) => settings],
  };
}

/** Finds a restore whose target is not etcd's data directory, and appears nowhere else in the text. */
const detectOtherFolder: Check = (evidence) => {
  const { lines, members, userContext = [] } = evidence;
  const { path: target, isLeftInContainer } = findTarget(lines) ?? {};
  const dataDirs = members
    .map((member) => trimSlashes(getSettingValue(member, 'data-dir')))
    .filter((path) => path !== '');
  // A line that names the target, but is not about the restore, may show that etcd was pointed at it.
  const isTargetUsedElsewhere = lines.some(
    ({ raw }) =>
      !/\brestor/.test(raw) &&
      target !== undefined &&
      new RegExp(`${target.replaceAll('.', '\\.')}(?![\\w-])`).test(raw),
  );
  // The event 'complains': the user writes that something does not work.
  const hasComplaint = userContext.some(({ event }) => event === 'complains');
  const [path, ...otherDataDirs] = new Set(dataDirs);
  if (target === undefined || path === undefined || otherDataDirs.length > 0 || isTargetUsedElsewhere || !hasComplaint)
    return [];
  if (path === target || target.startsWith(`${path}/`)) return [];
  return {
    text: t`The snapshot was restored into ${target}, but etcd’s data directory is ${path}.`,
    values: { path: target },
    ...(isLeftInContainer && {
      title: t`The snapshot was restored inside a container, to a directory that etcd does not use`,
      ...buildRestoreRemedy(members.find((member) => parseInitialCluster(member).length > 0)),
    }),
  };
};

const MANIFEST_PATH = /^(?:- )?(?:path|mountPath): *["']?(?<path>\/[\w./-]+)/;

/** In a pod, --data-dir is a path in the container. It is empty unless a volume is mounted there. */
const detectUnmountedFolder: Check = inPastedText(({ lines }) => {
  const target = findTarget(lines)?.path;
  const dataDirLine = lines.find(
    ({ raw }) =>
      !RESTORE_COMMAND.test(raw) && target !== undefined && /--data-dir=(\/[\w./-]+)/.exec(raw)?.[1] === target,
  );
  const mounted = lines.flatMap(({ raw }) => MANIFEST_PATH.exec(raw)?.groups?.path ?? []).map(trimSlashes);
  const mountedDataDir = mounted.find((path) => /etcd/.test(path) && !path.includes('pki'));
  if (target === undefined || dataDirLine === undefined || mountedDataDir === undefined) return [];
  if (mounted.some((path) => `${target}/`.startsWith(`${path}/`))) return [];
  return {
    title: t`The etcd pod does not mount the restored directory, so it started empty`,
    text: [
      quoteLine(dataDirLine),
      t`The snapshot was restored into ${target} on the host, but the pod’s volume is still ${mountedDataDir}.`,
    ],
    values: { path: target },
    instructions: [
      t`Nothing is lost: the restored data is in ${target} on the host. In etcd’s manifest, set the path under hostPath to ${target}, and set --data-dir back to the mountPath directory (${mountedDataDir}).`,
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
  rankAfterEvent: { restored: 2 },
  instructions: t`Point --data-dir at the restored directory. In a manifest, change the volume’s hostPath and leave --data-dir as is.`,
  approach: t`Put the restored data where etcd expects it.`,
};
