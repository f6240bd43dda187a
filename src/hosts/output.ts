/** Collects one output stream of a command, and reports its lines as they arrive. */
import { StringDecoder } from 'node:string_decoder';
import { KeyFilter } from '../base/secrets/stream.ts';

export class Output {
  readonly #chunks: Buffer[] = [];
  readonly #decoder = new StringDecoder('utf8');
  readonly #onLine: ((line: string) => void) | undefined;
  /** Removes private keys. It keeps state, because a key spans several lines, which are reported one by one. */
  readonly #filter = new KeyFilter();
  #size = 0;

  /** @param onLine gets each complete line that is not blank, without private keys */
  constructor(onLine?: (line: string) => void) {
    this.#onLine = onLine;
  }

  /** Bytes so far. */
  get size(): number {
    return this.#size;
  }

  take(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    if (this.#onLine !== undefined) this.#report(this.#filter.push(this.#decoder.write(chunk)));
  }

  /** Returns the whole output at its end, and reports a last line without line break. */
  all(): Buffer {
    this.#report(this.#filter.end());
    return Buffer.concat(this.#chunks);
  }

  #report(lines: string): void {
    for (const line of lines.split('\n')) if (line.trim() !== '') this.#onLine?.(line);
  }
}
