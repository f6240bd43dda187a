/** The commands that bring a client's new files to where this computer has put its files before. Pure. */

import { quoteAll } from '../base/quote.ts';
import { isInstalledAutomatically } from '../profile/consumers.ts';
import type { Profile } from '../profile/schema.ts';

/** A folder on this computer that holds the client's files. */
interface ClientFolder {
  client: string;
  /** Absolute. */
  folder: string;
  hasP12: boolean;
}

/** The host on which `handoff program` installed the client's files. */
interface ClientLogin {
  client: string;
  /** As the user typed it. */
  login: string;
}

export type ClientPlace = ClientFolder | ClientLogin;

export interface ClusterClients {
  profile: Pick<Profile, 'certificates' | 'consumers'>;
  /** The profile as the user typed it, quoted. */
  profileArg: string;
  places: readonly ClientPlace[];
}

export const listFolders = (places: readonly ClientPlace[]): ClientFolder[] =>
  places.filter((place) => 'folder' in place);

/** One command for each recorded place of these clients. */
export const listPlaceUpdates = ({ profileArg, places }: ClusterClients, clients: readonly string[]): string[] =>
  places.filter(({ client }) => clients.includes(client)).map((place) => formatUpdate(profileArg, place));

/** Also offers a first export for a client without a recorded place, unless the plan itself updates its files. */
export const listClientUpdates = (cluster: ClusterClients, clients: readonly string[]): string[] =>
  clients.flatMap((client) => {
    const updates = listPlaceUpdates(cluster, [client]);
    if (updates.length > 0 || isInstalledAutomatically(cluster.profile, client)) return updates;
    // Without --force, because a folder of that name may hold another cluster's files.
    return formatExport(cluster.profileArg, client, [`./${client}`]);
  });

function formatUpdate(profileArg: string, place: ClientPlace): string {
  const { client } = place;
  if ('login' in place)
    return `etcd-wizard handoff program ${profileArg} ${quoteAll(['--client', client, '--host', place.login])}`;
  return formatExport(profileArg, client, [place.folder, ...(place.hasP12 ? ['--p12'] : []), '--force']);
}

const formatExport = (profileArg: string, client: string, out: readonly string[]): string =>
  `etcd-wizard certs export ${profileArg} ${quoteAll(['--client', client, '--out', ...out])}`;
