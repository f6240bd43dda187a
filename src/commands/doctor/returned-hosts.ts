/** Looks for hosts that a restore or rescue went on without. */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { DAY_MS } from '../../base/time.ts';
import { createLocalTransport } from '../../hosts/local.ts';
import type { Profile } from '../../profile/schema.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { readLostHosts } from '../../state/lost-hosts.ts';

/** After that, another device is more likely to have the address. */
const WATCHED_MS = 90 * DAY_MS;
const DIAL_MS = 1500;

/** @returns a warning for each that answers again */
export async function warnOfReturnedHosts(
  profile: Profile,
  state: ClusterState,
  signal: AbortSignal,
): Promise<string[]> {
  const lost = (await readLostHosts(state)).filter(
    ({ name, address, since = 0 }) =>
      Date.now() - since < WATCHED_MS && profile.hosts.every((host) => host.name !== name && host.address !== address),
  );
  const answers = (address: string, port: number): Promise<boolean> =>
    createLocalTransport('controller')
      .dial(address, port, { timeoutMs: DIAL_MS, signal })
      .then(
        (socket) => Boolean(socket.destroy()),
        () => false,
      );
  const warnings = lost.map(async ({ name, address, login = address }) => {
    const sshPort = Number(/^[^:]+:(\d+)$/.exec(login)?.[1] ?? 22);
    const [runsEtcd, isOn] = await Promise.all([answers(address, profile.etcd.clientPort), answers(address, sshPort)]);
    if (!runsEtcd && !isOn) return [];
    const add = quoteAll(['etcd-wizard', 'member', 'add', profile.name, name, '--address', login, '--take-over', name]);
    const what = runsEtcd
      ? t`The host of ${name} is no longer a member, but etcd answers at its address, ${address}. Clients that use it would get old data.`
      : t`The host of ${name} is no longer a member, but answers at its address, ${address}.`;
    return cleanLine(`${what} ${t`To add it again: ${add}`}`);
  });
  return (await Promise.all(warnings)).flat();
}
