/** The connection to one member: direct if there is a route, else through the SSH connection of its host. */

import { type Dial, parseAddress, TIMEOUTS, type Timeouts } from '../etcd-client/connect.ts';
import { EndpointClient } from '../etcd-client/endpoint.ts';
import { dialFromHost } from '../hosts/pipe.ts';
import type { Transport } from '../hosts/transport.ts';
import type { TlsCredentials } from '../pki/types.ts';
import { watchGatewayUser } from './gateway-user.ts';
import { watchIgnoredWrites } from './ignored-writes.ts';
import { MAX_METRICS_BYTES, readMetrics } from './metrics.ts';
import { sampleEndpoint } from './sample.ts';
import type { Endpoint, Sample } from './types.ts';
import { watchVoters } from './voters.ts';

export interface LinkOptions {
  /** Opens the direct connection; default: from this machine. */
  dial?: Dial | undefined;
  /** Used if the direct connection fails before TLS. */
  fallback?: Dial | undefined;
  /** The member may still serve only plain HTTP, as in an adopted cluster, so that is tried too. */
  plain?: boolean | undefined;
  /**
   * Also checks that a leader has the right voters and applies writes, which may take a second connection, and that the
   * JSON gateway is no etcd user.
   */
  checksWrites?: boolean | undefined;
  /** While the fallback is in use, the direct route is tried in the background. */
  returnsToDirect?: boolean | undefined;
  timeouts?: Partial<Timeouts>;
}

/** The fallback may have to open its SSH connection first. Milliseconds. */
const SSH_CONNECT_MS = 10_000;

/** Connects to a URL's host and port from the transport's host. */
export function dialFrom(transport: Transport, url: string, timeoutMs = TIMEOUTS.connect): Dial {
  return () => {
    const { host, port } = parseAddress(url);
    return transport.dial(host, port, { timeoutMs });
  };
}

/** Like {@link dialFrom}, for a member that only its own host can reach. It also works if sshd forbids forwarding. */
export function dialOnHost(transport: Transport, url: string, timeoutMs = TIMEOUTS.connect): Dial {
  return async () => {
    const { host, port } = parseAddress(url);
    return dialFromHost(transport, host, port, timeoutMs);
  };
}

/** One way to reach the member: direct or over SSH, with https or http. */
interface Route {
  client: EndpointClient;
  readMetrics(): Promise<string>;
  viaSsh?: true;
}

export class Link {
  readonly endpoint: Endpoint;
  readonly #routes: readonly Route[];
  /** Whether there are both https and http routes. */
  readonly #hasBothSchemes: boolean;
  readonly #checkWrites: ReturnType<typeof watchIgnoredWrites> | undefined;
  readonly #checkVoters: ReturnType<typeof watchVoters> | undefined;
  readonly #checkGateway: ReturnType<typeof watchGatewayUser> | undefined;
  readonly #returnsToDirect: boolean;
  #isTryingDirect = false;
  #active: Route;
  #pending: Promise<Sample> | undefined;
  /** The latest sample. */
  last: Sample | undefined;

