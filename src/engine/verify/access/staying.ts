/** Collects the files of the parties that keep their access. */

import { t } from '../../../base/language.ts';
import type { Transport } from '../../../hosts/transport.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getLayout } from '../../../runtimes/index.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import type { ConvergeOptions } from '../../options.ts';
import { type Party, parseFiles, readHostFiles } from './party.ts';

/** A client as this computer has it. */
export async function readStoredClient({ clients }: ClusterState, client: string): Promise<Party> {
  const [bundle, password] = await Promise.all([clients.read(client), clients.findPassword(client)]);
  const login = password === undefined ? undefined : { user: client, password };
  return { name: client, client, files: parseFiles(bundle?.certPem, bundle?.keyPem), login };
}

/** A member's own client certificate, and in a stacked cluster that of the API server beside it. */
async function readMember({ profile, state, signal }: ConvergeOptions, transport: Transport): Promise<Party[]> {
  const { host, init } = transport;
  // The key behind a request to an external CA never leaves its host.
  if ((await state.issued())[`${host}/client`]?.imported) return [{ name: host, files: undefined }];
  const { client, apiserver } = getLayout(profile, { name: host, init }).certificates;
  const pairs = [{ name: host, ...client }];
  if (apiserver && profile.topology === 'stacked')
    pairs.push({ name: t`${'kube-apiserver'} on ${host}`, ...apiserver });
  const paths = pairs.flatMap(({ cert, key }) => [cert, key]);
  const texts = await readHostFiles(transport, paths, signal);
  return pairs.map(({ name, cert, key }) => ({ name, files: parseFiles(texts?.get(cert), texts?.get(key)) }));
}

/** @param profile the settings that the cluster has after the run */
export async function listStayingParties(
  options: ConvergeOptions,
  profile: Profile,
  members: ReadonlyMap<string, Transport>,
): Promise<Party[]> {
  const { state, clients: programs } = options;
  const parties = await Promise.all([
    ...profile.certificates.clients.map(({ commonName }) => readStoredClient(state, commonName)),
    programs?.readParties?.(options) ?? [],
    ...profile.hosts.map(({ name }) => {
      const transport = members.get(name);
      return transport ? readMember(options, transport) : { name, files: undefined };
    }),
  ]);
  return parties.flat();
}
