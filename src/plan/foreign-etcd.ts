/** Recognizes etcd processes and data on a host that do not belong to the cluster. */
import { posix } from 'node:path';
import type { EtcdProcess } from '../base/facts.ts';
import { listDataFolders, PACKAGE_DATA_DIR } from '../runtimes/layout.ts';
import type { HostView } from './view.ts';

/**
 * Services that run other processes besides etcd, such as logins and containers. Stopping one could cut off access to
 * the host.
 */
const SHARED_SERVICES = [
  /^(kubelet|containerd|docker|crio|podman)/,
  /^(user@|session-|sshd?($|@)|dropbear|[a-z-]*getty@)/,
  /^(crond?$|atd$|systemd-)/,
];

/** The service that runs a process, without suffix; undefined if it has no service of its own. */
export function getServiceName(process: EtcdProcess): string | undefined {
  const name = process.service?.replace(/\.service$/, '');
  // A name that still has a dot is another kind of unit, such as a scope.
  if (name === undefined || name === '' || name.includes('.')) return undefined;
  return SHARED_SERVICES.some((pattern) => pattern.test(name)) ? undefined : name;
}

/**
 * Recognizes the member that Debian's package starts on installation: alone, plain http on loopback, verified to be
 * empty. Stopping any other foreign etcd needs --take-over.
 */
export function isPackageDefault(process: EtcdProcess): boolean {
  const { environment, argv, dataDir, keyCount } = process;
  const value = (name: string) => environment[`ETCD_${name}`] ?? '';
  const urls = [
    'LISTEN_CLIENT_URLS',
    'LISTEN_PEER_URLS',
    'ADVERTISE_CLIENT_URLS',
    'INITIAL_ADVERTISE_PEER_URLS',
  ].flatMap((name) => value(name).split(',').filter(Boolean));
  return (
    getServiceName(process) === 'etcd' &&
    argv.length <= 1 &&
    (dataDir ?? environment.ETCD_DATA_DIR) === PACKAGE_DATA_DIR &&
    urls.every((url) => /^http:\/\/(localhost|127\.0\.0\.1|\[::1\])(:\d+)?\/?$/.test(url)) &&
    value('INITIAL_CLUSTER').split(',').length <= 1 &&
    !Object.keys(environment).some((name) => /_(CERT|KEY|TRUSTED_CA)_FILE$/.test(name)) &&
    keyCount === 0
  );
}

/** This run may stop the package's default member, and any other etcd only on hosts named with --take-over. */
export function canStop(view: HostView, process: EtcdProcess): boolean {
  if (getServiceName(process) !== undefined) return isPackageDefault(process) || view.takeOver;
  // A process without a service can be stopped only if it is the pod of this cluster's former member.
  const replacesFormerMember = view.isReturningHost;
  const isRunByKubelet = view.runtime.usesKubelet;
  return replacesFormerMember && isRunByKubelet && process.dataDir === view.layout.dataDir;
}

/**
 * Whether the host's earlier member of this cluster must be stopped before the host gets new data. A removed member
 * exits by itself, and its service manager starts it again and again. If its data were moved aside meanwhile, it would
 * write new data under its old identity.
 */
export const mustStopFormerMember = (view: HostView): boolean =>
  view.isReturningHost && (view.formerService !== undefined || view.runtime.isStarted(view) || hasFormerPod(view));

/** A pod outlives its manifest: by seconds, or for good if the kubelet waits for its API server. */
const hasFormerPod = ({ runtime, foreignProcesses, layout }: HostView): boolean =>
  runtime.usesKubelet && foreignProcesses.some(({ dataDir }) => dataDir === layout.dataDir);

/** Whether the folder is the member's data or WAL directory, or lies inside one. */
export const isConflicting = ({ layout }: HostView, folder: string): boolean =>
  listDataFolders(layout).some((own) => folder === own || folder.startsWith(`${own}/`));

/** Destination of a file or folder that is moved aside: `…/STAMP/var-lib-etcd-default`. */
export function getAsidePath({ layout }: Pick<HostView, 'layout'>, folder: string, stamp: string): string {
  return posix.join(layout.backupRoot ?? posix.dirname(folder), stamp, folder.slice(1).replaceAll('/', '-'));
}

/**
 * The profile's data folders that already have files, although the host has no member of this cluster that keeps its
 * data.
 */
function listLeftoverFolders({ hasClusterFiles, getsNewData, process, layout, facts }: HostView): string[] {
  const isMember = hasClusterFiles && !getsNewData;
  if (isMember || process !== undefined) return [];
  return listDataFolders(layout).filter((path) => facts.dataDirs[path]?.exists && !facts.dataDirs[path].empty);
}

export const hasLeftoverData = (view: HostView): boolean => listLeftoverFolders(view).length > 0;

/** Data folders to move aside before the member gets its own. */
export function listConflictingFolders(view: HostView): string[] {
  const others = view.foreignProcesses.flatMap(({ dataDir }) =>
    dataDir !== undefined && isConflicting(view, dataDir) ? [dataDir] : [],
  );
  return [...new Set([...others, ...listLeftoverFolders(view)])];
}
