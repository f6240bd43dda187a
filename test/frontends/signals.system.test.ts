/** Ctrl-C in a real process. Nothing that these commands wait for ever comes, so no test depends on a time. */
import { copyFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { run } from '../setup/process.ts';
import { BuiltHome } from '../support/home.ts';
import { hasTerminal, play } from '../support/terminal.ts';

const home = new BuiltHome();

/** Opening the pipe for writing returns once the command has opened it. It then stays open and empty. */
const interruptAtPipe = (args: string) =>
  home.shell(`rm -f pipe; mkfifo pipe; $W ${args} & exec 3> pipe; kill -INT $!; wait $!`);

describe('the first Ctrl-C', () => {
  it('ends a command whose thread is still blocked', async () => {
    expect((await interruptAtPipe('doctor --explain-file pipe')).code).toBe(130);
  });

  it('abandons a command that does not notice it', async () => {
    const { code, stdout } = await interruptAtPipe(
      'health --once --json --endpoints https://127.0.0.1:1 --cacert pipe',
    );
    expect(code).toBe(130);
    expect(stdout).toContain('"code":"interrupted"');
  });

  it('ends a computation, and reaches the handler', async () => {
    const script = `
      import { parseInterruptibly } from '${new URL('../../src/base/interruption.ts', import.meta.url)}';
      process.on('SIGINT', () => console.log('handled'));
      console.log(await parseInterruptibly(1e6, () => 'computed'));
      await parseInterruptibly(1e6, () => {
        process.kill(process.pid, 'SIGINT');
        for (;;);
      }).catch(({ code }) => console.log(code));`;
    const { stdout } = await run(process.execPath, ['--input-type=module', '-e', script]);
    expect(stdout).toBe('computed\nhandled\ninterrupted\n');
  });

  it.skipIf(!hasTerminal)('waits for work that delays the exit and names it; the second one does not', async () => {
    await copyFile(new URL('../../profiles/three-pis.yaml', import.meta.url), join(home.path, 'lab.yaml'));
    // It ignores Ctrl-C, and reports only a wizard that outlasts the time after which a command is abandoned.
    const editor = `trap '' INT; echo editing; read _; sleep 2; kill -0 $PPID && echo 'still there'; read _`;
    await writeFile(join(home.path, 'editor.sh'), editor);
    const { code } = await play(
      home.path,
      `trap : INT; ${home.line('profile edit ./lab.yaml', { TERM: 'xterm', EDITOR: 'sh editor.sh' })}`,
      [/editing/, ['C-c']],
      [/waiting for the editor/, ['Enter']],
      [/still there/, ['C-c']],
    );
    expect(code).toBe('130');
  });
});
