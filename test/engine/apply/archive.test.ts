/** What a host says while it receives a release of etcd, and why it could not install it. */
import { expect, it } from 'vitest';
import { sendArchive } from '../../../src/engine/apply/archive.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import type { ActionOf } from '../../../src/plan/types.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

const MIB = 2 ** 20;
const ACTION = { host: 'pi1', arch: 'arm64', version: '3.6.1', sha256: 'ab', top: 'etcd', programs: ['etcd'] };

async function send(lines: readonly string[], code = 0) {
  const events: RunEvent[] = [];
  const host = fakeTransport('pi1', (_, { onLine }) => {
    for (const line of lines) onLine?.(line, 'stdout');
    return { code, stdout: lines.join('\n') };
  });
  const context: Partial<ApplyContext> = {
    archives: { bytes: () => Buffer.alloc(20 * MIB) } as never,
    transports: new Map([['pi1', host]]),
    touched: new Set(),
    emit: (event) => events.push(event),
    signal: new AbortController().signal,
  };
  const end = await sendArchive(context as ApplyContext, ACTION as never as ActionOf<'send-archive'>).then(
    () => undefined,
    (thrown: unknown) => thrown,
  );
  const said = events.flatMap((event) =>
    event.type === 'waiting' ? [event.reason] : event.type === 'log' ? [`log: ${event.line}`] : [],
  );
  return { said, end };
}

it('tells the progress in steps of a tenth, and logs everything else', async () => {
  const got = [1, 2, 3, 3.9, 4, 20].map((mib) => `@got ${Math.floor(mib * MIB)}`);
  expect(await send([...got, '@got what?', 'unpacking'])).toEqual({
    end: undefined,
    said: [
      ...[2, 4, 20].map((mib) => `${mib} of 20 MiB of etcd 3.6.1 transferred`),
      'log: @got what?',
      'log: unpacking',
    ],
  });
});

it.each([
  ['the reason of the script', ['@! the checksum is wrong'], 'The checksum is wrong. The host’s active'],
  ['a full disk', ['@! tar failed', 'tar: No space left on device'], 'Tar failed: its disk is full. The host’s active'],
  [
    'a file system that cannot be written',
    ['@! mkdir failed', 'mkdir: Read-only file system'],
    'Mkdir failed: its file system is read-only. The host’s active',
  ],
  ['an interruption', ['Killed'], 'The script was interrupted. The host’s active'],
])('fails with %s', async (_, lines, why) => {
  const { end } = await send(lines, 1);
  expect(end).toMatchObject({ code: 'install', host: 'pi1', why: expect.stringContaining(why) });
});
