/** Finds containers that run etcd, in the discovery script's template of `docker inspect` and `podman inspect`. */

import { posix } from 'node:path';
import { parseJson } from '../../base/objects.ts';
import { unique } from '../../base/unique.ts';
import {
  getEtcdArguments,
  getField,
  type LaunchConfig,
  normalizeMounts,
  runsEtcd,
  toArray,
  toText,
} from '../../etcd/launch-config.ts';
import type { ComposeService, ContainerNetwork, EtcdService } from './types.ts';

/**
 * @param fields tool, id and owner of the container, and the host's command for Compose
 * @param answer a JSON object, then one JSON string per line for each variable
 */
export function parseContainer(fields: readonly string[], answer: string): EtcdService[] {
  const [tool = '', id = '', owner = '', composeCommand = ''] = fields;
  // If it is truncated or missing, evidence comes from the process alone.
  const [about, ...variables] = answer.split('\n').map(parseJson);
  const field = (name: string): string => toText(getField(about, name));
  const command = [field('Path'), ...toArray(getField(about, 'Args')).map(toText)];
  const image = field('Image');
  if (!runsEtcd(command, image)) return [];
  const name = field('Name').replace(/^\//, '');
  const exitCode = Number(field('ExitCode')) || 0;
  const status = field('Status');
  const isActive = status === 'running';
  const killed = getField(about, 'OOMKilled') === true ? ', its memory limit was reached (OOMKilled)' : '';
  const state = [`${status}${killed}`, field('Error')].filter(Boolean).join(', ');
  const data = getField(getField(about, 'GraphDriver'), 'Data');
  const layers = [toText(getField(data, 'UpperDir')), ...toText(getField(data, 'LowerDir')).split(':')].filter((each) =>
    each.startsWith('/'),
  );
  const network = parseNetwork(about);
  const launch: LaunchConfig = {
    command: toEtcdCommand(command, 'the container’s command'),
    environment: variables.flatMap((each) => {
      const [, variable, value = ''] = /^([^=]+)=([\s\S]*)$/.exec(toText(each)) ?? [];
      return variable === undefined ? [] : [{ name: variable, value, from: 'the container’s environment' }];
    }),
    user: field('User') || 'root',
    workingDirectory: field('WorkingDir') || '/',
    logFiles: [],
    image,
    mounts: normalizeMounts(
      toArray(getField(about, 'Mounts')).map((each) => ({
        containerPath: toText(getField(each, 'Destination')),
        hostPath: toText(getField(each, 'Source')),
      })),
    ),
  };
  return [
    {
      kind: 'container',
      label: `${tool}: ${name}${owner === '' ? '' : ` of ${owner}`}`,
      name: id,
      tool,
      owner: owner || undefined,
      container: {
        name,
        network,
        networks: network && parseNetworks(about, name),
        extraHosts: network && parseExtraHosts(about),
        compose: parseCompose(field, composeCommand),
        layers,
        // dockerd --userns-remap stores images in a folder with that name pattern.
        hasOwnUsers:
          !/^(host)?$/.test(field('UsernsMode')) || layers.some((each) => /\/\d+\.\d+\/overlay2\//.test(each)),
      },
      launch,
      state,
      // A container that failed to start was not stopped on purpose.
      isIdle: status !== 'restarting' && status !== 'created' && !isActive && exitCode === 0 && state === status,
      isActive,
      exitCode: isActive ? undefined : exitCode,
      restarts: Number(field('RestartCount')) || undefined,
      mainPid: Number(field('Pid')) || undefined,
    },
  ];
}

/** Images with etcd as entry point pass their flags on. */
export function toEtcdCommand(words: readonly string[], from: string): LaunchConfig['command'] {
  const own = words.map((value) => ({ value, from }));
  return getEtcdArguments(own) ? own : [{ value: 'etcd', from }, ...own.filter(({ value }) => value.startsWith('-'))];
}

/** Undefined if it shares the network of the host or another container. */
function parseNetwork(about: unknown): NonNullable<EtcdService['container']>['network'] {
  const mode = toText(getField(about, 'NetworkMode'));
  if (mode === '' || /^(host|none|container:.*|ns:.*)$/.test(mode)) return undefined;
  const networks = getField(about, 'Networks');
  const addresses = Object.values(typeof networks === 'object' && networks !== null ? networks : {})
    .flatMap((each: unknown) => [toText(getField(each, 'IPAddress')), toText(getField(each, 'GlobalIPv6Address'))])
    .filter((address) => address !== '');
  const bindings = getField(about, 'PortBindings');
  const ports = Object.entries(typeof bindings === 'object' && bindings !== null ? bindings : {}).flatMap(
    ([port, all]: [string, unknown]) => {
      const inside = Number(/^(\d+)\/tcp$/.exec(port)?.[1]);
      if (!(inside > 0)) return [];
      return toArray(all).map((each) => {
        const outside = Number(toText(getField(each, 'HostPort')));
        return { inside, outside: outside || undefined };
      });
    },
  );
  return { addresses, ports };
}

/** The default networks of Docker and Podman have no names. */
const WITHOUT_NAMES = ['bridge', 'podman'];

function parseNetworks(about: unknown, container: string): ContainerNetwork[] {
  const networks = getField(about, 'Networks');
  return Object.entries(typeof networks === 'object' && networks !== null ? networks : {}).map(([name, each]) => {
    const listed = ['Aliases', 'DNSNames'].flatMap((key) => toArray(getField(each, key)).map(toText));
    const names = WITHOUT_NAMES.includes(name) ? [] : [container, ...listed];
    return {
      name,
      address: toText(getField(each, 'IPAddress')) || undefined,
      fixedAddress: toText(getField(getField(each, 'IPAMConfig'), 'IPv4Address')) || undefined,
      gateway: toText(getField(each, 'Gateway')) || undefined,
      aliases: unique(names.flatMap((alias) => [alias, `${alias}.${name}`]).map((alias) => alias.toLowerCase())),
    };
  });
}

function parseExtraHosts(about: unknown): Record<string, string> | undefined {
  const entries = toArray(getField(about, 'ExtraHosts')).flatMap((each) => {
    const [, name, address] = /^([\w.-]+):([\da-f.:]+)$/.exec(toText(each).toLowerCase()) ?? [];
    return name === undefined || address === undefined ? [] : [[name, address] as const];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Compose 1 names its files relative to the project's folder. */
function parseCompose(field: (name: string) => string, command: string): ComposeService | undefined {
  const [project, service, folder] = [field('project'), field('service'), field('working_dir')];
  if (project === '' || service === '' || !folder.startsWith('/')) return undefined;
  const files = field('config_files').split(',');
  return { project, service, folder, files: files.map((file) => posix.resolve(folder, file)), command };
}

/** Assigns containers to the units that run them. Units that only start a missing container are dropped. */
export function assignToUnits(units: readonly EtcdService[], containers: readonly EtcdService[]): EtcdService[] {
  const words = ({ launch }: EtcdService) =>
    getEtcdArguments(launch.command)
      ?.map(({ value }) => value)
      .join('\0');
  const unitOf = (container: EtcdService): EtcdService | undefined =>
    units.find(
      ({ launch: { container: run } }) =>
        run !== undefined && run.name !== '' && run.name === container.container?.name,
    ) ??
    units.find(
      (unit) => unit.launch.container?.name === '' && words(unit) !== undefined && words(unit) === words(container),
    );
  const taken = new Set<EtcdService>();
  const merged = containers.map((container): EtcdService => {
    const unit = unitOf(container);
    if (unit === undefined) return container;
    taken.add(unit);
    const { label, isEnabled, needsReload, isIdle } = unit;
    return {
      ...container,
      label,
      unit: unit.name,
      files: unit.files,
      ...(words(unit) !== undefined && { unitLaunch: unit.launch }),
      isIdle: isIdle && container.isIdle,
      isEnabled,
      needsReload,
      restarts: (unit.restarts ?? 0) + (container.restarts ?? 0) || undefined,
    };
  });
  const alone = units.filter((unit) => !taken.has(unit) && words(unit) !== undefined);
  return [...alone, ...merged];
}
