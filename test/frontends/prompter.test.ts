/** The plain-text prompter: escaping, long choices, and secrets that are typed without echo. */

import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { createPrompter } from '../../src/frontends/plain/prompter.ts';
import { readWritten } from './read-written.ts';

function open(isTTY: boolean, { signal = new AbortController().signal, columns = 80 } = {}) {
  const modes: boolean[] = [];
  const stdin = Object.assign(new PassThrough(), { isTTY, setRawMode: (isRaw: boolean) => modes.push(isRaw) });
  const stderr = Object.assign(new PassThrough(), { columns });
  const streams = { stdin: stdin as unknown as NodeJS.ReadStream, stderr: stderr as unknown as NodeJS.WriteStream };
  const prompter = createPrompter({ ...streams, signal, environment: { TERM: 'dumb' }, interactive: isTTY });
  return { stdin, stderr, modes, prompter };
}

it('the plain prompter escapes control characters in messages and questions', async () => {
  const { stdin, stderr, prompter } = open(false);
  const hostile = 'CA\x1b]0;title\x07\u202e\x9b2J';
  const choices = [{ value: 'a', label: hostile, detail: hostile }];
  stdin.push('y\n\nanswer\nsecret\n');
  prompter.print(hostile);
  prompter.printText(`there it is: ${hostile}`);
  expect(await prompter.confirm(hostile, false)).toBe(true);
  expect(await prompter.choose(hostile, choices, 'a')).toBe('a');
  expect(await prompter.text(hostile)).toBe('answer');
  expect(await prompter.secret(hostile)).toBe('secret');
  prompter.close();
  const text = readWritten(stderr);
  expect(text).toMatchInlineSnapshot(`
    "CA\\x1b]0;title\\x07\\u{202e}\\x9b2J
    there it is: CA\\x1b]0;title\\x07\\u{202e}\\x9b2J
    CA\\x1b]0;title\\x07\\u{202e}\\x9b2J [y/N] 
      1. CA\\x1b]0;title\\x07\\u{202e}\\x9b2J - CA\\x1b]0;title\\x07\\u{202e}\\x9b2J
    CA\\x1b]0;title\\x07\\u{202e}\\x9b2J [1]: 
    CA\\x1b]0;title\\x07\\u{202e}\\x9b2Janswer
    CA\\x1b]0;title\\x07\\u{202e}\\x9b2J secret
    "
  `);
  expect(text).not.toMatch(/[\x1b\x07\x9b\u202e]/);
});

it('a choice that needs several lines keeps their order', () => {
  const { stderr, prompter } = open(false, { columns: 25 });
  prompter.list([
    { value: 'a', label: 'one two three four five', detail: 'six seven eight nine' },
    { value: 'b', label: 'ten' },
  ]);
  prompter.close();
  expect(readWritten(stderr).split('\n')).toEqual([
    '  1. one two three four',
    '     five - six seven',
    '     eight nine',
    '  2. ten',
    '',
  ]);
});

describe('a secret', () => {
  it.each([
    ['up to Enter', 'abc\rdef', 'abc'],
    ['up to a line feed', 'abc\n', 'abc'],
    ['without what Backspace deletes, one character each', 'ab€\x7fc\bd\r', 'abd'],
    ['without a line that Ctrl-U deletes', 'wrong\x15right\r', 'right'],
    ['without marks of a paste and other control characters', '\x1b[200~a b\x1b[201~\t\x01\r', 'a b'],
    ['with a Ctrl-D that comes after a character', 'a\x04b\r', 'ab'],
    ['empty', '\r', ''],
  ])('is read %s', async (_, keys, expected) => {
    const { stdin, stderr, modes, prompter } = open(true);
    const typed = prompter.secret('Password:');
    stdin.write(keys);
    expect(await typed).toBe(expected);
    expect(modes).toEqual([true, false]);
    expect(readWritten(stderr)).toBe('Password: \n');
  });

  it.each([
    ['Ctrl-C', '\x03', 'interrupted'],
    ['Ctrl-D at the beginning', '\x04', 'no-terminal'],
  ])('ends with %s', async (_, keys, code) => {
    const { stdin, modes, prompter } = open(true);
    const typed = prompter.secret('Password:');
    stdin.write(keys);
    await expect(typed).rejects.toMatchObject({ code });
    expect(modes).toEqual([true, false]);
  });

  it('ends with a signal, before and during the question, and with the terminal', async () => {
    const abort = new AbortController();
    const { prompter } = open(true, { signal: abort.signal });
    const typed = prompter.secret('Password:');
    abort.abort();
    await expect(typed).rejects.toMatchObject({ code: 'interrupted' });
    await expect(prompter.secret('Password:')).rejects.toMatchObject({ code: 'interrupted' });
    await expect(prompter.text('Name: ')).rejects.toMatchObject({ code: 'interrupted' });
    const closed = open(true);
    const last = closed.prompter.secret('Password:');
    closed.stdin.end();
    await expect(last).rejects.toMatchObject({ code: 'no-terminal' });
  });
});

it('holds back progress lines until the password is entered', async () => {
  const { stdin, stderr, prompter } = open(true);
  const answer = prompter.secret('sudo password:');
  prompter.print('✓ pi2');
  expect(readWritten(stderr)).not.toContain('pi2');
  stdin.push('secret\r');
  await answer;
  prompter.close();
  expect(readWritten(stderr)).toMatch(/^✓ pi2$/m);
});
