/**
 * A member that the kubelet runs as a static pod, with its settings as flags in the manifest. The kubelet starts any
 * manifest at `confFile` at once, so a new one, or that of a stopped member, is kept at `stagedConfFile`.
 */
import { posix } from 'node:path';
import { t } from '../../base/language.ts';
import { quote, quoteAll } from '../../base/quote.ts';
import { getDiskFile, readDisks } from '../../etcd/data-disk.ts';
import { parseFlagVariables, type Setting } from '../../etcd/setting.ts';
import { parseManifest } from '../../hosts/discovery/static-pod.ts';
import type { Layout } from '../layout.ts';
import { SYSTEMD_INIT } from '../systemd/init.ts';
import { buildUnitScript, listUnitCommands } from '../systemd/post-write.ts';
import type { FileWrite, HostRuntime, RenderedFile, RuntimeHost, WrittenFile } from '../types.ts';
import { checkKubelet } from './checks.ts';
import {
  findRuntimeSocket,
  isKubernetesNode,
  NODE_CONFIG,
  RUNTIME_SOCKETS,
  renderKubeletConfig,
  renderKubeletDropIn,
} from './kubelet.ts';
import { buildStaticPodLayout, MANIFESTS } from './layout.ts';
import { getEtcdImage, listFirstStartFolders, readStaticPod, renderStaticPod } from './manifest.ts';
import { createKubeletManager } from './service.ts';
import { withDisks } from './with-disks.ts';

export const STATIC_POD: HostRuntime = {
  init: SYSTEMD_INIT,
  wrongInitRemedy: t`The kubelet is set up as a systemd unit: use hosts with systemd.`,
  runsImage: true,
  usesKubelet: true,
  followsKubeadm: true,
  refusesUnknownSettings: true,
  isActiveOnlyWithEtcd: false,
  checks: { installation: checkKubelet },
  listInspectedFiles: ({ stagedConfFile, kubelet }) => [
    stagedConfFile,
    kubelet?.configFile,
    kubelet?.dropIn,
    NODE_CONFIG,
    ...RUNTIME_SOCKETS,
  ],
  readConfiguration: readStaticPod,
  isStarted: ({ facts, layout }) => facts.files[layout.confFile] !== undefined,
  isShared: isKubernetesNode,
  listOverrides: () => [],
  readAwaitedDisks: (texts) => texts.flatMap(({ text }) => readDisks(text)),
  buildLayout: buildStaticPodLayout,
  getServiceManager: createKubeletManager,
  listFirstStartFolders,

  renderFiles(member, host) {
    const { layout, image = getEtcdImage(member.version) } = host;
    const settings = keepInitialMembers(member.settings, host);
    const text = withDisks(host, layout.confFile, (disks) =>
      renderStaticPod({ ...member, settings, layout, image, disks }),
    );
    return [{ path: layout.confFile, text, owned: layout.conf }, ...renderKubeletFiles(member.cluster, host)];
  },

  listLaunches({ facts, layout: { confFile, stagedConfFile = '' } }, { read }) {
    const parse = (path: string) => ({ launch: parseManifest(path, read(path)?.text ?? ''), files: [path] });
    // The next start uses a staged manifest if there is one.
    const own = parse(read(stagedConfFile) ? stagedConfFile : confFile);
    // The kubelet may also start any other manifest in its folder that defines the same pod.
    const others = facts.launch?.manifests.map(parse) ?? [];
    return [own, ...others.filter(({ launch }) => launch !== undefined && launch.podName === own.launch?.podName)];
  },

  // Kubernetes adds variables such as ETCD_SERVICE_HOST to a pod, so only the wanted ones count.
  readProcessSettings: ({ environment, argv }, wanted) => ({
    ...Object.fromEntries(Object.entries(environment).filter(([name]) => name in wanted)),
    ...parseFlagVariables(argv),
  }),

  listRestartReasons(host, { changedSettings, written }) {
    const manifestReason = changedSettings ?? (findManifest(host.layout, written) && t`the manifest changed`);
    const isUnitChanged = host.service?.needsReload === true && !isKubernetesNode(host);
    return [...(manifestReason ? [manifestReason] : []), ...(isUnitChanged ? [t`the unit changed`] : [])];
  },

  planRemoval({ facts, layout: { kubelet } }) {
    const isKubeletOnlyForEtcd = facts.files[kubelet?.dropIn ?? ''] !== undefined;
    const stop = {
      id: 'stop-kubelet',
      title: t`stop the kubelet permanently`,
      why: t`It was running only etcd.`,
      commands: ['systemctl disable --now kubelet'],
    };
    return { steps: isKubeletOnlyForEtcd ? [stop] : [], files: [kubelet?.dropIn, kubelet?.configFile] };
  },

  listStartCommands: ({ confFile, stagedConfFile }, isRunning) => [
    ...(isRunning ? [`mv ${confFile} ${stagedConfFile}`] : []),
    `mv ${stagedConfFile} ${confFile}`,
  ],
  listStopCommands: ({ confFile, stagedConfFile = '' }) => [quoteAll(['mv', confFile, stagedConfFile])],

  listPostWriteCommands: (layout, write) => [
    ...(findManifest(layout, write.written)
      ? [`# ${layout.confFile} waits as ${layout.stagedConfFile} until the member is started`]
      : []),
    ...listUnitCommands(layout, write, getKubeletSteps(layout, write)),
  ],

  buildPostWriteScript(layout, write, backupFolder) {
    const manifest = findManifest(layout, write.written);
    const prepare = manifest && [
      getBackupCommand(manifest.path, backupFolder),
      ...readDisks(manifest.text ?? '').map(getMarkDiskCommand),
    ];
    return buildUnitScript(layout, write, { prepare, ...getKubeletSteps(layout, write) });
  },
};