  /** @throws EndpointError for an invalid URL */
  constructor(endpoint: Endpoint, credentials: TlsCredentials, options: LinkOptions = {}) {
    this.endpoint = endpoint;
    this.#checkWrites = options.checksWrites ? watchIgnoredWrites() : undefined;
    this.#checkVoters = options.checksWrites ? watchVoters() : undefined;
    this.#checkGateway = options.checksWrites ? watchGatewayUser() : undefined;
    this.#returnsToDirect = options.returnsToDirect === true;
    const { dial, fallback, plain, timeouts } = options;
    const createRoutes = (url: string): Route[] => {
      const directRoute: Route = {
        client: new EndpointClient(url, credentials, { dial, timeouts }),
        readMetrics: () => readMetrics(url, credentials, dial),
      };
      if (fallback === undefined) return [directRoute];
      const sshTimeouts = { ...timeouts, connect: Math.max(SSH_CONNECT_MS, timeouts?.connect ?? 0) };
      const sshRoute: Route = {
        client: new EndpointClient(url, credentials, { dial: fallback, timeouts: sshTimeouts }),
        readMetrics: () => readMetrics(url, credentials, fallback),
        viaSsh: true,
      };
      return [directRoute, sshRoute];
    };
    // Without a CA there is nothing to check a certificate with.
    const isPlainOnly = plain === true && credentials.caPem === '';
    this.#hasBothSchemes = plain === true && !isPlainOnly;
    this.#routes = [
      ...(isPlainOnly ? [] : createRoutes(endpoint.url)),
      ...(plain ? createRoutes(endpoint.url.replace(/^https:/, 'http:')) : []),
    ];
    this.#active = this.#routes[0] as Route;
  }

  /** The client of the route that worked last; call `sample` first. */
  get client(): EndpointClient {
    return this.#active.client;
  }

  /** The last sample was taken through the host's SSH connection. */
  get isViaSsh(): boolean {
    return this.#active.viaSsh === true;
  }

  /** Reads the metrics on the route that worked last. @throws if the member does not send them in time */
  readMetrics(): Promise<string> {
    // Reuses the client's TLS connection, because a new handshake would cost more than the request.
    if (this.client.tls === 'verified') return this.client.readPage('/metrics', MAX_METRICS_BYTES);
    return this.#active.readMetrics();
  }

  /**
   * Takes a sample, or shares the one in progress. Never rejects. The member ID is remembered while the member is down.
   */
  sample(): Promise<Sample> {
    this.#pending ??= this.#sampleRoutes().then((sample) => {
      this.#pending = undefined;
      this.last = { ...sample, memberId: sample.memberId ?? this.last?.memberId };
      return this.last;
    });
    return this.#pending;
  }

  /**
   * Tries the route that worked last, then the others. If none reaches the member, the first route's failure is
   * reported.
   */
  async #sampleRoutes(): Promise<Sample> {
    const active = this.#active;
    if (active.viaSsh && this.#returnsToDirect) void this.#tryDirect(active);
    const first = await this.#sample(active);
    if (this.#leadsToMember(first)) return first;
    let failure = first;
    for (const route of this.#routes) {
      if (route === active) continue;
      const sample = await this.#sample(route);
      if (this.#leadsToMember(sample)) {
        this.#active = route;
        // If the previous sample failed too, the network may have come back just after the direct attempt.
        if (route.viaSsh && this.#returnsToDirect && this.last?.failedAt) await this.#tryDirect(route);
        return this.#active === route ? sample : this.#sample(this.#active);
      }
      if (route === this.#routes[0]) failure = sample;
    }
    return failure;
  }

  /** Switches back from SSH to the direct route if that works again. This can take seconds if packets are dropped. */
  async #tryDirect(sshRouteInUse: Route): Promise<void> {
    // Each SSH route follows its direct route in the list.
    const direct = this.#routes[this.#routes.indexOf(sshRouteInUse) - 1];
    if (direct === undefined || this.#isTryingDirect) return;
    this.#isTryingDirect = true;
    const { error } = await sampleEndpoint(direct.client, this.endpoint);
    this.#isTryingDirect = false;
    if (error === undefined && this.#active === sshRouteInUse) this.#active = direct;
  }

  /** While there is another scheme to try, a protocol mismatch does not count as reaching the member. */
  #leadsToMember({ reachable, failure }: Sample): boolean {
    return reachable && !(this.#hasBothSchemes && (failure === 'plain-http' || failure === 'tls-on-http'));
  }

  async #sample(route: Route): Promise<Sample> {
    let sample = await sampleEndpoint(route.client, this.endpoint);
    if (this.#checkWrites) sample = await this.#checkWrites(sample, route);
    if (this.#checkVoters) sample = await this.#checkVoters(sample, route.client);
    if (this.#checkGateway) sample = await this.#checkGateway(sample, route.client);
    return route.viaSsh ? { ...sample, viaSsh: true } : sample;
  }

  close(): void {
    for (const { client } of this.#routes) client.close();
  }
}
