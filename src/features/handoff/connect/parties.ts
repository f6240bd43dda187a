/** Reads programs' own certificates, keys and logins from their hosts, for the verification of access. */

import { posix } from 'node:path';
import { parseDocument } from 'yaml';
import { t } from '../../../base/language.ts';
import type { ConvergeOptions } from '../../../engine/options.ts';
import { type Party, parseFiles, readHostFiles } from '../../../engine/verify/access/party.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { flattenFindings } from '../../../plan/finding.ts';
import { LOGIN_NAME } from '../../../profile/names.ts';
import { BUNDLE, bundleFolders } from '../render/etcdctl.ts';
import { getInstallPlace } from '../render/places.ts';
import type { ClientConnections } from './connections.ts';
import { type Copy, describeCertificate, formatInstallCommand } from './copies.ts';
import { getLoginUser, getPaths, type Inspection } from './inspect.ts';
import { getSectionFile, patroni } from './patroni.ts';
import { listInstances } from './patroni-instances.ts';

type Run = Pick<ConvergeOptions, 'profile' | 'profileName' | 'operation' | 'state' | 'signal'>;

/** The login in the etcd3 section of a Patroni configuration. */
function parseLogin(text = ''): Party['login'] {
  const document = parseDocument(text);
  const [user, password] = ['username', 'password'].map((key) => document.getIn(['etcd3', key]));
  return typeof user === 'string' && password != null ? { user, password: String(password) } : undefined;
}

/** @param inspection absent if the run has not looked at the copy */
async function readCopy(
  { profile, profileName, state, signal }: Run,
  copy: Copy,
  connections: ClientConnections,
  inspection: Inspection | undefined,
): Promise<Party[]> {
  const { kind, host, client, record, isConnected, isHostsOwn } = copy;
  const party: Party = {
    name: t`${record?.user ?? kind} on ${host.name}`,
    client,
    files: undefined,
    remedy: [t`To install its files again:`, formatInstallCommand(copy, profile, profileName)],
  };
  // The key behind a member's request to an external CA never leaves its host.
  if (!connections.has(host) || (isHostsOwn && (await state.issued())[`${host.name}/client`]?.imported)) return [party];
  const transport = connections.get(host);
  const { cert, key } = getPaths(profile, copy, record?.user ?? getLoginUser(transport));
  const section = kind === 'patroni' ? [getSectionFile({ profile })] : [];
  // Patroni reads a copy of the section in its own configuration, which only the user updates.
  const instances = inspection && kind === 'patroni' ? listInstances([inspection]) : [];
  const configFiles = instances.flatMap(({ usesOurFiles, configFile }) => (usesOurFiles ? configFile : []));
  const texts = await readHostFiles(transport, [cert, key, ...section, ...configFiles], signal);
  if (texts === undefined) return [party];
  // The user has removed a copy of `--install`, or put other files in its place.
  if (describeCertificate(texts.get(cert))?.client !== client) return isConnected ? [party] : [];
  const files = parseFiles(texts.get(cert), texts.get(key));
  const [update] = flattenFindings(inspection && configFiles.length > 0 && patroni.describeUpdate?.([inspection]));
  return [
    { ...party, files, login: parseLogin(texts.get(section[0] ?? '')) },
    ...configFiles.map((path) => ({ ...party, files, login: parseLogin(texts.get(path)), remedy: update?.remedy })),
  ];
}

/** @returns the copies that were installed and have a certificate */
export async function readCopies(
  run: Run,
  allCopies: readonly Copy[],
  connections: ClientConnections,
  inspections: readonly Inspection[],
): Promise<Party[]> {
  const findInspection = (copy: Copy) => inspections.find((each) => each.copy === copy);
  const copies = allCopies.filter((copy) => copy.client !== undefined && (copy.record || findInspection(copy)));
  await connections.open(copies.map(({ host }) => host));
  return (await Promise.all(copies.map((copy) => readCopy(run, copy, connections, findInspection(copy))))).flat();
}

/**
 * Looks wherever the wizard installs client files, because another computer may have put some there.
 * @returns the parties on the host of a member that leaves, except programs that stay connected there
 */
export async function readFormerHost(
  { profile, operation, signal }: Run,
  copies: readonly Copy[],
  transport: Transport,
): Promise<Party[]> {
  const [, , anyUserFolder] = bundleFolders(profile.name, '*');
  const programPlaces = (['k3s', 'kubeadm', 'patroni', 'prometheus'] as const).map((kind) => ({
    holder: kind,
    ...getInstallPlace(kind, profile.name).files,
  }));
  const patterns = [...programPlaces.flatMap(({ cert, key }) => [cert, key]), `${anyUserFolder}/client*.pem`];
  const texts = (await readHostFiles(transport, patterns, signal)) ?? new Map<string, string>();
  const userPlaces = [...texts.keys()].flatMap((cert) => {
    const user = posix.basename(posix.dirname(cert));
    const [, , folder] = bundleFolders(profile.name, user);
    const isUsersCertificate = LOGIN_NAME.test(user) && cert === `${folder}/${BUNDLE.cert}`;
    return isUsersCertificate ? { holder: user, cert, key: `${folder}/${BUNDLE.key}` } : [];
  });
  const stayingClients = copies.flatMap(({ host, client }) =>
    host.address === operation.formerHost?.address ? client : [],
  );
  return [...programPlaces, ...userPlaces]
    .filter(({ cert }) => !stayingClients.includes(describeCertificate(texts.get(cert))?.client))
    .map(({ holder, cert, key }) => ({
      name: t`${holder} on ${transport.host}`,
      files: parseFiles(texts.get(cert), texts.get(key)),
    }));
}
