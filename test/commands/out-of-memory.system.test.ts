import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { BuiltHome } from '../support/home.ts';
import { hasTerminal, play } from '../support/terminal.ts';

const home = new BuiltHome();
const LIMIT = 'ulimit -v 4000000';
const STACK_TRACE = /^\s+at /m;

beforeAll(async () => {
  const profile = 'schemaVersion: 1\nname: homelab\nhosts: [{ name: pi1, address: 127.0.0.9, ssh: { port: 1 } }]\n';
  await writeFile(join(home.path, 'homelab.yaml'), profile);
});

const isLinux = process.platform === 'linux';
/** Node 26 notices the limit, and reserves less. */
const adapts =
  isLinux &&
  spawnSync('sh', ['-c', `${LIMIT}; "$0" -e 'new WebAssembly.Memory({ initial: 1 })'`, process.execPath]).status === 0;

it.runIf(adapts)('a command works in a limited address space if Node adapts to it', async () => {
  const { stdout, stderr } = await home.shell(`${LIMIT}; $W plan ./homelab.yaml`);
  expect(stdout + stderr).toContain('pi1 could not be reached');
});

describe.runIf(isLinux && !adapts)('with a limited address space', () => {
  it('a command reports the lack of memory, and works after the step that it suggests', async () => {
    const { code, stdout, stderr } = await home.shell(`${LIMIT}; $W plan ./homelab.yaml --json`);
    const { error } = JSON.parse(stdout);
    expect({ code, stderr, error }).toMatchObject({ code: 1, stderr: '', error: { code: 'out-of-memory' } });
    const again = await home.shell(`${LIMIT}; ${error.next.at(-1)}; $W plan ./homelab.yaml`);
    expect(again.stdout + again.stderr).toContain('pi1 could not be reached');
  });

  it.runIf(hasTerminal)('the app reports it, too', async () => {
    const { code, log } = await play(home.path, `${LIMIT}; ${home.line('', { TERM: 'xterm' })}`);
    expect([code, log]).toEqual(['1', expect.stringContaining('This computer is out of memory.')]);
    expect(log).not.toMatch(STACK_TRACE);
  });
});

it.runIf(hasTerminal)('an allocation that fails in the background ends the app with a visible message', async () => {
  // Fails at the first key, once the app has opened its screen.
  const preload = join(home.path, 'allocate.cjs');
  await writeFile(preload, "process.stdin.on('readable', () => new ArrayBuffer(2 ** 52));");
  const line = home.line('', { TERM: 'xterm' }).replace(/ \S+cli\.js/, ` -r ${preload}$&`);
  const { code, log } = await play(home.path, line, [/New cluster/, ['Down']]);
  const afterApp = log.split('\x1b[?1049l').at(-1);
  expect([code, afterApp]).toEqual(['1', expect.stringContaining('This computer is out of memory.')]);
  expect(log).not.toMatch(STACK_TRACE);
});
