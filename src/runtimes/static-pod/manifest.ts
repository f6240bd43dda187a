/**
 * Writes and reads the manifest of a member that runs as a static pod, with the fields of kubeadm's own (its
 * app/phases/etcd/local.go and util/staticpod).
 */

import { posix } from 'node:path';
import { parse, stringify } from 'yaml';
import { isNestedTooDeeply } from '../../base/yaml-limits.ts';
import { getDiskFile } from '../../etcd/data-disk.ts';
import { getField, toArray } from '../../etcd/launch-config.ts';
import { getPort } from '../../etcd/members.ts';
import { renderHeader } from '../../etcd/render.ts';
import { type EnvironmentVariable, parseFlagVariables, type Setting } from '../../etcd/setting.ts';
import { compareVersions } from '../../etcd/versions.ts';
import type { Layout } from '../layout.ts';
import { listWritablePaths } from '../layout.ts';

/** Kubernetes' own build of etcd, kubeadm's default. */
export const getEtcdImage = (version: string): string => `registry.k8s.io/etcd:${version}-0`;

const getWalFolder = ({ dataDir, walDir }: Pick<Layout, 'dataDir' | 'walDir'>): string =>
  walDir ?? `${dataDir}/member/wal`;

/** The folders to create, parents first, so that the kubelet starts a member without data. etcd replaces the empty last one. */
export const listFirstStartFolders = (layout: Pick<Layout, 'dataDir' | 'walDir'>): string[] => [
  ...(layout.walDir === undefined ? [`${layout.dataDir}/member`] : []),
  getWalFolder(layout),
];

export interface StaticPod {
  cluster: string;
  settings: readonly Setting[];
  version: string;
  layout: Pick<Layout, 'dataDir' | 'walDir' | 'certificates'>;
  image: string;
  /** Mount points of the disks that hold the member's data, apart from the system disk. */
  disks?: readonly string[];
  environment?: readonly EnvironmentVariable[];
}

/** @returns kubeadm's fields in kubeadm's order, below the comment that names the cluster */
export function renderStaticPod({
  cluster,
  settings,
  version,
  layout,
  image,
  disks = [],
  environment = [],
}: StaticPod): string {
  const getSetting = (name: string) => settings.find(([flag]) => flag === name)?.[1] ?? '';
  const certificateFolder = posix.dirname(layout.certificates.server.cert);
  // The data directory and, if the WAL is separate, the WAL directory's parent.
  const [dataPath = '', walPath] = listWritablePaths(layout);
  const { probes, ports } = buildProbes(version, getSetting('listen-metrics-urls').split(',')[0] ?? '');
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      // The IP address, even if members advertise names: kubeadm expects the node's address here, and connects to it.
      // runtimes/settings.ts puts that address's https URL last.
      annotations: {
        'kubeadm.kubernetes.io/etcd.advertise-client-urls': getSetting('listen-client-urls').split(',').at(-1),
      },
      labels: { component: 'etcd', tier: 'control-plane' },
      name: 'etcd',
      namespace: 'kube-system',
    },
    spec: {
      containers: [
        {
          command: [
            'etcd',
            ...settings.toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([flag, each]) => `--${flag}=${each}`),
          ],
          ...(environment.length > 0 && { env: environment.map(({ name, value }) => ({ name, value })) }),
          image,
          imagePullPolicy: 'IfNotPresent',
          livenessProbe: probes.liveness,
          name: 'etcd',
          ...(ports && { ports }),
          ...(probes.readiness && { readinessProbe: probes.readiness }),
          resources: { requests: { cpu: '100m', memory: '100Mi' } },
          startupProbe: probes.startup,
          volumeMounts: [
            { mountPath: dataPath, name: 'etcd-data' },
            { mountPath: certificateFolder, name: 'etcd-certs' },
            ...(walPath === undefined ? [] : [{ mountPath: walPath, name: 'etcd-wal' }]),
            ...disks.map((_, index) => ({
              mountPath: `/etcd-disk-${index}`,
              name: `etcd-disk-${index}`,
              readOnly: true,
            })),
            // With a subPath, the kubelet also looks for the folder when it restarts the container; the container runtime
            // would create it. It mounts the subPath below /var/lib/kubelet, which users empty, so that is an empty
            // folder of its own. etcd ignores names that end in .tmp.
            { mountPath: '/etcd-start-check', name: 'etcd-start-check', readOnly: true, subPath: 'start-check.tmp' },
          ],
        },
      ],
      hostNetwork: true,
      priority: 2000001000,
      priorityClassName: 'system-node-critical',
      securityContext: { seccompProfile: { type: 'RuntimeDefault' } },
      volumes: [
        { hostPath: { path: certificateFolder, type: 'DirectoryOrCreate' }, name: 'etcd-certs' },
        { hostPath: { path: dataPath, type: 'DirectoryOrCreate' }, name: 'etcd-data' },
        ...(walPath === undefined
          ? []
          : [{ hostPath: { path: walPath, type: 'DirectoryOrCreate' }, name: 'etcd-wal' }]),
        // Each disk has a marker file. The kubelet does not start the pod while that file, and thus the disk, is
        // missing.
        ...disks.map((disk, index) => ({
          hostPath: { path: getDiskFile(disk), type: 'File' },
          name: `etcd-disk-${index}`,
        })),
        // Guard: a member does not start without its write-ahead log. etcd's image has no shell for start-check.sh.
        { hostPath: { path: getWalFolder(layout), type: 'Directory' }, name: 'etcd-start-check' },
      ],
    },
    status: {},
  };
  return `${renderHeader(cluster)}\n${stringify(pod, { lineWidth: 0, indentSeq: false })}`;
}

