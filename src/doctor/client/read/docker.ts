/**
 * Asks the host's Docker for what a container's settings do not show: the names in its networks, and the user of its
 * image.
 */

import { isIP } from 'node:net';
import type { ContainerNetworks, Source } from './source.ts';

/** One container in one network, as client-docker.sh reports it. */
const ATTACHMENT = /^(?<network>\S+) (?<address>\S+) \/(?<names>\S*) (?<project>\S*) (?<folder>.*)$/;

function listAttachments({ findHostValue }: Source) {
  // The host's answer is one line, with "|" between the attachments.
  return (findHostValue?.('docker containers') ?? '').split('|').flatMap((row) => {
    const { network = '', address = '', names = '', project = '', folder } = ATTACHMENT.exec(row)?.groups ?? {};
    return isIP(address) === 0 ? [] : { network, address, names: names.split(','), project, folder };
  });
}

/** @returns the addresses of the running containers that a container in these networks reaches by name */
export function listContainerAddresses(source: Source, { names, composeFolder }: ContainerNetworks) {
  const attachments = listAttachments(source);
  const { project } = attachments.find(({ folder }) => folder === composeFolder) ?? {};
  // Compose puts the project's name before those of the networks that it creates.
  const joined = project === undefined ? names : [...names, ...names.map((name) => `${project}_${name}`)];
  // Containers in Docker's default network, "bridge", cannot reach each other by name.
  const neighbors = attachments.filter(({ network }) => joined.includes(network) && network !== 'bridge');
  return new Map(neighbors.flatMap(({ address, names }) => names.filter(Boolean).map((name) => [name, address])));
}

export const findImageUser = ({ findHostValue }: Source, image: string | undefined): string | undefined =>
  image !== undefined && /^\w[\w.:/@-]*$/.test(image) ? findHostValue?.(`docker user ${image}`) : undefined;
