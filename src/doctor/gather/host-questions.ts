/**
 * Builds the input of the host script that inspects etcd's files and logs. Each "question" is one line of that input: a
 * kind, such as `key` or `journal`, and its arguments. The loop near the end of hosts/scripts/doctor-files.sh shows
 * what each kind does.
 */

import { posix } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import { uniqBy } from 'es-toolkit/array/uniqBy';
import { type EtcdInstance, type FileLocation, getSetting, isConflicting } from '../../hosts/discovery/instances.ts';
import type { Discovery, EtcdService } from '../../hosts/discovery/types.ts';
import { START_CHECK_FILE } from '../../runtimes/start-check/index.ts';
import { FILE_FLAGS } from '../files/flags.ts';
import type { FileRole } from '../files/types.ts';

export type HostQuestion = readonly [kind: string, value: string, ...more: string[]];

/** Questions are tab-separated lines; real paths contain neither tabs nor line breaks. */
export const encodeQuestions = (questions: readonly HostQuestion[]): Buffer =>
  Buffer.from(
    [...questions, ['end', '']]
      .filter((words) => words.every((word) => !/[\t\n\r\0]/.test(word)))
      .map((words) => `${words.join('\t')}\n`)
      .join(''),
  );

export interface InspectionTarget {
  etcd?: EtcdInstance;
  others: readonly EtcdInstance[];
  /** What was discovered on the host. */
  found: Discovery;
  /** Also asks what a manual fix can use. */
  needsResources?: boolean | undefined;
}

export function listQuestions(target: InspectionTarget): HostQuestion[] {
  const { etcd } = target;
  const user = etcd && getTestUser(etcd);
  return [
    ...(etcd?.container?.mounts ?? []).map(
      ({ containerPath, hostPath }): HostQuestion => ['mount', containerPath, hostPath],
    ),
    // The container's root folder as the host sees it: below /proc while it runs, or else its layers.
    ...(etcd?.container?.roots ?? []).map((root): HostQuestion => ['root', root]),
    // The account whose access to the files is tested.
    ...(user?.ids === undefined ? [] : ([['ids', user.ids, user.groups ?? '']] as const)),
    ...(user === undefined ? [] : ([['user', user.name]] as const)),
    ...(etcd?.process ? [['process', String(etcd.process.pid)] as const] : []),
    ...(etcd ? listFileQuestions(etcd) : []),
    ...(etcd && target.needsResources ? listResourceQuestions(etcd) : []),
    ...listLogQuestions(target),
    // The kernel's messages about a killed or denied etcd, and about disk errors.
    ['kernel', ''],
  ];
}

/** User for the access test; undefined for root or if etcd can read all files. `ids`: numeric user and group. */
export function getTestUser({
  process,
  manager,
  container,
  user: userWithoutService,
}: EtcdInstance): { name: string; ids?: string; groups?: string } | undefined {
  if (process) {
    const { uid, gid, groups, user, canReadAll } = process;
    if (uid === 0 || canReadAll) return undefined;
    // A container's user has another name on the host, or none, so it is tested by its numbers.
    if (container) return uid === undefined || gid === undefined ? undefined : toTestUser(uid, gid, groups);
    return { name: user, ...(uid !== undefined && gid !== undefined && { ids: `${uid} ${gid}`, groups }) };
  }
  // etcd is stopped, so the user is the one that its next start would have.
  const { user = userWithoutService, groups, dynamicUser, capabilities = '' } = manager?.launch ?? {};
  if (container) {
    const [, uid, gid = '0'] = /^(\d+)(?::(\d+))?$/.exec(user ?? '') ?? [];
    // With a user namespace, as in rootless containers, the container's IDs are other IDs on the host.
    const hasHostIds =
      manager?.kind === 'static-pod' || (manager?.owner === undefined && manager?.container?.hasOwnUsers === false);
    if (uid === undefined || Number(uid) === 0 || !hasHostIds) return undefined;
    return toTestUser(Number(uid), Number(gid), groups);
  }
  const isOrdinaryUser = user !== undefined && user !== '' && user !== 'root' && user !== '0';
  // A dynamic user does not exist while etcd is stopped, and CAP_DAC_… bypasses file permissions.
  return isOrdinaryUser && !dynamicUser && !/CAP_DAC_/.test(capabilities) ? { name: user } : undefined;
}