/**
 * The kubelet restarts a pod whose manifest changes. When members join or leave, the others therefore keep their `initial-cluster`,
 * which etcd ignores once it has data; kubeadm leaves it, too.
 */
const keepInitialMembers = (
  settings: readonly Setting[],
  { hasStarted, configuredVariables }: RuntimeHost,
): Setting[] =>
  settings.map(([flag, value]) => [
    flag,
    flag === 'initial-cluster' && hasStarted ? (configuredVariables?.ETCD_INITIAL_CLUSTER ?? value) : value,
  ]);

/** Sets the kubelet up as etcd's service manager, unless the host is a Kubernetes node. */
function renderKubeletFiles(cluster: string, host: RuntimeHost): RenderedFile[] {
  const { facts, layout } = host;
  if (layout.kubelet === undefined || isKubernetesNode(host)) return [];
  const { configFile, dropIn, file: owned } = layout.kubelet;
  const socket = findRuntimeSocket(facts) ?? RUNTIME_SOCKETS[0];
  return [
    { path: configFile, text: renderKubeletConfig(cluster, MANIFESTS, socket), owned },
    { path: dropIn, text: renderKubeletDropIn(cluster, facts.kubelet?.path ?? '/usr/bin/kubelet', configFile), owned },
  ];
}

const findManifest = ({ confFile }: Layout, written: readonly WrittenFile[]) =>
  written.find(({ path }) => path === confFile);

/** The kubelet restarts when its own files change. Containers keep running meanwhile. */
function getKubeletSteps({ kubelet }: Layout, { written }: FileWrite) {
  const isChanged = written.some(({ path }) => path === kubelet?.configFile || path === kubelet?.dropIn);
  return { reload: isChanged, restart: isChanged };
}

/**
 * Creates the marker file by which the pod knows that a data disk is mounted. The user etcd may own the disk's root
 * folder, so `set -C` keeps the shell from writing through a link planted there.
 */
const getMarkDiskCommand = (disk: string): string =>
  `[ -e ${quote(getDiskFile(disk))} ] || (set -C; : >${quote(getDiskFile(disk))})`;

/** Backs up the active manifest, which is replaced only when the member starts. */
function getBackupCommand(path: string, backupFolder: string): string {
  const [from, folder] = [quote(path), quote(posix.join(backupFolder, posix.dirname(path)))];
  return `[ ! -e ${from} ] || { umask 077; mkdir -p -- ${folder} && cp -p -- ${from} ${folder}/; }`;
}
