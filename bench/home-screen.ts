/** The app's first frame against Node's own start, then a key press and the idle app. */
import { CLI } from '../test/lab/cli.ts';
import { sleep } from '../test/setup/process.ts';
import { findPrevious, previousRow } from './previous.ts';
import { Pty } from './pty.ts';
import { alternate, limitRow, type Row, ratioRow, timeRow } from './report.ts';

const DOWN = '\x1b[B';
const FIRST_ENTRY = 'New cluster';
/** Longer than the time between two frames, so that no key waits for the previous one's. */
const PAUSE_MS = 150;

export async function homeScreen(runs: number, home: string): Promise<Row[]> {
  const env = { TERM: 'xterm-256color', LANG: 'C.UTF-8', PATH: process.env.PATH ?? '', HOME: home };
  const open = (...args: string[]) => new Pty([process.execPath, ...args], env);
  const firstOutput = async (pty: Pty) => pty.shows(FIRST_ENTRY).finally(() => pty.close());
  const released = await findPrevious();
  const { node, frame, previousFrame } = await alternate(runs, {
    node: () => firstOutput(open('-e', `process.stdout.write('${FIRST_ENTRY}')`)),
    frame: () => firstOutput(open(CLI)),
    previousFrame: () => firstOutput(open(released)),
  });
  const app = open(CLI);
  const previousApp = open(released);
  const pressDown = (pty: Pty) => () => pty.press(DOWN).finally(() => sleep(PAUSE_MS));
  try {
    await Promise.all([app.shows(FIRST_ENTRY), previousApp.shows(FIRST_ENTRY)]);
    await sleep(1000);
    const { key, previousKey } = await alternate(runs, { key: pressDown(app), previousKey: pressDown(previousApp) });
    const idle = await app.watch(10);
    return [
      timeRow('baseline: Node starts and prints a word', node),
      timeRow('**first frame**', frame),
      ratioRow('… against Node', frame, node, 3),
      previousRow(frame, previousFrame),
      timeRow('… from a key to its frame', key),
      previousRow(key, previousKey),
      limitRow('… CPU while idle', idle.cpuPercent, 1, '% of a core'),
      limitRow('… output while idle', idle.bytesPerSecond, 0, 'B/s'),
    ];
  } finally {
    await Promise.all([app.close(), previousApp.close()]);
  }
}