/**
 * The probes that kubeadm wrote for this version of etcd, since kubeadm's own version is unknown here. Before etcd
 * 3.5.11 they use /health, and from then on /livez and /readyz (kubeadm 1.31). From etcd 3.6 on they use a named port
 * (kubeadm 1.34).
 */
function buildProbes(version: string, metricsUrl: string) {
  const url = new URL(metricsUrl);
  const port = getPort(url);
  const usesNamedPort = compareVersions(version, '3.6.0') >= 0;
  const hasLivez = compareVersions(version, '3.5.11') >= 0;
  const httpGet = (path: string) => ({
    host: url.hostname.replace(/^\[|\]$/g, ''),
    path,
    port: usesNamedPort ? 'probe-port' : port,
    scheme: url.protocol === 'https:' ? 'HTTPS' : 'HTTP',
  });
  // The startup probe allows four minutes, as long as kubeadm waits for the control plane.
  const buildSlowProbe = (path: string, failureThreshold: number) => ({
    failureThreshold,
    httpGet: httpGet(path),
    initialDelaySeconds: 10,
    periodSeconds: 10,
    timeoutSeconds: 15,
  });
  return {
    probes: {
      liveness: buildSlowProbe(hasLivez ? '/livez' : '/health?exclude=NOSPACE&serializable=true', 8),
      startup: buildSlowProbe(hasLivez ? '/readyz' : '/health?serializable=false', 24),
      ...(hasLivez && {
        readiness: { failureThreshold: 3, httpGet: httpGet('/readyz'), periodSeconds: 1, timeoutSeconds: 15 },
      }),
    },
    ...(usesNamedPort && { ports: [{ containerPort: port, name: 'probe-port', protocol: 'TCP' }] }),
  };
}

/**
 * Reads flags, ETCD_ variables and image of a manifest's first container.
 * @returns undefined if it is no pod
 */
export function readStaticPod(text: string): { variables: Record<string, string>; image?: string } | undefined {
  if (isNestedTooDeeply(text)) return undefined;
  let pod: unknown;
  try {
    pod = parse(text, { maxAliasCount: 0 });
  } catch {
    // A foreign or truncated file counts as none.
    return undefined;
  }
  const container = toArray(getField(getField(pod, 'spec'), 'containers'))[0];
  const command = [...toArray(getField(container, 'command')), ...toArray(getField(container, 'args'))].filter(isText);
  if (command.length === 0) return undefined;
  const environment = toArray(getField(container, 'env')).flatMap((entry) => {
    const [name, value] = [getField(entry, 'name'), getField(entry, 'value')];
    return isText(name) && isText(value) && name.startsWith('ETCD_') ? [[name, value] as const] : [];
  });
  const image = getField(container, 'image');
  return {
    variables: { ...Object.fromEntries(environment), ...parseFlagVariables(command) },
    ...(isText(image) && { image }),
  };
}

const isText = (value: unknown): value is string => typeof value === 'string';
