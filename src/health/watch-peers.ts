/**
 * Checks the connections between members in the background while the health pane is open: broken links, and peer ports
 * without TLS.
 */

import { checkLinks } from './check-links.ts';
import type { Link } from './link.ts';
import { findPlainPeerPorts, type PeerPortAccess } from './peer-ports.ts';
import type { BrokenLink, Sample } from './types.ts';

/** With the 5 s in which etcd notices a broken link, and 5 s to confirm it, a fault shows within about 30 s. */
const CHECK_INTERVAL_MS = 17_500;

export interface PeerFaults {
  /** Members whose peer port answered without TLS. */
  plainPorts: readonly string[];
  brokenLinks: readonly BrokenLink[];
}

export class PeerWatcher {
  readonly #links: readonly Link[];
  readonly #access: PeerPortAccess;
  readonly #closing = new AbortController();
  /** Endpoints that have answered without metrics, and might log every further request. */
  readonly #withoutMetrics = new Set<Link>();
  #faults: PeerFaults = { plainPorts: [], brokenLinks: [] };
  /** When the last check began, and which members were up and had a quorum then. */
  #lastCheck: { at: number; members: string } | undefined;
  #isChecking = false;

  constructor(links: readonly Link[], access: PeerPortAccess) {
    this.#links = links;
    this.#access = access;
  }

  /** Checks at intervals, and when a member or its quorum comes or goes. Only the first call waits for the result. */
  async update(samples: readonly Sample[]): Promise<PeerFaults> {
    const up = samples.filter(({ failedAt }) => failedAt === undefined);
    const memberStates = up.map(({ endpoint, quorumRead }) => `${endpoint.url} ${quorumRead}`).join();
    const last = this.#lastCheck;
    const isDue = last?.members !== memberStates || performance.now() - last.at >= CHECK_INTERVAL_MS;
    if (this.#isChecking || !isDue) return this.#faults;
    if (last?.members !== memberStates) this.#withoutMetrics.clear();
    this.#lastCheck = { at: performance.now(), members: memberStates };
    this.#isChecking = true;
    const checking = this.#check(up).then((faults) => {
      this.#faults = faults;
      this.#isChecking = false;
    });
    if (last === undefined) await checking;
    return this.#faults;
  }

  close(): void {
    this.#closing.abort();
  }

  /** Never rejects. */
  async #check(up: readonly Sample[]): Promise<PeerFaults> {
    const sources = up.map((sample) => ({ sample, readMetrics: () => this.#readMetrics(sample) }));
    const { reports, brokenLinks } = await checkLinks(sources, this.#closing.signal);
    return { brokenLinks, plainPorts: await findPlainPeerPorts(up, reports, this.#access) };
  }

  async #readMetrics({ endpoint: { url } }: Sample): Promise<string> {
    const link = this.#links.find(({ endpoint }) => endpoint.url === url);
    if (link === undefined || this.#withoutMetrics.has(link)) return '';
    const metrics = await link.readMetrics();
    if (!metrics.includes('etcd_server_id')) this.#withoutMetrics.add(link);
    return metrics;
  }
}
