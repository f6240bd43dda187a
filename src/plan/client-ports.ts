/**
 * Finds members that still listen on an old client port. After the user has changed the port in the profile, a member
 * keeps the old one until it is restarted, and must be reached there. Pure.
 */
import type { HostFacts } from '../base/facts.ts';
import { listMembers } from '../etcd/members.ts';
import { readProcessSettings } from '../etcd/setting.ts';
import type { Profile } from '../profile/schema.ts';
import { getLayout, getRuntime } from '../runtimes/index.ts';

/** @returns by member, the port on which it listens instead of the profile's; undefined if there is none */
export function findFormerPorts(
  profile: Profile,
  factsOfHosts: readonly HostFacts[],
): Record<string, number> | undefined {
  const ports = listMembers(profile).flatMap(({ name, clientPort }) => {
    const facts = factsOfHosts.find(({ host }) => host === name);
    if (facts === undefined) return [];
    const layout = getLayout(profile, { name, init: facts.init });
    const process = facts.etcdProcesses.find(
      (each) => (each.dataDir ?? each.environment.ETCD_DATA_DIR) === layout.dataDir,
    );
    if (process === undefined) return [];
    // With a configuration file, the process shows no settings.
    const readFileSettings = () =>
      getRuntime(layout).readConfiguration(facts.files[layout.confFile]?.content ?? '')?.variables;
    const urls =
      readProcessSettings(process).ETCD_LISTEN_CLIENT_URLS ?? readFileSettings()?.ETCD_LISTEN_CLIENT_URLS ?? '';
    const listeningPorts = urls.split(',').map((url) => Number(URL.parse(url)?.port));
    const [firstPort] = listeningPorts;
    const listensElsewhere = firstPort && !listeningPorts.includes(clientPort);
    return listensElsewhere ? [[name, firstPort] as const] : [];
  });
  return ports.length > 0 ? Object.fromEntries(ports) : undefined;
}

/**
 * The profile with the client ports at which the members listen now.
 * @param started members that this run has restarted, and that have the profile's port by now
 */
export const withClientPorts = (
  profile: Profile,
  ports: Record<string, number> = {},
  started?: ReadonlySet<string>,
): Profile => ({
  ...profile,
  hosts: profile.hosts.map((host) =>
    Object.hasOwn(ports, host.name) && !started?.has(host.name) ? { ...host, clientPort: ports[host.name] } : host,
  ),
});
