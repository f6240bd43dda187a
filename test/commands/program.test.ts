/** The flags that every command has, as they reach it. */
import { expect, it } from 'vitest';
import { runProgram } from '../../src/commands/program.ts';
import type { GlobalFlags } from '../../src/frontends/io.ts';
import { createFolder } from '../create-folder.ts';
import { fakeIo } from './app/fake-io.ts';

const home = createFolder();
const NONE = { plain: false, json: false, yes: false, color: true, verbose: false, logFile: undefined };

it.each<[string, Partial<GlobalFlags>]>([
  ['', {}],
  ['--plain', { plain: true }],
  ['--json', { json: true }],
  ['-y', { yes: true }],
  ['--no-color', { color: false }],
  ['--verbose', { verbose: true }],
  ['--refresh 0.2', { refresh: 0.2 }],
  ['--log-file run.log', { logFile: 'run.log' }],
])('"%s" sets %j and nothing else', async (option, expected) => {
  const given: GlobalFlags[] = [];
  await runProgram(`profile list ${option}`.trim().split(' '), (flags) => {
    given.push(flags);
    return fakeIo(home);
  });
  expect(given.at(-1)).toStrictEqual({ ...NONE, ...expected });
});
