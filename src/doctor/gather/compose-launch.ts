/**
 * Works out the container that Compose would create, from the output of `compose config` and `inspect`. Does no I/O.
 */

import { posix } from 'node:path';
import { splitShellWords } from '../../base/shell-words.ts';
import { getField, type LaunchConfig, type Mount, toArray, toText } from '../../etcd/launch-config.ts';
import { toEtcdCommand } from '../../hosts/discovery/container.ts';
import type { ComposeService } from '../../hosts/discovery/types.ts';

/** Parsed output of the host's tools. Its shape is not validated. */
export interface ComposeAnswers {
  project: unknown;
  service: unknown;
  /** The container that exists now. */
  container: unknown;
  /** The image that the service names now. */
  image: unknown;
}

const listEntries = (value: unknown): [string, unknown][] =>
  typeof value === 'object' && value !== null ? Object.entries(value) : [];

/** `compose config` prints a valid Compose file, in which "$" is written as "$$". */
const unescapeDollars = (value: unknown): string => toText(value).replaceAll('$$', '$');

/** Compose 1 prints a command as one string, Compose 2 as a list. */
function toWords(value: unknown): string[] | undefined {
  if (typeof value === 'string') return splitShellWords(unescapeDollars(value), () => undefined);
  return Array.isArray(value) ? value.map(unescapeDollars) : undefined;
}

export function describeComposeLaunch(compose: ComposeService, answers: ComposeAnswers): LaunchConfig {
  // The origin that is reported for each setting.
  const from = compose.files.join(', ');
  const getServiceField = (name: string) => getField(answers.service, name);
  const getImageField = (name: string) => getField(getField(answers.image, 'Config'), name);
  const entrypoint = toWords(getServiceField('entrypoint'));
  // An entry point of the service also drops the image's command.
  const command = toWords(getServiceField('command')) ?? (entrypoint ? [] : toArray(getImageField('Cmd')).map(toText));
  const words = [...(entrypoint ?? toArray(getImageField('Entrypoint')).map(toText)), ...command];

  const variables = new Map<string, string>();
  for (const each of toArray(getImageField('Env'))) {
    const [name = '', ...value] = toText(each).split('=');
    variables.set(name, value.join('='));
  }
  for (const [name, value] of listEntries(getServiceField('environment'))) variables.set(name, unescapeDollars(value));
  return {
    command: toEtcdCommand(words, from),
    environment: [...variables].map(([name, value]) => ({ name, value, from })),
    user: toText(getServiceField('user')) || toText(getImageField('User')) || 'root',
    workingDirectory: toText(getServiceField('working_dir')) || toText(getImageField('WorkingDir')) || '/',
    logFiles: [],
    mounts: listMounts(compose, answers),
  };
}

interface Volume {
  type: string;
  /** '' for an anonymous volume. */
  source: string;
  target: string;
  subpath?: string;
}

/** Compose 1 prints "SOURCE:TARGET:MODE", or only the target. */
function readVolume(entry: unknown): Volume {
  if (typeof entry === 'string') {
    const [first = '', target] = entry.split(':');
    if (target === undefined) return { type: 'volume', source: '', target: first };
    return { type: first.startsWith('/') ? 'bind' : 'volume', source: first, target };
  }
  const read = (name: string) => unescapeDollars(getField(entry, name));
  const subpath = toText(getField(getField(entry, 'volume'), 'subpath'));
  return { type: read('type'), source: read('source'), target: read('target'), subpath };
}

function listMounts(compose: ComposeService, answers: ComposeAnswers): Mount[] {
  const { service, image } = answers;
  const volumes = [
    ...listEntries(getField(getField(image, 'Config'), 'Volumes')).map(([target]) => readVolume(target)),
    ...toArray(getField(service, 'volumes')).map(readVolume),
    ...[getField(service, 'tmpfs') ?? []]
      .flat()
      .map((each) => ({ type: 'tmpfs', source: '', target: toText(each).replace(/:.*/, '') })),
  ];
  // Of several volumes with one target, the last wins.
  const byTarget = new Map(volumes.map((each) => [posix.resolve('/', each.target), each]));
  const mounts = [...byTarget].map(([target, each]) => ({
    containerPath: target,
    hostPath: locateVolume({ ...each, target }, compose, answers),
  }));
  // The longest path comes first, so that a nested mount is found before its parent.
  return mounts.toSorted((a, b) => b.containerPath.length - a.containerPath.length);
}

/**
 * Finds the host's path of a volume. One that the present container does not have gets a placeholder that equals no
 * path.
 */
function locateVolume(volume: Volume, compose: ComposeService, { project, container }: ComposeAnswers): string {
  const { type, source, target, subpath = '' } = volume;
  if (type === 'bind') return posix.resolve(compose.folder, source);
  const declared = getField(getField(project, 'volumes'), source);
  const name = toText(getField(declared, 'name')) || `${compose.project}_${source}`;
  // An anonymous volume is found by its target, because Compose hands it on to the new container.
  const [key, wanted] = source === '' ? ['Destination', target] : ['Name', name];
  const present = toArray(getField(container, 'Mounts')).find(
    (each) => type === 'volume' && getField(each, 'Type') === type && getField(each, key) === wanted,
  );
  return present === undefined ? `${type}:${wanted}` : posix.join(toText(getField(present, 'Source')), subpath);
}
