/** The built command in a terminal of its own (tmux on a socket of its own): each line is typed when what stands before it is shown. */
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { must, waitFor } from '../setup/process.ts';
import type { BuiltHome } from './home.ts';

export const hasTerminal = spawnSync('tmux', ['-V']).status === 0;

/** What has to be written since the step before, and the keys to press then, by tmux's names. */
export type Step = [until: RegExp, keys: string[]];

let played = 0;

/** A command of the program, 80 x 24. @returns everything that was written, and the exit code */
export const playIn = (home: BuiltHome, term: string, args: string, ...steps: Step[]) =>
  play(home.path, home.line(args, { TERM: term }), ...steps);

/** @param folder for the socket and what is written @param line of a shell */
export async function play(folder: string, line: string, ...steps: Step[]): Promise<{ log: string; code: string }> {
  played += 1;
  const at = (name: string) => join(folder, `${name}-${played}`);
  const tmux = (...rest: string[]) => must('tmux', ['-S', at('tmux'), ...rest]);
  const whole = `sleep 0.3; ${line}; echo $? > ${at('status')}; sleep 60`;
  await tmux('-f', '/dev/null', 'new-session', '-d', '-x', '80', '-y', '24', whole);
  try {
    await tmux('pipe-pane', `cat > ${at('log')}`);
    const written = () => readFile(at('log'), 'utf8').catch(() => '');
    let from = 0;
    for (const [until, keys] of steps) {
      const isShown = async () => until.test((await written()).slice(from).replaceAll(/\x1b\[[\d;?]*\w/g, ''));
      await waitFor(`${until}`, isShown, 15_000).catch(async (error: Error) => {
        throw new Error(`${error.message}\n${await written()}`);
      });
      from = (await written()).length;
      await tmux('send-keys', ...keys);
    }
    const code = () => readFile(at('status'), 'utf8').catch(() => '');
    await waitFor('its end', async () => (await code()).endsWith('\n'), 15_000);
    return { log: await written(), code: (await code()).trim() };
  } finally {
    await tmux('kill-server');
  }
}
