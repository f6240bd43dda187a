/** A reader of the manual, who types its commands into a terminal and agrees to every prompt of their task. */
import { readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { waitFor } from '../setup/process.ts';
import { CLI } from './cli.ts';
import type { Controller } from './controller.ts';
import { USERS } from './image.ts';
import type { Lab } from './lab.ts';
import { Screen } from './screen.ts';

export const PASSPHRASE = 'a long passphrase for the pack';
const TIMEOUT_MS = 180_000;

/** What the window shows, and the keys that answer it. */
const ANSWERS: [RegExp, string][] = [
  [/y they match|y it matches|y apply|y yes/, 'y'],
  [/^ sudo password for pat.*|^\? .*password for pat.*:/m, `${USERS.pat.password}\r`],
  [/^\? .*passphrase for the file/im, `${PASSPHRASE}\r`],
  [/^\? Confirm passphrase/m, `${PASSPHRASE}\r`],
  [/type the cluster name, homelab/, 'homelab\r'],
  [/^\? Check a program that uses etcd, too\?.*/m, 'n\r'],
  [/.*[[(]y\/n[\])]$/i, 'y\r'],
];

/** The lines of a section's `sh` blocks, with the lab's logins in place of the manual's. */
export function readCommands(lab: Lab, page: string, heading: string): string[] {
  const text = readFileSync(join(import.meta.dirname, '../../docs', `${page}.md`), 'utf8');
  const section = text.split(/^#+ /m).find((each) => each.startsWith(`${heading}\n`)) ?? expect.fail(heading);
  return [...section.matchAll(/```sh\n([^`]+)```/g)]
    .flatMap(([, block = '']) =>
      block
        .replace(/\\\n */g, '')
        .trim()
        .split(/\n */),
    )
    .map((line) => line.replaceAll('pi@', 'pat@'))
    .map((line) => line.replace(/10\.0\.11\.(\d)/g, (_, number) => lab.host(number - 1).address));
}

/** A terminal in which the command is installed. */
export async function openTerminal(computer: Controller, env: Record<string, string>): Promise<Screen> {
  const bin = join(computer.home, 'bin');
  await mkdir(bin, { recursive: true });
  await writeFile(join(bin, 'etcd-wizard'), `#!/bin/sh\nexec ${process.execPath} ${CLI} "$@"\n`, { mode: 0o755 });
  return Screen.shell(computer, { env: { ...env, PATH: `${bin}:${process.env.PATH}` } });
}

/** Answers prompts until the window shows the goal. */
export async function answerUntil(screen: Screen, goal: RegExp): Promise<void> {
  const read = async () => (await screen.visible()).trimEnd();
  const step = async () => {
    const shown = await read();
    if (goal.test(shown)) return true;
    const [prompt, keys] = ANSWERS.find(([pattern]) => pattern.test(shown)) ?? [];
    if (prompt === undefined || keys === undefined) return false;
    if (keys.endsWith('\r')) await screen.type(keys.trimEnd());
    else await screen.press(keys);
    const isAnswered = async () => prompt.exec(await read())?.[0] !== prompt.exec(shown)?.[0];
    await waitFor('the answer is accepted', isAnswered, 30_000);
    return false;
  };
  await waitFor(`${goal}`, step, TIMEOUT_MS, 200).catch(async (error: Error) => {
    throw new Error(`${error.message}\n${await screen.text()}`);
  });
}

/** @returns what the command printed */
export async function runCommand(screen: Screen, command: string | undefined, code = 0): Promise<string> {
  await screen.type('clear');
  await screen.shows(/^.*[$#]\s*$/);
  await screen.type(`${command}; echo "status $?"`);
  await answerUntil(screen, /^status \d+$/m);
  const text = await screen.text();
  expect(await screen.visible(), text).toContain(`status ${code}\n`);
  return text;
}
