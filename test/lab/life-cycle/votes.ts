/** Follows etcd's own logs to see which member IDs have voted, and which started without data. */
import { expect } from 'vitest';
import type { Host } from '../host.ts';

/** etcd logs this only if it has no write-ahead log. The second form is that of 3.4. */
const EMPTY_START = /"starting local member".*"local-member-id":"([0-9a-f]+)"|: starting member ([0-9a-f]+) /;
/** Raft names the member that logs in hexadecimal, and the voters in decimal. */
const VOTERS = /\b([0-9a-f]+) switched to configuration voters=\(([\d ]*)\)/;

export class Votes {
  /** By decimal member ID: when the member was first seen as a voter, usually in its own log, in seconds. */
  readonly #voterSince = new Map<string, number>();
  readonly #lastEmptyStarts = new Map<string, { at: number; host: string }>();

  /** Call it before a host loses its journal. */
  async read(host: Host): Promise<void> {
    const journal = await host.sh(
      'journalctl -u etcd -o short-unix | grep -E "starting (local )?member|switched to configuration" || true',
    );
    for (const line of journal.split('\n')) {
      const at = Number.parseFloat(line);
      const started = EMPTY_START.exec(line)?.slice(1).find(Boolean);
      if (started && at > (this.#lastEmptyStarts.get(toDecimal(started))?.at ?? 0))
        this.#lastEmptyStarts.set(toDecimal(started), { at, host: host.name });
      const [, own = '0', voters = ''] = VOTERS.exec(line) ?? [];
      const id = toDecimal(own);
      if (voters.split(' ').includes(id)) this.#voterSince.set(id, Math.min(at, this.#voterSince.get(id) ?? at));
    }
  }

  /** @param voterIds the present voters. A restored member does not log that it is one. */
  expectNoEmptyVoter(voterIds: readonly string[] = []): void {
    const emptyVoters = [...this.#lastEmptyStarts].filter(([id, { at }]) => at > (this.#voterSince.get(id) ?? at));
    expect(emptyVoters, 'members that started empty under an ID that has voted').toEqual([]);
    // Without these lines in the logs, their format has changed and proves nothing.
    expect(this.#voterSince.size, 'voters in the logs').toBeGreaterThan(0);
    expect(this.#lastEmptyStarts.size, 'first starts in the logs').toBeGreaterThan(0);
    for (const id of voterIds) this.#voterSince.getOrInsert(id, Date.now() / 1000);
  }
}

const toDecimal = (hex: string): string => BigInt(`0x${hex}`).toString();
