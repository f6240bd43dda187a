/** Commands and dials on a fake client of ssh2, which fails at moments that a server cannot be made to. */
import { EventEmitter, getEventListeners } from 'node:events';
import type { Client } from 'ssh2';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { ChannelRefused, wrapClient } from '../../src/hosts/channel.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

type Opened = (error: Error | undefined, channel?: object) => void;
const LOST = new WizardError('connect', 'lost');
const refusal = (message: string, reason?: number) => Object.assign(new Error(message), { reason });
const notConnected = () => {
  throw new Error('Not connected');
};

/** @param open answers each request for a channel; default: with the fake channel */
function connect(open?: (opened: Opened) => void, outgoing: object = { id: 4, state: 'open' }) {
  const calls: string[] = [];
  const note =
    (name: string) =>
    (...values: unknown[]) =>
      void calls.push([name, ...values].join(' '));
  const channel = Object.assign(new EventEmitter(), {
    outgoing,
    close: note('close'),
    resume: note('resume'),
    stderr: { resume: note('resume stderr') },
  });
  const request = (...values: unknown[]) => (open ?? ((opened) => opened(undefined, channel)))(values.at(-1) as Opened);
  const client = Object.assign(new EventEmitter(), {
    exec: request,
    forwardOut: request,
    destroy: note('destroy'),
    _protocol: { signal: note('signal') },
  });
  const connection = wrapClient(client as unknown as Client);
  return { calls, channel, client, connection, start: () => connection.start('true', () => LOST) };
}

describe('a command', () => {
  it('is refused if the host names a reason, and lost otherwise', async () => {
    await expect(connect((opened) => opened(refusal('full', 2))).start()).rejects.toStrictEqual(
      new ChannelRefused('full'),
    );
    await expect(connect((opened) => opened(refusal('No response'))).start()).rejects.toBe(LOST);
    await expect(connect(notConnected).start()).rejects.toBe(LOST);
  });

  it.each(['error', 'close'])('is lost by "%s" before its exit status', async (event) => {
    const { channel, start } = connect();
    const { ended } = await start();
    channel.emit(event);
    await expect(ended).rejects.toBe(LOST);
  });

  it.each([
    [{ id: 0, state: 'open' }, ['signal 0 TERM']],
    [{ id: 4, state: 'eof' }, ['signal 4 TERM']],
    [{ id: 4, state: 'closed' }, []],
    [{ state: 'open' }, []],
  ])('on the channel %j is stopped with %j', async (outgoing, signals) => {
    const { calls, start, connection } = connect(undefined, outgoing);
    await (await start()).stop();
    connection.destroy();
    expect(calls).toEqual([...signals, 'close', 'resume', 'resume stderr', 'destroy']);
  });
});

describe('a dial', () => {
  const CLOSED = 'closed: the connection was lost while connecting to pi2 port 2379';
  const never = () => undefined;
  type During = (client: EventEmitter, controller: AbortController) => unknown;

  it.each<[string, string, (opened: Opened) => void, During]>([
    ['no response', 'timeout: pi2 port 2379 did not respond within 1.5 s', never, () => vi.advanceTimersByTime(1500)],
    ['an interruption', 'closed: interrupted', never, (_, controller) => controller.abort()],
    ['the end of the connection', CLOSED, never, (client) => client.emit('close')],
    ['a connection that has ended', CLOSED, notConnected, never],
    [
      'a refusal',
      'refused: pi2 port 2379: Connection refused',
      (opened) => opened(refusal('(SSH) Channel open failure: Connection refused', 2)),
      never,
    ],
  ])('fails by %s, and leaves no timer or listener', async (_title, expected, open, during) => {
    const { client, connection } = connect(open);
    const controller = new AbortController();
    const dialling = connection.dial('pi2', 2379, 1500, controller.signal);
    during(client, controller);
    expect(await dialling.catch(({ reason, message }) => `${reason}: ${message}`)).toBe(expected);
    const left = [vi.getTimerCount(), client.listenerCount('close'), getEventListeners(controller.signal, 'abort')];
    expect(left).toEqual([0, 0, []]);
  });

  it('is not begun after an interruption', async () => {
    const open = vi.fn();
    const dialling = connect(open).connection.dial('pi2', 2379, 1500, AbortSignal.abort());
    await expect(dialling).rejects.toMatchObject({ reason: 'closed', message: 'interrupted' });
    expect(open).not.toHaveBeenCalled();
  });
});
