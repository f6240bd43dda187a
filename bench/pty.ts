/** A command in a pseudo-terminal of 80 × 24, made by script(1), and what it costs while it runs. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { unlessAborted } from '../src/base/parallel.ts';
import { quoteAll } from '../src/base/quote.ts';
import { sleep } from '../test/setup/process.ts';
import { readProcessCpu } from './cpu.ts';
import type { Run } from './report.ts';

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

  /** Times from the start of the command. */
  async shows(text: string): Promise<Run> {
    while (!this.#output.includes(text)) await this.#nextOutput();
    return { elapsedMs: performance.now() - this.#began };
  }

  /** Times until the first output. */
  async press(key: string): Promise<Run> {
    const pressed = performance.now();
    this.#child.stdin.write(key);
    await this.#nextOutput();
    return { elapsedMs: performance.now() - pressed };
  }

  /** Times from Ctrl-C to the end of the command. */
  async interrupt(): Promise<Run> {
    const pressed = performance.now();
    this.#child.stdin.write('\x03');
    const [code] = await unlessAborted(this.#closed, AbortSignal.timeout(TIMEOUT_MS));
    if (code !== 130) throw new Error(`not interrupted: ${code} ${this.#output.subarray(-400)}`);
    return { elapsedMs: performance.now() - pressed };
  }

  /** Watches the command without typing. */
  async watch(seconds: number): Promise<{ cpuPercent: number; bytesPerSecond: number; residentMb: number }> {
    const script = this.#child.pid;
    const pid = Number(await readFile(`/proc/${script}/task/${script}/children`, 'utf8'));
    const before = { cpuMs: readProcessCpu(pid), bytes: this.#output.length };
    await sleep(seconds * 1000);
    return {
      cpuPercent: (100 * (readProcessCpu(pid) - before.cpuMs)) / (seconds * 1000),
      bytesPerSecond: (this.#output.length - before.bytes) / seconds,
      residentMb: (Number(/VmRSS:\s+(\d+)/.exec(await readFile(`/proc/${pid}/status`, 'utf8'))?.[1]) * 1024) / 1e6,
    };
  }

  async close(): Promise<void> {
    this.#child.kill('SIGTERM');
    await this.#closed;
  }
}
