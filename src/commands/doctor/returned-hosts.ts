/**
 * Looks for former members that are back: hosts that a restore or rescue went on without. Their old etcd could serve
 * outdated data to clients.
 */

import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { DAY_MS } from '../../base/time.ts';
import { gatherDials } from '../../doctor/gather/dials.ts';
import { listMembers } from '../../etcd/members.ts';
import { createLocalTransport } from '../../hosts/local.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { CertificateInfo } from '../../pki/types.ts';
import type { ControllerState } from '../../plan/controller-state.ts';
import type { Profile } from '../../profile/schema.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { type LostHost, readLostHosts } from '../../state/lost-hosts.ts';

/** How long a lost host's address is checked. After that, another device is more likely to have it. */
const WATCHED_MS = 90 * DAY_MS;
const DIAL_MS = 1500;

export interface ReturnedHosts {
  /** The logins of the hosts whose etcd runs with a certificate of this cluster, by member name. */
  running?: Record<string, string>;
  /** A warning for each other host at whose address something answers. */
  warnings: string[];
}

/** @param opened the members' hosts, which may reach an address that this computer does not */
export async function findReturnedHosts(
  { profile, state }: { profile: Profile; state: ClusterState },
  opened: ReadonlyMap<string, Transport | WizardError>,
  signal: AbortSignal,
): Promise<ReturnedHosts> {
  const lostHosts = (await readLostHosts(state)).filter(
    ({ name, address, since = 0 }) =>
      Date.now() - since < WATCHED_MS && profile.hosts.every((host) => host.name !== name && host.address !== address),
  );
  const returnedHosts: ReturnedHosts = { warnings: [] };
  if (lostHosts.length === 0) return returnedHosts;
  // A member without a quorum completes a handshake only on its peer port.
  const hosts = lostHosts.map(({ name, address, entry }) => ({
    name,
    address,
    peerPort: entry?.peerPort,
    dnsNames: [],
    ssh: {},
  }));
  const members = listMembers({ ...profile, addressing: 'ip', hosts }).map(({ name, peerUrl }) => ({ name, peerUrl }));
  const via = new Map([...opened].filter((entry): entry is [string, Transport] => !(entry[1] instanceof WizardError)));
  const [dials, sshAnswers, isClusterCertificate] = await Promise.all([
    gatherDials({ members, credentials: {}, via, timeouts: { connect: DIAL_MS }, signal }).catch(() => []),
    Promise.all(lostHosts.map((host) => hasSshServer(host, signal))),
    createCertificateTest(await state.read()),
  ]);
  for (const [index, host] of lostHosts.entries()) {
    const { name, address } = host;
    // If the host's former profile entry was saved, `member add` takes the login from it, and needs only the address.
    const login = host.entry ? address : (host.login ?? address);
    const hostDials = dials.filter(({ to }) => to === name);
    // `stage` is where a dial ended. Anything past TCP means that the peer port is open.
    const hasEtcd = hostDials.some(({ stage }) => stage !== 'tcp');
    if (hostDials.some(({ chain }) => isClusterCertificate(chain)))
      returnedHosts.running = { ...returnedHosts.running, [name]: login };
    else if (hasEtcd || sshAnswers[index]) {
      const addCommand = quoteAll(['etcd-wizard', 'member', 'add', profile.name, name, '--address', login]);
      const what = hasEtcd
        ? t`The host of ${name} is no longer a member, but etcd answers at its address, ${address}. If that is the old member, clients that use it get old data.`
        : t`The host of ${name} is no longer a member, but answers at its address, ${address}.`;
      returnedHosts.warnings.push(cleanLine(`${what} ${t`To add it again: ${addCommand}`}`));
    }
  }
  return returnedHosts;
}

function hasSshServer({ address, login = address }: LostHost, signal: AbortSignal): Promise<boolean> {
  const port = Number(/^[^:]+:(\d+)$/.exec(login)?.[1] ?? 22);
  return createLocalTransport('controller')
    .dial(address, port, { timeoutMs: DIAL_MS, signal })
    .then(
      (socket) => Boolean(socket.destroy()),
      () => false,
    );
}

/**
 * Creates a test for certificates from this cluster's present or former CAs. A host that presents another certificate
 * may have been reinstalled for another cluster.
 */
async function createCertificateTest({ ca, formerCas = [] }: ControllerState) {
  const [{ inspectCertificates }, { chainsTo }, { inspectChain }] = await Promise.all([
    import('../../pki/certificate.ts'),
    import('../../plan/leaves.ts'),
    import('../../plan/view.ts'),
  ]);
  const pems = [...Object.values(ca).map(({ certificatePem }) => certificatePem), ...formerCas];
  const cas = pems.flatMap((pem) => inspectChain({ inspect: inspectCertificates }, pem));
  return ([leaf, ...intermediates]: readonly CertificateInfo[]): boolean =>
    leaf !== undefined && cas.some((anchor) => chainsTo(leaf, anchor, intermediates));
}
