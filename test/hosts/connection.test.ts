/** What a connection does at each event of a fake SSH client, on a fake socket. */

import { EventEmitter } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import ssh2, { type ConnectConfig } from 'ssh2';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { WizardError } from '../../src/base/errors.ts';
import { openConnection } from '../../src/hosts/connection.ts';
import { HostKeys } from '../../src/hosts/host-keys.ts';
import { Identities, type Ssh2 } from '../../src/hosts/identities.ts';
import { PromptQueue } from '../../src/hosts/prompter.ts';
import { createFolder } from '../create-folder.ts';
import { targetOf } from './target.ts';

const knownHosts = join(createFolder(), 'known_hosts');
const KEY = Buffer.from('\0\0\0\x0bssh-ed25519key');
const TIMEOUT_MS = 15_000;
beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

type Handler<Answer> = (...all: [...unknown[], (answer: Answer) => void]) => void;

class FakeClient extends EventEmitter {
  config: ConnectConfig = {};
  isDestroyed = false;
  destroy(): void {
    this.isDestroyed = true;
  }
  verify = (key: Buffer) =>
    new Promise((resolve) => (this.config.hostVerifier as unknown as Handler<boolean>)(key, resolve));
  askMethod = () =>
    new Promise((resolve) => (this.config.authHandler as unknown as Handler<unknown>)(['password'], false, resolve));
}

/** @param serve plays the host for each attempt @param type plays the user at a prompt for the password */
function prepare(
  serve: (client: FakeClient, socket: Duplex) => unknown,
  type = async (): Promise<string> => 'word',
  signal?: AbortSignal,
) {
  const clients: FakeClient[] = [];
  const packets: string[] = [];
  class Client extends FakeClient {
    connect(config: ConnectConfig): void {
      this.config = config;
      clients.push(this);
      setImmediate(serve, this, config.sock as Duplex);
    }
  }
  const prompter = new PromptQueue({ acceptHostKey: async () => true, secret: type });
  const session = {
    ssh2: { ...ssh2, Client } as unknown as Ssh2,
    prompter,
    isPasswordPreset: false,
    signal,
    hostKeys: new HostKeys(knownHosts, prompter, true),
    identities: new Identities(ssh2, prompter),
    readyMs: TIMEOUT_MS,
    keepaliveMs: 700,
    onWait: () => undefined,
  };
  const dial = async () =>
    new Duplex({
      read: () => undefined,
      writev(chunks, done) {
        packets.push(chunks.map(({ chunk }) => chunk).join(''));
        done();
      },
    });
  const open = () => openConnection(targetOf('pi1.lan'), session, { dial }).catch((error: WizardError) => error);
  return { open, clients, packets, prompter };
}

it.each<[string, (client: FakeClient) => unknown, object]>([
  [
    'closes it after the handshake',
    (client) => ['handshake', 'close'].map((event) => client.emit(event)),
    { code: 'connect', why: 'pi1.lan:22 closed the connection during the login (connection closed).' },
  ],
  [
    'refuses all methods',
    (client) => client.emit('error', Object.assign(new Error('failed'), { level: 'client-authentication' })),
    { code: 'authentication' },
  ],
  [
    'has enough of keys',
    (client) => client.emit('error', new Error('Too many authentication failures')),
    { code: 'authentication' },
  ],
  [
    'sends nonsense',
    (client) => client.emit('error', new Error('odd')),
    { code: 'connect', host: 'pi1', why: 'odd (during the greeting).', cause: new Error('odd') },
  ],
])('a connection is destroyed if the host %s', async (_title, serve, error) => {
  const { open, clients } = prepare(serve);
  expect([await open(), vi.getTimerCount()]).toMatchObject([error, 0]);
  expect(clients.map(({ isDestroyed, config }) => [isDestroyed, (config.sock as Duplex).destroyed])).toEqual([
    [true, true],
  ]);
});

it('a later key exchange must present the key of the first', async () => {
  const verdicts: unknown[] = [];
  await prepare(async (client) => {
    for (const key of [KEY, KEY, Buffer.concat([KEY, KEY])]) verdicts.push(await client.verify(key));
    client.emit('ready');
  }).open();
  expect(verdicts).toEqual([true, true, false]);
});

it('a host that hangs up while the user types is dialled again, five times in all', async () => {
  const { open, clients } = prepare(async (client) => {
    const verified = client.verify(KEY);
    vi.advanceTimersByTime(501);
    client.emit('close');
    await verified;
  });
  expect([await open(), clients.length]).toMatchObject([{ code: 'connect' }, 5]);
});

it('an interruption does not wait for an open prompt', async () => {
  const controller = new AbortController();
  const type = () => new Promise<string>(() => controller.abort());
  const { open } = prepare((client) => client.askMethod().then(client.askMethod), type, controller.signal);
  expect(await open()).toMatchObject({ code: 'interrupted' });
});

it('an interruption waits until an accepted host key is saved', async () => {
  rmSync(knownHosts, { force: true });
  const controller = new AbortController();
  const serve = async (client: FakeClient) => {
    await client.verify(KEY);
    client.emit('handshake');
    controller.abort();
  };
  expect(await prepare(serve, undefined, controller.signal).open()).toMatchObject({ code: 'interrupted' });
  expect(readFileSync(knownHosts, 'utf8')).toContain(KEY.toString('base64'));
});
