/** Dials every port from this computer, and every other member's ports from each host, in parallel. */

import { setMaxListeners } from 'node:events';
import { isIP } from 'node:net';
import { t } from '../../base/language.ts';
import { forEachHost } from '../../base/parallel.ts';
import { parseAddress, TIMEOUTS, type Timeouts } from '../../etcd-client/connect.ts';
import { dialMatrix } from '../../health/connectivity.ts';
import { dialFrom } from '../../health/link.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { DialEvidence } from '../evidence.ts';
import { hasReachedTls } from '../queries.ts';
import type { DialCredentials } from './client.ts';
import { type DialTarget, inspectPort, type PortInspectionOptions } from './dial.ts';

export interface DialsRequest {
  members: readonly { name: string; clientUrl?: string | undefined; peerUrl?: string | undefined }[];
  credentials: DialCredentials;
  /** Reads only the certificates of client ports, so that members have no handshake to reject. */
  skipsClient?: boolean | undefined;
  /**
   * Hosts with an SSH connection, by member name. Connections from a host use channels of its SSH connection; TLS runs
   * on this computer, so no key leaves it.
   */
  via?: ReadonlyMap<string, Transport> | undefined;
  timeouts?: Partial<Timeouts> | undefined;
  signal?: AbortSignal | undefined;
  /** Called with each result as soon as it is known. */
  onDial?: ((dial: DialEvidence) => void) | undefined;
}

/** Parallel handshakes from this computer; each takes milliseconds of CPU time. */
const MAX_CONCURRENT = 24;
/** Parallel inspections per SSH connection; each uses one channel, rarely two. */
const MAX_PER_HOST = 6;

interface Job {
  target: DialTarget;
  certificates?: PortInspectionOptions['certificates'];
  /** Dials from its host; absent: from this computer. */
  transport?: Transport;
  /** The results, once the job has run. */
  dials: DialEvidence[];
}

/**
 * From this computer, each port is inspected as far as it allows. From hosts, client ports are dialed with the client
 * certificate, and peer ports only up to the ServerHello, since peer keys never leave their host. A host without a
 * direct route is dialed through its own SSH connection: a firewall in front of this computer is not a cluster fault.
 * @returns results in order of from, to, port; connection errors are results
 * @throws the signal's reason when aborted
 */
export async function gatherDials(originalRequest: DialsRequest): Promise<DialEvidence[]> {
  // Each inspection adds a listener; a separate signal avoids Node's leak warning for the caller's.
  const signal = originalRequest.signal && AbortSignal.any([originalRequest.signal]);
  if (signal) setMaxListeners(0, signal);
  const request = { ...originalRequest, signal };
  const { members, via = new Map<string, Transport>(), credentials } = request;
  const fromHere = members.flatMap((member) => listJobs('controller', member));
  const certificate = credentials.certPem === undefined ? 'none' : 'client';
  const fromHosts = [...via].map(([from, transport]) =>
    members
      .filter(({ name }) => name !== from)
      .flatMap((member) => listJobs(from, member))
      // An empty list of certificates stops at the ServerHello. Only this computer goes further on a peer port.
      .map((job): Job => ({ ...job, transport, certificates: job.target.port === 'peer' ? [] : [certificate] })),
  );
  const inspect = async (job: Job) => recordDials(job, await runJob(job, request), request);
  await Promise.all([
    forEachHost(fromHere, inspect, MAX_CONCURRENT),
    ...fromHosts.map(async (jobs) => {
      await forEachHost(jobs, inspect, MAX_PER_HOST);
      await dialWithoutForwarding(jobs, request);
    }),
  ]);
  signal?.throwIfAborted();
  return [...fromHere, ...fromHosts.flat()].flatMap(({ dials }) => dials);
}

const listJobs = (from: string, { name, clientUrl, peerUrl }: DialsRequest['members'][number]): Job[] =>
  (['client', 'peer'] as const).flatMap((port) => {
    const url = port === 'client' ? clientUrl : peerUrl;
    return url === undefined ? [] : [{ target: { from, to: name, port, url }, dials: [] }];
  });

function recordDials(job: Job, dials: DialEvidence[], { onDial }: DialsRequest): void {
  job.dials = dials;
  for (const dial of dials) onDial?.(dial);
}

/**
 * Inspects one port. If this computer does not reach it directly, the SSH connection to the member's own host is tried.
 */
async function runJob({ target, certificates, transport }: Job, request: DialsRequest): Promise<DialEvidence[]> {
  const { credentials, timeouts, signal, via } = request;
  const isSkipped = request.skipsClient && target.port === 'client';
  const options = { credentials, timeouts, signal, certificates: isSkipped ? [] : certificates };
  const dialThrough = (host: Transport) => dialFrom(host, target.url, timeouts?.connect ?? TIMEOUTS.connect);
  if (transport) return await inspectPort(target, { ...options, dial: dialThrough(transport) });
  const targetHost = via?.get(target.to);
  if (targetHost?.isOnlyRouteTo?.(target.url)) {
    const dials = await inspectPort(target, { ...options, dial: dialThrough(targetHost) });
    return dials.map((dial) => ({ ...dial, viaSsh: true }));
  }
  const directDials = await inspectPort(target, options);
  if (targetHost === undefined || directDials.some(hasReachedTls)) return directDials;
  const sshDials = await inspectPort(target, { ...options, dial: dialThrough(targetHost) });
  // A refusal through SSH comes from the host itself, so it says more than silence.
  const isDecisive = sshDials.some((dial) => hasReachedTls(dial) || dial.code === 'refused');
  return isDecisive ? sshDials.map((dial) => ({ ...dial, viaSsh: true })) : directDials;
}

/** If sshd forbids forwarding, the host's own tools test the port; they cannot inspect TLS. */
async function dialWithoutForwarding(jobs: readonly Job[], request: DialsRequest): Promise<void> {
  const forbidden = jobs.filter(({ dials }) =>
    dials.some(({ stage, code }) => stage === 'tcp' && code === 'prohibited'),
  );
  const transport = forbidden[0]?.transport;
  if (transport === undefined) return;
  const facts = await dialMatrix(new Map([[transport.host, transport]]), request.members.flatMap(toMatrixTarget), {
    controller: false,
    timeoutMs: request.timeouts?.connect ?? TIMEOUTS.connect,
    signal: request.signal,
  });
  for (const job of forbidden) {
    const { to, port } = job.target;
    const outcome = facts.find((fact) => fact.to === to && fact.port === port)?.outcome;
    if (outcome === undefined || outcome === 'unchecked') continue;
    // An open port got as far as TLS, which could not be tested.
    const result = outcome === 'open' ? ({ stage: 'tls', code: 'prohibited' } as const) : { code: outcome };
    const what = outcome === 'open' ? t`the port is open` : outcome;
    const said = t`${what}; TLS was not checked from that host because its SSH server does not allow forwarding`;
    recordDials(
      job,
      job.dials.map((dial) => ({ ...dial, ...result, said })),
      request,
    );
  }
}

/** @returns none unless both ports are on one IP address, because the host's own tools dial only IP addresses */
function toMatrixTarget({ name, clientUrl, peerUrl }: DialsRequest['members'][number]) {
  const [client, peer] = [clientUrl ?? peerUrl, peerUrl ?? clientUrl].flatMap((url = '') =>
    /^https?:/.test(url) && URL.canParse(url) ? parseAddress(url) : [],
  );
  if (!client || client.host !== peer?.host || isIP(client.host) === 0) return [];
  return [{ name, address: client.host, clientPort: client.port, peerPort: peer.port }];
}
