/** A command in a pseudo-terminal of 80 × 24, made by script(1), and what it costs while it runs. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { quoteAll } from '../src/base/quote.ts';
import { sleep } from '../test/setup/process.ts';

const TIMEOUT_MS = 60_000;

export class Pty {
  readonly #began = performance.now();
  readonly #child;
  readonly #closed;
  #output = Buffer.alloc(0);

  /** @param prefix a command that runs script(1), such as `ip netns exec NAME` */
  constructor(command: readonly string[], env: Record<string, string>, prefix: readonly string[] = []) {
    const inside = `stty cols 80 rows 24; exec ${quoteAll(command)}`;
    const [program = '', ...args] = [...prefix, 'script', '-qefc', inside, '/dev/null'];
    this.#child = spawn(program, args, { env, stdio: ['pipe', 'pipe', 'ignore'] });
    this.#closed = once(this.#child, 'close');
    this.#child.stdout.on('data', (chunk: Buffer) => {
      this.#output = Buffer.concat([this.#output, chunk]);
    });
  }

  #nextOutput = () => once(this.#child.stdout, 'data', { signal: AbortSignal.timeout(TIMEOUT_MS) });

  /** @returns milliseconds since the start */
  async shows(text: string): Promise<number> {
    while (!this.#output.includes(text)) await this.#nextOutput();
    return performance.now() - this.#began;
  }

  /** @returns milliseconds until the first output */
  async press(key: string): Promise<number> {
    const pressed = performance.now();
    this.#child.stdin.write(key);
    await this.#nextOutput();
    return performance.now() - pressed;
  }

  /** Watches the command without typing. */
  async watch(seconds: number): Promise<{ cpuPercent: number; bytesPerSecond: number; residentMb: number }> {
    const { pid } = this.#child;
    const folder = `/proc/${Number(await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8'))}`;
    const readTicks = async () => {
      const fields = (await readFile(`${folder}/stat`, 'utf8')).replace(/^.*\) /, '').split(' ');
      return Number(fields[11]) + Number(fields[12]);
    };
    const before = { ticks: await readTicks(), bytes: this.#output.length };
    await sleep(seconds * 1000);
    return {
      // A tick is a hundredth of a second.
      cpuPercent: ((await readTicks()) - before.ticks) / seconds,
      bytesPerSecond: (this.#output.length - before.bytes) / seconds,
      residentMb: (Number(/VmRSS:\s+(\d+)/.exec(await readFile(`${folder}/status`, 'utf8'))?.[1]) * 1024) / 1e6,
    };
  }

  async close(): Promise<void> {
    this.#child.kill('SIGTERM');
    await this.#closed;
  }
}
