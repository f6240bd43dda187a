/** Whether the screens that stay open grow, while the profile changes, members restart and a log fills. */
import { appendFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { mean, sum } from 'es-toolkit/math';
import { CLI } from '../../test/lab/cli.ts';
import type { Lab } from '../../test/lab/lab.ts';
import { sleep } from '../../test/setup/process.ts';
import { Pty } from '../pty.ts';
import { limitRow, type Row } from '../report.ts';
import { type Setup, withSetup } from '../setup.ts';

const FAST_CHECKS = fileURLToPath(new URL('../../bench/width/fast-checks.cjs', import.meta.url));
/** After so many checks, the heap is measured. */
const READINGS = [1500, 2000, 2500, 3000, 3500, 4000];
const CHECKS_PER_ROUND = 100;
const MAX_BYTES_PER_CHECK = 100;
const ROUNDS_PER_RESTART = 5;
const POLL_MS = 500;
const MAX_ROUND_MS = 180_000;
/** More than the log screen keeps, so that it is full before the measurement begins. */
const FIRST_LOG_LINES = 1200;
const LOG_LINES_PER_ROUND = 30;

/** V8 would drop unused code from the heap, which could hide a leak. */
const KEEP_CODE = '--no-flush-bytecode';
/** Their code is in the heap too, and takes hours to reach its final size. The pane turns them off by itself. */
const NO_OPTIMIZERS = ['--no-opt', '--no-maglev'];

interface Screen {
  what: string;
  nodeArgs: readonly string[];
  /** The delay by which the screen's timer is recognized. */
  intervalMs: number;
  followsLog?: boolean;
}

/** The default interval, plus a millisecond that tells its timer from all others. */
const WATCH = [CLI, 'health', 'homelab', '--watch', '--interval', '2.001'];
const SCREENS: readonly Screen[] = [
  { what: '**open health pane**: heap kept by a check', nodeArgs: WATCH, intervalMs: 2001 },
  { what: '… with a followed log', nodeArgs: WATCH, intervalMs: 2001, followsLog: true },
  { what: '… in plain text', nodeArgs: [...NO_OPTIMIZERS, ...WATCH, '--plain'], intervalMs: 2001 },
  { what: '… on the home screen', nodeArgs: [...NO_OPTIMIZERS, CLI], intervalMs: 10_000 },
];

/** A client that distrusts the member. Each handshake has another server name, and so is a new line in the member's log. */
const FAIL_HANDSHAKES = `const [host, count] = process.argv.slice(1);
for (let left = count; left > 0; left -= 1) {
  const socket = process.getBuiltinModule('node:tls').connect({ host, port: 2379, servername: crypto.randomUUID() });
  await new Promise((resolve) => socket.on('error', resolve));
}`;

const writeLogLines = ({ lab, exec }: Setup, count: number) =>
  exec([process.execPath, '--input-type=module', '-e', FAIL_HANDSHAKES, lab.host(0).address, String(count)]);

/** A line in the log of fast-checks.cjs. */
interface Progress {
  checks: number;
  heapBytes?: number;
}

class OpenScreen {
  readonly pty: Pty;
  progress: Progress[] = [];

  constructor(
    lab: Lab,
    readonly screen: Screen,
    readonly log: string,
  ) {
    const { nodeArgs, intervalMs } = screen;
    const member = lab.host(0).address;
    const settings = { intervalMs, member, checksPerLine: CHECKS_PER_ROUND, readings: READINGS, log };
    const env = lab.controller.env({ FAST_CHECKS: JSON.stringify(settings) });
    const command = [process.execPath, KEEP_CODE, '-r', FAST_CHECKS, ...nodeArgs];
    this.pty = new Pty(command, env, ['ip', 'netns', 'exec', lab.ns]);
  }

  get readings(): Required<Progress>[] {
    return this.progress.flatMap(({ checks, heapBytes }) => (heapBytes === undefined ? [] : { checks, heapBytes }));
  }

  get isDone(): boolean {
    return this.readings.length === READINGS.length;
  }

  /** Reads the log, and closes the screen after its last reading. */
  async update(): Promise<void> {
    const lines = (await readFile(this.log, 'utf8')).split('\n').slice(0, -1);
    this.progress = lines.map((line) => JSON.parse(line));
    if (this.isDone) await this.pty.close();
  }
}

/** A round lasts for a number of checks, so that a slower machine does the same work. */
async function waitForRound(screens: readonly OpenScreen[]): Promise<void> {
  const deadline = performance.now() + MAX_ROUND_MS;
  const listOpen = () => screens.filter(({ isDone }) => !isDone);
  const countLines = () => sum(screens.map(({ progress }) => progress.length));
  const wanted = countLines() + listOpen().length;
  while (listOpen().length > 0 && countLines() < wanted) {
    if (performance.now() > deadline) throw new Error('a screen has stopped checking');
    await sleep(POLL_MS);
    for (const screen of listOpen()) await screen.update();
  }
}

/** The slope of the least-squares line, because a single reading varies with the connections that are open. */
function fitBytesPerCheck(readings: readonly Required<Progress>[]): number {
  const middle = mean(readings.map(({ checks }) => checks));
  const covariance = sum(readings.map(({ checks, heapBytes }) => (checks - middle) * heapBytes));
  return covariance / sum(readings.map(({ checks }) => (checks - middle) ** 2));
}

export const openScreens = (folder: string): Promise<Row[]> =>
  withSetup({}, async (setup) => {
    const { lab, wizard, exec } = setup;
    const profiles = '.config/etcd-wizard/profiles';
    await mkdir(join(lab.controller.home, profiles), { recursive: true });
    const profile = await lab.controller.profile({ snapshots: {} }, { file: join(profiles, 'homelab.yaml') });
    await wizard(['replay', 'homelab', '--yes']);
    // The panes reach this member only through SSH.
    await exec(['ip', 'rule', 'add', 'to', lab.host(2).address, 'dport', '2379', 'unreachable']);
    const open: OpenScreen[] = [];
    try {
      for (const screen of SCREENS) {
        const log = join(folder, `${open.length}.ndjson`);
        await writeFile(log, '');
        const opened = new OpenScreen(lab, screen, log);
        open.push(opened);
        await opened.pty.shows(' of 3');
        if (!screen.followsLog) continue;
        await opened.pty.press('l');
        await opened.pty.shows('live');
        await writeLogLines(setup, FIRST_LOG_LINES);
        await opened.pty.shows('rejected connection');
      }
      for (let round = 1; open.some(({ isDone }) => !isDone); round += 1) {
        // After a change of the profile, a pane opens all its connections again.
        await appendFile(profile, '\n');
        // The first member stays up, because its requests count the checks.
        if (round % ROUNDS_PER_RESTART === 0) await lab.host(1 + (round % 2)).sh('systemctl restart etcd');
        await writeLogLines(setup, LOG_LINES_PER_ROUND);
        await waitForRound(open);
      }
    } finally {
      for (const { pty } of open) await pty.close();
    }
    return open.map(({ screen, readings }) =>
      limitRow(screen.what, fitBytesPerCheck(readings), MAX_BYTES_PER_CHECK, 'B'),
    );
  });
