/** How a host stops its member and starts it again, whatever becomes of who asked for it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import PAUSE_MEMBER from '../../../src/features/drill/pause-member.sh';
import { shells, temporary } from '../../hosts/shells.ts';
import { WAIT_MS } from '../../setup/limits.ts';

describe.skipIf(process.platform !== 'linux').each(shells())('a pause of a member under $name', ({ use }) => {
  let folder = '';
  let undo: () => void;
  beforeEach(() => {
    folder = temporary();
    undo = use();
  });
  afterEach(() => {
    undo();
    rmSync(folder, { recursive: true });
  });
  const log = () => readFileSync(join(folder, 'log'), 'utf8');
  /** Scripts as the service managers have them, with words of their own. */
  const pause = (seconds: number, stop = 'echo "stop $1 $2" >>log') =>
    spawn('sh', ['-c', PAUSE_MEMBER, 'sh', `${seconds}`, '2', stop, 'a b', 'c', 'echo "$1 $2" >>log', 'start', 'd'], {
      cwd: folder,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
  const end = async (child: ReturnType<typeof pause>) => {
    let said = '';
    child.stdout?.on('data', (data: Buffer) => {
      said += data;
    });
    const [code] = await once(child, 'close');
    return { code, said };
  };

  it('reports the stop and the start', async () => {
    expect(await end(pause(0))).toEqual({ code: 0, said: '@stopped\n@started\n' });
    expect(log()).toBe('stop a b c\nstart d\n');
  });

  it('starts a member that could not be stopped, and says so', async () => {
    expect(await end(pause(5, 'exit 1'))).toEqual({ code: 70, said: '' });
    expect(log()).toBe('start d\n');
  });

  it.each(['SIGKILL', 'SIGHUP'] as const)('ends by itself if the connection is gone by %s', async (signal) => {
    const child = pause(0.4);
    await vi.waitFor(() => expect(existsSync(join(folder, 'log'))).toBe(true), WAIT_MS);
    child.stdout?.destroy();
    child.kill(signal);
    await vi.waitFor(() => expect(log()).toBe('stop a b c\nstart d\n'), WAIT_MS);
  });
});
