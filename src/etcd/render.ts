/** Renders a member's environment file, and the header by which the wizard recognizes its own files. */

import { formatEnvironmentLine } from './environment-file.ts';
import { type EnvironmentVariable, type Setting, toVariableName } from './setting.ts';

/** The members' configurations under systemd, OpenRC and the kubelet. */
export const CONFIGURATIONS = ['/etc/etcd/etcd.conf', '/etc/etcd/conf.yml', '/etc/kubernetes/manifests/etcd.yaml'];

/** First line of every generated file. {@link readClusterName} recognizes the cluster's hosts by it. */
export const renderHeader = (cluster: string): string =>
  `# Written by etcd-wizard for the cluster ${cluster}: the next replay replaces what is changed here.`;

/** @returns the cluster for which etcd-wizard wrote this file, or undefined when it did not write it. */
export function readClusterName(text: string): string | undefined {
  return /^# Written by etcd-wizard for the cluster ([a-z0-9-]+): /.exec(text)?.[1];
}

export function renderEnvironmentFile(
  cluster: string,
  settings: readonly Setting[],
  environment: readonly EnvironmentVariable[] = [],
): string {
  return `${[
    renderHeader(cluster),
    '# etcd takes every setting from here; a flag of the same name on the command line would be fatal.',
    ...settings.map(([flag, value]) => formatEnvironmentLine(toVariableName(flag), value)),
    ...environment.flatMap(({ name, value, comment }) => [`# ${comment}`, formatEnvironmentLine(name, value)]),
  ].join('\n')}\n`;
}
