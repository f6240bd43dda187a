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

export interface StaticPod {
  cluster: string;
  settings: readonly Setting[];
  version: string;
  layout: Pick<Layout, 'dataDir' | 'walDir' | 'certificates'>;
  image: string;
  /** Mount points of disks that have nothing but data. */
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
  const value = (name: string) => settings.find(([flag]) => flag === name)?.[1] ?? '';
  const certificates = posix.dirname(layout.certificates.server.cert);
  // The data itself first, under the name that kubeadm gives it.
  const [data = '', wal] = listWritablePaths(layout);
  const { probes, ports } = buildProbes(version, value('listen-metrics-urls').split(',')[0] ?? '');
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      // The address, even where members advertise names: kubeadm puts its node's advertiseAddress here, and dials it.
      annotations: {
        'kubeadm.kubernetes.io/etcd.advertise-client-urls': value('listen-client-urls').split(',').at(-1),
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
            { mountPath: data, name: 'etcd-data' },
            { mountPath: certificates, name: 'etcd-certs' },
            ...(wal === undefined ? [] : [{ mountPath: wal, name: 'etcd-wal' }]),
            ...disks.map((_, index) => ({
              mountPath: `/etcd-disk-${index}`,
              name: `etcd-disk-${index}`,
              readOnly: true,
            })),
          ],
        },
      ],
      hostNetwork: true,
      priority: 2000001000,
      priorityClassName: 'system-node-critical',
      securityContext: { seccompProfile: { type: 'RuntimeDefault' } },
      volumes: [
        { hostPath: { path: certificates, type: 'DirectoryOrCreate' }, name: 'etcd-certs' },
        { hostPath: { path: data, type: 'DirectoryOrCreate' }, name: 'etcd-data' },
        ...(wal === undefined ? [] : [{ hostPath: { path: wal, type: 'DirectoryOrCreate' }, name: 'etcd-wal' }]),
        // The kubelet starts no pod while such a file is missing, and so is the disk.
        ...disks.map((disk, index) => ({
          hostPath: { path: getDiskFile(disk), type: 'File' },
          name: `etcd-disk-${index}`,
        })),
      ],
    },
    status: {},
  };
  return `${renderHeader(cluster)}\n${stringify(pod, { lineWidth: 0, indentSeq: false })}`;
}

/**
 * etcd's probe paths depend on its version, and so did kubeadm's: /health until 1.30, /livez and /readyz since 1.31 (etcd
 * 3.5.11), by a named port since 1.34, the first with an etcd 3.6 of its own. The version of kubeadm is unknown here, so each
 * etcd gets the probes of the kubeadm that shipped it: 1.33.7 probed 3.5.24 by port number.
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
