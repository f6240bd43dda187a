/** Finds the members to check, starting from the host where an error appeared or from a client. */

import { unique } from '../../base/unique.ts';
import type { MemberEvidence } from '../../doctor/evidence.ts';
import { getSettingUrls, isLoopback, isWildcardAddress } from '../../doctor/queries.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { formatLogin } from '../../hosts/service-commands.ts';
import type { ClientInspection, ClientTarget } from './client.ts';
import { formatClientLogin } from './client-command.ts';
import { getUrlHost, inspectEndpoints, toConnectHost } from './inspect.ts';
import { createInspectOptions } from './inspect-options.ts';
import type { DoctorOptions } from './options.ts';

const LOCAL_ENDPOINT = 'https://127.0.0.1:2379';
const MAX_LOGINS = 8;

/** The ETCDCTL_* variables of this shell may be for another cluster, or the very fault. */
const withoutClient = (options: DoctorOptions): DoctorOptions => ({
  ...options,
  client: undefined,
  endpoints: '',
  cacert: '',
  cert: '',
  key: '',
  isGuided: true,
});

export const withLogins = (options: DoctorOptions, ssh: readonly string[]): DoctorOptions => ({
  ...withoutClient(options),
  ssh,
});

/** @param host default: this computer */
export async function locateMembers(
  io: CommandIo,
  host: ClientTarget['ssh'],
  options: DoctorOptions,
): Promise<DoctorOptions> {
  const login = formatClientLogin({ ssh: host });
  if (login !== undefined) return withLogins(options, [login]);
  return (await findLocalMember(io, options)) ?? { ...withLogins(options, []), endpoints: LOCAL_ENDPOINT };
}

/** A member on this computer is named by an endpoint, which only its own settings show. @returns undefined without one */
export async function findLocalMember(io: CommandIo, options: DoctorOptions): Promise<DoctorOptions | undefined> {
  if (process.platform !== 'linux') return undefined;
  const given = { ...withLogins(options, []), endpoints: LOCAL_ENDPOINT };
  const quiet = { ...(await createInspectOptions(io, options)), emit: () => undefined };
  const { evidence } = await inspectEndpoints(io, given, quiet);
  const member = evidence.members.find(({ process, manager, settings }) => process ?? manager ?? settings[0]);
  return member && { ...given, endpoints: findEndpoint(member) };
}

function findEndpoint(member: MemberEvidence): string {
  const [url] = getSettingUrls(member, 'listen-client-urls');
  if (url === undefined || member.container?.network !== undefined) return LOCAL_ENDPOINT;
  const host = isWildcardAddress(url.host) ? '127.0.0.1' : url.host;
  return `${url.scheme}://${host.includes(':') ? `[${host}]` : host}:${url.port}`;
}

/** Logins to the hosts of a client's endpoints, as the user of the client's own host. '' is this computer. */
export function listMemberLogins({ tests }: ClientInspection, target: ClientTarget): string[] {
  const login = formatClientLogin(target);
  const own = login === undefined ? undefined : toConnectHost(login);
  const probes = tests.flatMap((test) => test.probes).filter(({ port }) => port.stage !== 'dns');
  const isContainer = (name: string) => tests.some(({ config }) => config.containerAddresses?.has(name));
  const logins = probes.map(({ endpoint }) => {
    const address = getUrlHost(endpoint.url);
    if (isLoopback(address) || isContainer(address) || address === own?.address) return login ?? '';
    return formatLogin({ address, ssh: { user: own?.ssh.user, port: own?.ssh.port } });
  });
  return unique(logins).slice(0, MAX_LOGINS);
}

/** The logins that the user has already allowed, if the client connects to those members and not to another cluster. */
export function listKnownLogins({ tests }: ClientInspection, members: readonly MemberEvidence[]): string[] {
  const dialed = tests.flatMap(({ config }) => config.endpoints).map(({ url }) => getUrlHost(url));
  const running = members.filter(({ process }) => process !== undefined);
  if (!running.some(({ addresses = [] }) => dialed.some((host) => addresses.includes(host)))) return [];
  return running.flatMap(({ login }) => (login === undefined ? [] : formatLogin(login)));
}
