/** `etcd-wizard` in a terminal of its own (tmux with a socket of its own), for what asks a person. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { must, run, sleep, waitFor } from '../setup/process.ts';
import { CLI } from './cli.ts';
import type { Controller } from './controller.ts';

let opened = 0;

/** What a terminal needs of the machine that it is opened on. */
type Machine = Pick<Controller, 'home' | 'command' | 'env'>;

interface Window {
  columns: number;
  rows: number;
  /** Added to the controller's environment. */
  env: Record<string, string>;
}

/** Each poll starts a process, so a long wait polls less often and leaves the CPU to the hosts. */
async function waitForText(pattern: RegExp, read: () => Promise<string>, timeoutMs: number): Promise<void> {
  const begun = performance.now();
  for (let text = await read(); !pattern.test(text); text = await read()) {
    const waitedMs = performance.now() - begun;
    if (waitedMs > timeoutMs) throw new Error(`${pattern}: not within ${timeoutMs} ms\n${text}`);
    await sleep(Math.min(150, 25 + waitedMs / 20));
  }
}

export class Screen {
  readonly #controller: Machine;
  readonly #socket: string;

  /** Where the shell writes down how the command ended. */
  readonly #status: string;

  private constructor(controller: Machine, socket: string) {
    this.#controller = controller;
    this.#socket = socket;
    this.#status = `${socket}.status`;
  }

  /** Starts the command in a window of 100 columns; the window stays when it has ended. */
  static open(controller: Machine, args: readonly string[]): Promise<Screen> {
    // tmux itself loses the status of a command now and then when the machine is busy.
    const program = ['sh', '-c', `trap : INT; "$@"; echo $? >"$0"`] as const;
    const command = [process.execPath, CLI, ...args];
    return Screen.#start(controller, (screen) => [...program, screen.#status, ...command], {
      columns: 100,
      rows: 50,
      env: {},
    });
  }

  /** A shell at its prompt, where `$EW ARGS…` is the command: for what is left in the terminal when it has gone. */
  static async shell(
    controller: Machine,
    { columns = 80, rows = 24, env = {} }: Partial<Window> = {},
  ): Promise<Screen> {
    const ew = `${process.execPath} ${CLI}`;
    const screen = await Screen.#start(controller, () => ['sh'], { columns, rows, env: { PS1: '$ ', EW: ew, ...env } });
    await screen.until(/^\$/m);
    return screen;
  }

  static async #start(
    controller: Machine,
    programOf: (screen: Screen) => readonly [string, ...string[]],
    { columns, rows, env: more }: Window,
  ): Promise<Screen> {
    const screen = new Screen(controller, join(controller.home, `tmux-${++opened}`));
    const program = programOf(screen);
    const [command, rest] = controller.command(program[0], program.slice(1));
    const env = Object.entries(controller.env(more)).map(([name, value]) => `${name}=${value}`);
    // `exit` keeps the pane and its status; the shell line is one argument list, not a string to be parsed again.
    await screen.#tmux('-f', '/dev/null', 'new-session', '-d', '-x', String(columns), '-y', String(rows), 'cat');
    await screen.#tmux('set-option', '-g', 'remain-on-exit', 'on');
    await screen.#tmux('set-option', '-g', 'history-limit', '5000');
    await screen.#tmux('new-window', '-c', controller.home, 'env', '-i', ...env, command, ...rest);
    return screen;
  }

  #tmux(...args: string[]): Promise<string> {
    return must('tmux', ['-S', this.#socket, ...args]);
  }

  /** Everything shown so far, what has scrolled away too; wrapped lines joined. */
  text(): Promise<string> {
    return this.#tmux('capture-pane', '-p', '-J', '-S', '-');
  }

  /** The window alone. */
  visible(): Promise<string> {
    return this.#tmux('capture-pane', '-p');
  }

  /** The window with its colours. */
  styled(): Promise<string> {
    return this.#tmux('capture-pane', '-p', '-e');
  }

  /** Waits until the window, without what has scrolled away, shows this. */
  shows(pattern: RegExp, timeoutMs = 30_000): Promise<void> {
    return waitForText(pattern, () => this.visible(), timeoutMs);
  }

  /** Presses keys by tmux's names: Enter, Escape, Up, C-c, y. */
  async press(...keys: string[]): Promise<void> {
    await this.#tmux('send-keys', ...keys);
  }

  /** Sends characters and escape sequences as a terminal does. */
  async send(...keys: string[]): Promise<void> {
    for (const key of keys) await this.#tmux('send-keys', '-l', key);
  }

  /** All lines in one piece, an Enter after each, as a terminal without bracketed paste hands them over. */
  async paste(...lines: string[]): Promise<void> {
    await this.#tmux('set-buffer', `${lines.join('\n')}\n`);
    await this.#tmux('paste-buffer');
  }

  async resize(columns: number, rows: number): Promise<void> {
    await this.#tmux('resize-window', '-x', String(columns), '-y', String(rows));
  }

  async cursorShown(): Promise<boolean> {
    return (await this.#tmux('display-message', '-p', '#{cursor_flag}')).trim() === '1';
  }

  /** Process id of the command that the shell runs. */
  async commandPid(): Promise<number> {
    const shell = (await this.#tmux('display-message', '-p', '#{pane_pid}')).trim();
    return Number((await must('ps', ['-o', 'pid=', '--ppid', shell])).trim().split(/\s+/)[0]);
  }

  until(pattern: RegExp, timeoutMs = 30_000): Promise<void> {
    return waitForText(pattern, () => this.text(), timeoutMs);
  }

  /** Types the text, then Enter. */
  async type(text: string): Promise<void> {
    if (text !== '') await this.#tmux('send-keys', '-l', text);
    await this.#tmux('send-keys', 'Enter');
  }

  hasEnded = async (): Promise<boolean> => (await readFile(this.#status, 'utf8').catch(() => '')).endsWith('\n');

  /** Waits for the end. @returns the exit code */
  async exitCode(): Promise<number> {
    await waitFor('the command ends', this.hasEnded, 60_000);
    return Number(await readFile(this.#status, 'utf8'));
  }

  /** Ends the command, if it still runs, and the terminal. */
  async close(): Promise<void> {
    await run('tmux', ['-S', this.#socket, 'kill-server'], { env: this.#controller.env() });
  }
}
