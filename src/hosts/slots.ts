/** Limits how many tasks run at once. The others wait in line. */
import { unlessAborted } from '../base/parallel.ts';

export class Slots {
  #limit: number;
  #taken = 0;
  /** Callbacks that wake the waiting tasks, which then check again for a free slot. */
  #waiting: (() => void)[] = [];

  constructor(limit: number) {
    this.#limit = limit;
  }

  get taken(): number {
    return this.#taken;
  }

  get isFull(): boolean {
    return this.#taken >= this.#limit;
  }

  /** Lowers the limit, but not below one. */
  narrow(limit: number): void {
    this.#limit = Math.max(1, Math.min(this.#limit, limit));
  }

  /** Waits for a free slot; {@link leave} releases it. @throws the signal's reason if aborted while waiting */
  async enter(signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted();
    while (this.isFull) await unlessAborted(new Promise<void>((resolve) => this.#waiting.push(resolve)), signal);
    this.#taken++;
  }

  leave(): void {
    this.#taken--;
    for (const wake of this.#waiting.splice(0)) wake();
  }
}