const toTestUser = (uid: number, gid: number, groups = '') => ({
  name: String(uid),
  ids: `${uid} ${gid}`,
  groups: groups || String(gid),
});

/** Asks for each path once per kind: certificate and key may share a file. */
function listFileQuestions(etcd: EtcdInstance): HostQuestion[] {
  const toQuestion = (kind: string, { path, inside, from }: FileLocation): HostQuestion =>
    // Mounted data is on the host's disk, so the host's path is reported.
    inside === undefined || (kind === 'data' && from !== undefined)
      ? [kind, path]
      : [kind, path, inside, ...(from === undefined ? [] : [from])];
  const files = [...listFiles(etcd), ...listAutoTlsFiles(etcd)].map(({ place, secret }) =>
    toQuestion(secret ? 'key' : 'public', place),
  );
  const folders = ['data-dir', 'wal-dir'].flatMap((flag) => locateSetting(etcd, flag) ?? []);
  const questions = [...files, ...folders.map((place) => toQuestion('data', place))];
  // The wizard's service runs its start check as etcd's user.
  const { kind, name = '' } = etcd.manager ?? {};
  const isOwnService =
    (kind === 'systemd' || kind === 'openrc') && !etcd.container && /^etcd(?:\.service)?$/.test(name);
  if (isOwnService) questions.push(['access', START_CHECK_FILE]);
  const dataDir = locateSetting(etcd, 'data-dir');
  // For a stopped member without a service, only its data shows the account and version that it ran with.
  if (dataDir && !etcd.process && !etcd.manager) questions.push(['writer', dataDir.path]);
  return uniqBy(questions, (each) => each.join('\t'));
}

/**
 * Asks for what a repair without a profile can use: nearby certificates, their other users, logged members and tools.
 */
function listResourceQuestions(etcd: EtcdInstance): HostQuestion[] {
  // A file inside a container is also on the host only if it comes from a mount.
  const onHost = listFiles(etcd).filter(({ place }) => place.inside === undefined || place.from !== undefined);
  const folders = uniq(onHost.map(({ place }) => posix.dirname(place.path)));
  // A release that was unpacked by hand may not be on the PATH.
  const programFolder = posix.dirname(etcd.process?.exe ?? etcd.manager?.launch.command[0]?.value ?? '/');
  return [
    ...folders.map((folder): HostQuestion => ['nearby', folder]),
    ...onHost.map(({ place }): HostQuestion => ['linked', place.path]),
    ...uniq(onHost.map(({ place }) => place.path)).map((path): HostQuestion => ['namesake', path]),
    ['users', ''],
    // Makes the log questions that follow also search for the entries of the member list.
    ['entries', ''],
    ...['etcdctl', 'curl', 'kubeadm'].map((name): HostQuestion => ['tool', name, posix.resolve('/', programFolder)]),
  ];
}

export interface MemberFile {
  role: FileRole;
  /** Where the file is, on the host and in a container. */
  place: FileLocation;
  /** It is a private key. */
  secret: boolean;
}

const AUTO_TLS = [
  { folder: 'client', prefix: '', roles: ['server-cert', 'server-key'] },
  { folder: 'peer', prefix: 'peer-', roles: ['peer-cert', 'peer-key'] },
] as const;

/** The pairs that etcd generates for itself. It reads them only at its start, so they matter only if it is stopped. */
export function listAutoTlsFiles(etcd: EtcdInstance): MemberFile[] {
  const dataDir = getSetting(etcd, 'data-dir');
  if (etcd.process !== undefined || locateSetting(etcd, 'data-dir') === undefined) return [];
  return AUTO_TLS.flatMap(({ folder, prefix, roles: [certificate, key] }) => {
    const isOn = /^(?:1|t|true)$/i.test(getSetting(etcd, `${prefix}auto-tls`));
    if (!isOn || getSetting(etcd, `${prefix}cert-file`) !== '') return [];
    const locate = (name: string) => etcd.locate(posix.join(dataDir, 'fixtures', folder, name));
    return [
      { role: certificate, place: locate('cert.pem'), secret: false },
      { role: key, place: locate('key.pem'), secret: true },
    ];
  });
}

