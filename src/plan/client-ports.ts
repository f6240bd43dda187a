/** Members keep their client port until they are restarted, whatever the profile says. Pure. */
import type { HostFacts } from '../base/facts.ts';
import { listMembers } from '../etcd/members.ts';
import { readProcessSettings } from '../etcd/setting.ts';
import type { Profile } from '../profile/schema.ts';
import { getLayout, getRuntime } from '../runtimes/index.ts';

/** @returns by member, the port on which it listens instead of the profile's; undefined if there is none */
export function findFormerPorts(profile: Profile, all: readonly HostFacts[]): Record<string, number> | undefined {
  const ports = listMembers(profile).flatMap(({ name, clientPort }) => {
    const facts = all.find(({ host }) => host === name);
    if (facts === undefined) return [];
    const layout = getLayout(profile, { name, init: facts.init });
    const process = facts.etcdProcesses.find(
      (each) => (each.dataDir ?? each.environment.ETCD_DATA_DIR) === layout.dataDir,
    );
    if (process === undefined) return [];
    // With a configuration file, the process shows no settings.
    const readFile = () => getRuntime(layout).readConfiguration(facts.files[layout.confFile]?.content ?? '')?.variables;
    const urls = readProcessSettings(process).ETCD_LISTEN_CLIENT_URLS ?? readFile()?.ETCD_LISTEN_CLIENT_URLS ?? '';
    const found = urls.split(',').map((url) => Number(URL.parse(url)?.port));
    return found[0] && !found.includes(clientPort) ? [[name, found[0]] as const] : [];
  });
  return ports.length > 0 ? Object.fromEntries(ports) : undefined;
}

/** @param started members that have the profile's port by now */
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
