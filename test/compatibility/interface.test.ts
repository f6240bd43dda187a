/** Every released command and flag still exists. Additions are fine, removals and renames break scripts. */
import { beforeAll, describe, expect, it } from 'vitest';
import { Home } from '../support/home.ts';
import { Recording } from './recording.ts';

/** By command with its arguments. */
const recording = new Recording<string[]>('output-b2427efa/flags.ndjson');
const home = new Home();

/** Every command accepts these, but only one page lists them. */
let globalOptions = '';
beforeAll(async () => {
  globalOptions = (await home.run(['help', 'options'])).stdout;
});

/** `--out <>` takes a value, `--yes` takes none; the value's name is only a hint for the reader. */
const flagsIn = (help: string): string[] =>
  [...help.matchAll(/^ {2}(?:(-\w), )?(--[\w-]+)(?: ([<[]).*?([>\]]))?/gm)].flatMap(([, short, long, ...brackets]) =>
    [short, long].flatMap((flag) => (flag === undefined ? [] : [`${flag} ${brackets.join('')}`.trim()])),
  );

function expectKept(command: string, help: string): void {
  const usage = /^Usage: (.*)/m.exec(help)?.[1]?.replace(/ \[(options|command)\]/g, '') ?? '';
  expect(usage.slice(0, command.length)).toBe(command);
  expect(usage.slice(command.length), 'only optional arguments may be added').toMatch(/^( \[.*\])?$/);
  const flags = flagsIn(`${help}\n${globalOptions}`);
  expect(recording.expected(command, flags).filter((flag) => !flags.includes(flag))).toEqual([]);
}

describe('released command-line interface', () => {
  it.each(recording.commands)('keeps the arguments and flags of %s', async (command) => {
    const [words = ''] = command.split(/ [<[]/);
    const { code, stdout, stderr } = await home.pin([...words.split(' ').slice(1), '--help']);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toMatch(words === 'etcd-wizard' ? /^Sets up etcd/ : new RegExp(`^Examples:\n {2}.*${words}`));
    expectKept(command, stdout);
  });
});