export const listFiles = (etcd: EtcdInstance): MemberFile[] =>
  FILE_FLAGS.flatMap(([role, flag, secret]) => {
    const place = locateSetting(etcd, flag);
    return place === undefined ? [] : [{ role, place, secret: secret === true }];
  });

/** Locates the file or folder that a setting names; undefined if unknown. */
export function locateSetting(etcd: EtcdInstance, flag: string): FileLocation | undefined {
  const value = getSetting(etcd, flag);
  const place = value === '' ? undefined : etcd.locate(value);
  return place?.path.startsWith('/') ? place : undefined;
}

function listLogQuestions({ etcd, others, found }: InspectionTarget): HostQuestion[] {
  // Another instance that should run but does not may be the cause. An idle one is not started at boot.
  const failing = others.filter(
    (each) =>
      !each.process && each.manager && !each.manager.isIdle && (etcd === undefined || isConflicting(etcd, each)),
  );
  const asked = [...(etcd ? [etcd] : []), ...failing].flatMap(listOwnLogs);
  const hasKubelet = found.kubelet || found.managers.some(({ kind }) => kind === 'static-pod');
  return [...asked, ...(hasKubelet ? [['journal', 'kubelet.service', 'words:etcd'] as const] : [])];
}

/** Where an etcd instance logs. */
export function listOwnLogs({ process, manager, effective }: EtcdInstance): HostQuestion[] {
  // K3s and k0s write etcd's lines into their own log.
  if (manager?.kind === 'k3s' || manager?.kind === 'k0s') return listKubernetesLogs(manager);
  const outputs = effective.settings.find(({ flag }) => flag === 'log-outputs')?.value.split(',') ?? [];
  const files = [
    process?.output ?? '',
    ...(manager?.launch.logFiles ?? []),
    ...outputs.filter((path) => path.startsWith('/')),
  ];
  return [
    ...(manager ? MANAGER_LOGS[manager.kind](manager) : []),
    ...[...new Set(files)].filter(Boolean).map((path): HostQuestion => ['log', path]),
  ];
}

/**
 * The script's filter for a log that etcd shares with Kubernetes: it keeps lines of etcd, about etcd, and about the
 * service's end. The TLS errors of other components must not be taken for etcd's.
 */
const ETCD_WORDS = String.raw`words:"caller":|etcd|:2379|:2380|level=fatal|systemd\[1\]`;

function listKubernetesLogs({ name, rancher, launch }: EtcdService): HostQuestion[] {
  const [file] = launch.logFiles;
  const serviceLog: HostQuestion = file ? ['log', file, ETCD_WORDS] : ['journal', `${name}.service`, ETCD_WORDS];
  return rancher?.program === 'rke2' ? [['log', '/var/log/pods/kube-system_etcd-*/*/*.log'], serviceLog] : [serviceLog];
}

/** Where each kind of manager collects the output of its etcd. */
const MANAGER_LOGS: Record<EtcdService['kind'], (manager: EtcdService) => HostQuestion[]> = {
  // Without systemd's id of the present start, the script reads the unit's log of this boot.
  systemd: ({ name, invocation = '' }) => [['journal', `${name}.service`, invocation]],
  // Its log files are among the settings of the service.
  openrc: () => [],
  k3s: listKubernetesLogs,
  k0s: listKubernetesLogs,
  'static-pod': ({ name }) => [['log', `/var/log/pods/*_${name}-*/*/*.log`]],
  container: ({ tool = '', name, owner, unit }) => [
    ['container', tool, name, ...(owner === undefined ? [] : [owner])],
    ...(unit === undefined ? [] : [['journal', `${unit}.service`, ''] as const]),
  ],
};
