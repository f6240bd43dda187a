/**
 * Works out what would change if a member's container were recreated: its settings, account, image and mounts.
 * Compose itself is asked, because only it knows its overrides, variables and `.env`.
 */

import { posix } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import { parseDocument } from 'yaml';
import { t } from '../../base/language.ts';
import { parseJson } from '../../base/objects.ts';
import { isNestedTooDeeply } from '../../base/yaml-limits.ts';
import { resolveSettings } from '../../etcd/effective-settings.ts';
import { getEtcdArguments, getField, type LaunchConfig, toHostPath, toText } from '../../etcd/launch-config.ts';
import { guessImageVersion, locatePath } from '../../etcd/next-start/describe.ts';
import { getChangeKind, isPathSetting } from '../../etcd/next-start/guarded-settings.ts';
import { type EtcdInstance, getSetting } from '../../hosts/discovery/instances.ts';
import type { Transport } from '../../hosts/transport.ts';
import { listComposeWords } from '../compose-settings.ts';
import type { ContainerEvidence, Recreation, StartState } from '../container-evidence.ts';
import { describeComposeLaunch } from './compose-launch.ts';
import SCRIPT from './recreation.sh';
import { describeRunLine } from './run-line.ts';

/**
 * The values of `pull_policy` that use the local image. With any other, Compose may fetch or build another image first.
 */
const LOCAL_POLICIES = ['', 'missing', 'if_not_present', 'never'];

async function askHost(transport: Transport, args: string[], signal: AbortSignal): Promise<string> {
  const { code, stdout } = await transport.exec(SCRIPT, {
    args,
    privileged: transport.privilege !== 'none',
    timeoutMs: 40_000,
    signal,
    label: t`inspect etcd’s files and logs`,
  });
  return code === 0 ? stdout.toString() : '';
}

/** Describes a new container with the present one's settings. @returns undefined if a unit or Compose creates it */
export async function readRun(
  transport: Transport,
  etcd: EtcdInstance,
  signal: AbortSignal,
): Promise<ContainerEvidence['run']> {
  const { manager } = etcd;
  if (manager?.container === undefined || manager.container.compose || manager.unit) return undefined;
  const { owner = '', tool = '', name: id, launch } = manager;
  const answer = await askHost(transport, ['inspect', owner, tool, id, launch.image ?? ''], signal);
  const [container, image, hasWalInContainer] = answer.split('\n').map(parseJson);
  const flags = etcd.effective.settings.map(({ flag }) => flag).filter(getChangeKind);
  const present = describeStart(flags, launch, (flag) => getSetting(etcd, flag));
  // There is a line only for the same image.
  const sameImage = { name: launch.image ?? '', presentId: '', isSame: true };
  return {
    recreation: { present, next: present, image: sameImage, hasOwnLog: hasWalInContainer !== false },
    line: describeRunLine(container, image),
  };
}

const describeStart = (flags: string[], launch: LaunchConfig, read: (flag: string) => string): StartState => ({
  settings: Object.fromEntries(
    flags.map((flag) => [flag, isPathSetting(flag) ? locatePath(read(flag), launch) : read(flag)]),
  ),
  user: (launch.user ?? 'root').replace(/:.*/, '').replace(/^0$/, 'root'),
});

/**
 * Compose's answers may hold secrets, so only the settings that must not change unnoticed at a restart are kept.
 * @returns undefined if the next start cannot be determined
 */
export async function readRecreation(
  transport: Transport,
  etcd: EtcdInstance,
  signal: AbortSignal,
): Promise<Recreation | undefined> {
  const { manager } = etcd;
  const compose = manager?.container?.compose;
  if (manager === undefined || compose === undefined) return undefined;
  const { owner = '', tool = '', name: id, launch: present } = manager;
  const ask = (question: string, ...words: string[]) => askHost(transport, [question, owner, ...words], signal);
  const readProject = (...flags: string[]) => ask('config', ...listComposeWords(compose), ...flags).then(parseProject);
  const findService = (project: unknown) => getField(getField(project, 'services'), compose.service);
  let project = await readProject();
  // Compose 2 leaves out a service that has a profile. Older releases of Compose 1 do not know the flag.
  if (project && !findService(project)) project = await readProject('--profile', '*');
  const service = findService(project);
  if (!service) return undefined;

  // A service that is built may name no image. Compose then reuses the name of the present one.
  const imageName = toText(getField(service, 'image')) || (present.image ?? '');
  // The script prints three lines of JSON. The image is null if the host does not have it.
  const [container, image, hasWalInContainer] = (await ask('inspect', tool, id, imageName)).split('\n').map(parseJson);
  const presentId = toText(getField(container, 'Image'));
  if (presentId === '') return undefined;
  const next = describeComposeLaunch(compose, { project, service, container, image });
  const usesLocalImage = Boolean(image) && LOCAL_POLICIES.includes(toText(getField(service, 'pull_policy')));
  const [presentSettings, nextSettings] = [readSettings(present), readSettings(next)];
  // The settings in a configuration file are not known here.
  if (nextSettings.get('config-file')) return undefined;

  // `getChangeKind` has a result only for the settings that must not change unnoticed.
  const flags = uniq([...nextSettings.keys(), ...etcd.effective.settings.map(({ flag }) => flag)]).filter(
    getChangeKind,
  );
  // An entry point may add settings, which only the process shows. They stay unless the service changes them.
  const readNext = (flag: string) =>
    nextSettings.get(flag) === presentSettings.get(flag) ? getSetting(etcd, flag) : (nextSettings.get(flag) ?? '');
  const movedMount = present.mounts?.find(
    ({ containerPath, hostPath }) => toHostPath(containerPath, next.mounts).from !== posix.normalize(hostPath),
  );
  return {
    present: {
      ...describeStart(flags, present, (flag) => getSetting(etcd, flag)),
      version: guessImageVersion(present.image),
    },
    next: { ...describeStart(flags, next, readNext), version: image ? guessImageVersion(imageName) : undefined },
    image: {
      name: imageName,
      presentId: presentId.replace('sha256:', '').slice(0, 12),
      isSame: usesLocalImage && getField(image, 'Id') === presentId,
    },
    movedMount: movedMount?.hostPath,
    // If the script could not tell, the write-ahead log is assumed to be in the container itself.
    hasOwnLog: hasWalInContainer !== false,
  };
}

/** Errors are swallowed, because the parser's messages quote the text, which may hold secrets. */
function parseProject(text: string): unknown {
  if (isNestedTooDeeply(text)) return undefined;
  try {
    const document = parseDocument(text, { logLevel: 'silent' });
    return document.errors.length === 0 ? document.toJS() : undefined;
  } catch {
    return undefined;
  }
}

function readSettings({ command, environment }: LaunchConfig): Map<string, string> {
  const { settings } = resolveSettings({
    args: getEtcdArguments(command) ?? [],
    environment: environment.filter(({ value }) => value !== ''),
    configFile: () => undefined,
  });
  return new Map(settings.map(({ flag, value }) => [flag, value]));
}
