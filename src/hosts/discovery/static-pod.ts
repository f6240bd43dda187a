/** Reads how a static pod manifest starts etcd, and the pod's state. */
import { LineCounter, parseDocument } from 'yaml';
import { isNestedTooDeeply } from '../../base/yaml-limits.ts';
import {
  ETCD_PROGRAM,
  getField,
  type LaunchConfig,
  normalizeMounts,
  toArray,
  toText,
} from '../../etcd/launch-config.ts';
import type { FactRecord } from '../facts-lines.ts';
import type { Discovery, EtcdService } from './types.ts';

/** The last parameter has the states of the pod's containers from crictl, newest first. */
export function parseStaticPod(
  path: string,
  findText: Discovery['findText'],
  [newest]: readonly FactRecord[],
): EtcdService[] {
  const launch = parseManifest(path, findText(path)?.text ?? '');
  if (launch === undefined) return [];
  const [id = '', status = ''] = newest?.fields ?? [];
  // The state, exit code, restart count and reason. crictl's template prints "<no value>" for a missing field.
  const [, state = '', code = '', attempt = '', reason = ''] =
    /^CONTAINER_([A-Z]+) (-?\d+|<no value>) (\d+|<no value>) ?(.*)$/.exec(status) ?? [];
  return [
    {
      kind: 'static-pod',
      label: `static pod: ${path}`,
      name: launch.podName,
      launch,
      files: [path],
      state: [state.toLowerCase(), reason.replace('<no value>', '')].filter(Boolean).join(', '),
      isIdle: false,
      isActive: state === 'RUNNING',
      exitCode: state === 'EXITED' ? Number(code) || 0 : undefined,
      restarts: Number(attempt) || undefined,
      containerId: /^[0-9a-f]{12,64}$/.test(id) ? id : undefined,
    },
  ];
}

/** @returns undefined if no container runs etcd */
export function parseManifest(path: string, text: string): (LaunchConfig & { podName: string }) | undefined {
  if (isNestedTooDeeply(text)) return undefined;
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, uniqueKeys: false });
  if (document.errors.length > 0) return undefined;
  let pod: unknown;
  try {
    pod = document.toJS({ maxAliasCount: 0 });
  } catch {
    // A manifest with aliases counts as none, as in readStaticPod.
    return undefined;
  }
  const containers = toArray(getField(getField(pod, 'spec'), 'containers'));
  const index = containers.findIndex(
    (each) =>
      toTexts(getField(each, 'command')).some((word) => ETCD_PROGRAM.test(word)) ||
      /(^|\/)etcd[:@]/.test(toText(getField(each, 'image'))),
  );
  const container = containers[index];
  if (container === undefined) return undefined;
  /** The file and line of a field of etcd's container. */
  const from = (...keys: (string | number)[]): string => {
    const node = document.getIn(['spec', 'containers', index, ...keys], true) as
      | { range?: [number, number, number] }
      | undefined;
    return `${path}:${lines.linePos(node?.range?.[0] ?? 0).line}`;
  };
  const rawCommand = (['command', 'args'] as const).flatMap((key) =>
    toTexts(getField(container, key)).map((value, position) => ({ value, from: from(key, position) })),
  );
  const volumes = new Map(
    toArray(getField(getField(pod, 'spec'), 'volumes')).map((each) => [
      toText(getField(each, 'name')),
      toText(getField(getField(each, 'hostPath'), 'path')),
    ]),
  );
  const mounts = toArray(getField(container, 'volumeMounts')).map((each) => ({
    containerPath: toText(getField(each, 'mountPath')),
    hostPath: volumes.get(toText(getField(each, 'name'))) ?? '',
  }));
  const environment = toArray(getField(container, 'env'))
    .map((each, position) => ({
      name: toText(getField(each, 'name')),
      value: toText(getField(each, 'value')),
      from: from('env', position),
    }))
    .filter(({ name }) => name !== '');
  const valuesByName = new Map(environment.map(({ name, value }) => [name, value]));
  // The kubelet replaces $(NAME) from the container's environment.
  const expandVariables = (word: string) =>
    word.replace(/\$\(([A-Za-z_]\w*)\)/g, (whole, name: string) => valuesByName.get(name) ?? whole);
  const command = rawCommand.map((each) => ({ ...each, value: expandVariables(each.value) }));
  const image = toText(getField(container, 'image'));
  return {
    podName: toText(getField(getField(pod, 'metadata'), 'name')) || 'etcd',
    // Images with etcd as entry point need no command.
    command:
      command.some(({ value }) => ETCD_PROGRAM.test(value)) || toTexts(getField(container, 'command')).length > 0
        ? command
        : [{ value: 'etcd', from: from('image') }, ...command],
    environment,
    ...readAccount(pod, container),
    workingDirectory: '/',
    logFiles: [],
    ...(image !== '' && { image }),
    mounts: normalizeMounts(mounts),
  };
}

function readAccount(pod: unknown, container: unknown): Pick<LaunchConfig, 'user' | 'groups'> {
  const podContext = getField(getField(pod, 'spec'), 'securityContext');
  const read = (key: string) => getField(getField(container, 'securityContext'), key) ?? getField(podContext, key);
  const [user, group] = [read('runAsUser'), read('runAsGroup')];
  if (typeof user !== 'number') return { user: 'root' };
  const extraGroups = [getField(podContext, 'fsGroup'), ...toArray(getField(podContext, 'supplementalGroups'))].filter(
    Number.isInteger,
  );
  return {
    user: typeof group === 'number' ? `${user}:${group}` : String(user),
    ...(extraGroups.length > 0 && { groups: extraGroups.join(',') }),
  };
}

const toTexts = (value: unknown): string[] => toArray(value).map(toText);
