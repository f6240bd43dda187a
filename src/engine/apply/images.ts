/**
 * Pulls the images of static pods.
 *
 * Guard: no member is stopped or set up for an image that its host cannot get. Every run passes here, before it records or
 * changes anything.
 */

import { intersection } from 'es-toolkit/array/intersection';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { compareVersions, getMinorVersion } from '../../etcd/versions.ts';
import type { Transport } from '../../hosts/transport.ts';
import { isRestore } from '../../plan/allowed.ts';
import type { ActionOf, Plan } from '../../plan/types.ts';
import { parseImageVersion } from '../../profile/names.ts';
import { getEtcdImage } from '../../runtimes/static-pod/manifest.ts';
import { type ConvergeOptions, REPLAY } from '../options.ts';
import { performAction } from '../perform.ts';
import PULL_IMAGE from './pull-image.sh';
import { splitLines } from './script-output.ts';

const PULL_MS = 15 * 60_000;
const LEFT_TO_KUBELET = 71;

/** The name under which containerd stores an image: with its registry, and with either a digest or a tag. */
export function toFullName(image: string): string {
  const [name = '', digest] = image.split('@');
  const hasRegistry = /^(?:localhost|[^/]*[.:][^/]*)\//.test(name);
  const full = hasRegistry ? name : `docker.io/${name.includes('/') ? '' : 'library/'}${name}`;
  const repository = full.replace(/:[^/]*$/, '');
  if (digest !== undefined) return `${repository}@${digest}`;
  return repository === full ? `${full}:latest` : full;
}

/** @throws WizardError `install` */
export async function pullImages(
  options: ConvergeOptions,
  transports: ReadonlyMap<string, Transport>,
  plan: Plan,
): Promise<void> {
  /** The images of each host that has failed. */
  const lists: string[][] = [];
  const pull = async ({ host, image }: ActionOf<'pull-image'>) => {
    const step = t`pull the image`;
    const call = { args: [image, toFullName(image)], privileged: true, timeoutMs: PULL_MS, label: step };
    const result = await transports.get(host)?.exec(PULL_IMAGE, { ...call, signal: options.signal });
    if (result?.code === 0) return undefined;
    if (result === undefined || result.code === LEFT_TO_KUBELET)
      return t`Not checked: only the kubelet can pull the image on this host.`;
    const listed = splitLines(result.stdout).map((line) => /^@image ([a-z0-9][\w.:/-]*\/etcd:[\w.-]+)$/.exec(line));
    lists.push(listed.flatMap((match) => match?.[1] ?? []));
    const evidence = splitLines(result.stderr).slice(-1);
    throw new WizardError('install', t`${host}: the image could not be pulled.`, { host, step, evidence });
  };
  const actions = plan.actions.filter((action) => action.kind === 'pull-image');
  // All hosts finish, so that the offered image is one that all of the failed ones have.
  const results = await Promise.allSettled(actions.map((each) => performAction(each, options, () => pull(each))));
  for (const [index, action] of actions.entries()) {
    const result = results[index];
    if (result?.status !== 'rejected') continue;
    const error: unknown = result.reason;
    if (!(error instanceof WizardError) || error.code !== 'install') throw error;
    throw error.extend({ next: advise(options, plan, action, lists.reduce(intersection)) });
  }
}

/** @param present the etcd images on the hosts */
function advise(
  { profile, profileName, operation }: ConvergeOptions,
  { state }: Plan,
  { image, isKubeadms }: ActionOf<'pull-image'>,
  present: readonly string[],
): string[] {
  const byHand = t`Or load ${image} into the container runtime yourself. Then try again:`;
  if (isKubeadms) return [t`Give the host access to the registry.`, byHand];
  const wanted = parseImageVersion(image) ?? '';
  const isReplay = operation === REPLAY;
  // Existing data takes any patch release of its minor version, but only a replay changes the version.
  const fits = (version: string) =>
    state === 'new' || (isReplay ? getMinorVersion(version) === getMinorVersion(wanted) : version === wanted);
  const [offer] = present
    .map((name) => ({ name, version: parseImageVersion(name) ?? '' }))
    .filter(({ version }) => version !== '' && fits(version))
    .sort((one, other) => compareVersions(other.version, one.version));
  const edit = `etcd-wizard profile edit ${quote(profileName)}`;
  const isDefault = offer && profile.etcd.image === undefined && offer.name === getEtcdImage(offer.version);
  const steps = offer
    ? [
        t`To use the image that is already there, set this in the profile:`,
        `etcd: { version: "${offer.version}"${isDefault ? '' : `, image: ${offer.name}`} }`,
        edit,
      ]
    : [t`Set etcd.image in the profile to an etcd image that the hosts can pull:`, edit];
  // Other operations leave that edit to a replay.
  const needsReplay = !isReplay && !isRestore(operation);
  return [...steps, ...(needsReplay ? [`etcd-wizard replay ${quote(profileName)}`] : []), byHand];
}
