/** Opens one SSH connection: dials, verifies the host key and logs in. */

import type { Duplex } from 'node:stream';
import type { Client } from 'ssh2';
import { cleanLine } from '../base/clean.ts';
import { createInterruptedError, WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { pause } from '../base/parallel.ts';
import { Login, type LoginSession, type PauseTimeout } from './auth.ts';
import { dialDirectly } from './dial.ts';
import type { HostKeys } from './host-keys.ts';
import type { Identities } from './identities.ts';
import { type ConnectStage, createConnectError } from './ssh-errors.ts';
import type { SshTarget } from './ssh-target.ts';
import { DialError } from './transport.ts';

/** Shared by all connections of a run. */
export interface Session extends LoginSession {
  hostKeys: HostKeys;
  identities: Identities;
  signal: AbortSignal | undefined;
  /** Timeout for the TCP connection, and again for handshake and login without the time of prompts; milliseconds. */
  readyMs: number;
  /** Milliseconds between keepalive messages. Three unanswered ones end the connection. */
  keepaliveMs: number;
  onWait: (host: string, reason: string) => void;
}

/**
 * sshd's greeting when it rejects connections temporarily: after failed logins from this address (PerSourcePenalties, the default
 * since OpenSSH 9.8: 15 s to 10 min), or while too many other logins are under way.
 */
const THROTTLED_GREETING = /^(?:Not allowed at this time|Exceeded MaxStartups)/;
/** A throttled connection is retried this often per `readyMs`, for this many times `readyMs`: by default every 5 s, for 90 s. */
const RETRIES_PER_TIMEOUT = 3;
const THROTTLED_TIMEOUTS = 6;

/**
 * A prompt that returns faster than this had a stored answer. A slower one waited for the user, or for another host's
 * prompt.
 */
const SLOW_PROMPT_MS = 500;
/** Limits the reconnections after sshd has closed the connection during a prompt. */
const MAX_ATTEMPTS_AFTER_PROMPT = 5;

/** A direct connection, or a channel of a bastion's connection. */
export interface Route {
  dial: (
    hostname: string,
    port: number,
    options: { timeoutMs: number; signal: AbortSignal | undefined },
  ) => Promise<Duplex>;
  bastion?: string;
}

export const DIRECT: Route = { dial: dialDirectly };

/**
 * Opens a connection and logs in.
 * sshd closes connections with a slow login (LoginGraceTime). If that happened during a prompt, the connection is opened again, and
 * the answer is reused. A temporary rejection by sshd is retried.
 * @throws WizardError
 */
export async function openConnection(target: SshTarget, session: Session, route: Route): Promise<Client> {
  const deadline = performance.now() + session.readyMs * THROTTLED_TIMEOUTS;
  for (let attempt = 1; ; attempt++) {
    const trace: Trace = { hasWaitedForPrompt: false, greeting: '' };
    try {
      return await openOnce(target, session, route, trace);
    } catch (thrown) {
      if (!(thrown instanceof WizardError) || thrown.code !== 'connect') throw thrown;
      if (THROTTLED_GREETING.test(trace.greeting) && performance.now() < deadline) {
        session.onWait(
          target.host,
          t`its sshd is temporarily refusing connections from this computer ("${trace.greeting}")`,
        );
        await pause(session.readyMs / RETRIES_PER_TIMEOUT, session.signal);
      } else if (!trace.hasWaitedForPrompt || attempt >= MAX_ATTEMPTS_AFTER_PROMPT) throw thrown;
    }
  }
}

/** What happened on a connection that failed. */
interface Trace {
  /** The user answered a prompt, or waited for another host's one. */
  hasWaitedForPrompt: boolean;
  /** The first line that the server sent. */
  greeting: string;
}

async function openOnce(target: SshTarget, session: Session, route: Route, trace: Trace): Promise<Client> {
  const { signal } = session;
  if (signal?.aborted) throw createAbortError(target);
  const notes = [...target.notes];
  const identities = await session.identities.listFor(target, notes);
  const algorithms = { serverHostKey: await session.hostKeys.algorithms(target) };
  const socket = await dialTarget(target, session, route);
  const client = new session.ssh2.Client();
  client.setMaxListeners(0); // every dial adds a listener
  return new Promise<Client>((resolve, reject) => {
    let stage: ConnectStage = 'greeting';
    let isDone = false;
    let timer: NodeJS.Timeout | undefined;
    let openPrompt: Promise<unknown> = Promise.resolve();
    const failWith = (cause: Error) => fail(createConnectError(target, stage, cause, route.bastion));
    const startTimer = () => {
      timer = setTimeout(() => failWith(new DialError('timeout', t`no response`)), session.readyMs);
    };
    const pauseTimeout: PauseTimeout = (task) => {
      clearTimeout(timer);
      const began = performance.now();
      const result = task();
      // The user may end the run at a prompt.
      openPrompt = result.catch((error: unknown) => {
        if (error instanceof WizardError) fail(error);
      });
      return result.finally(() => {
        trace.hasWaitedForPrompt ||= performance.now() - began > SLOW_PROMPT_MS;
        clearTimeout(timer);
        if (!isDone) startTimer();
      });
    };
    const login = new Login(session, target, identities, pauseTimeout);
    const onAbort = () => fail(createAbortError(target));
    const finish = () => {
      isDone = true;
      login.end();
      clearTimeout(timer);
      signal?.removeEventListener('abort', onAbort);
    };
    const fail = (error: WizardError) => {
      if (isDone) return;
      finish();
      client.destroy();
      socket.destroy();
      // The error waits until the accepted host key is saved. Unless the run was aborted, it also waits for an open
      // prompt, whose answer the next attempt reuses.
      const unfinishedWork = signal?.aborted ? [hostKey.whenRecorded()] : [hostKey.whenRecorded(), openPrompt];
      void Promise.allSettled(unfinishedWork).then(() => reject(error));
    };
    const hostKey = createHostKeyCheck(target, session.hostKeys, pauseTimeout, fail);
    signal?.addEventListener('abort', onAbort, { once: true });
    // An abort during the earlier steps fires no event now.
    if (signal?.aborted) return onAbort();

    client.on('error', (error: Error & { level?: string }) => {
      if (error.level === 'agent') return; // the next key follows
      if (error.level === 'client-authentication' || /too many authentication/i.test(error.message))
        fail(login.createError(notes, error.message));
      else failWith(THROTTLED_GREETING.test(trace.greeting) ? new Error(trace.greeting) : error);
    });
    client.on('close', () => failWith(new Error(t`connection closed`)));
    client.on('handshake', () => {
      stage = 'login';
      hostKey.recordIfNew();
    });
    client.on('ready', () => {
      login.rememberPassword();
      const succeed = () => {
        if (isDone) return;
        finish();
        resolve(client);
      };
      hostKey.whenRecorded().then(succeed).catch(fail);
    });
    startTimer();
    socket.once('data', (chunk: Buffer) => {
      trace.greeting = cleanLine(chunk.toString('latin1', 0, 200).split(/\r?\n/, 1)[0] ?? '');
    });
    batchWrites(socket);
    client.connect({
      sock: socket,
      username: target.user,
      algorithms,
      keepaliveInterval: session.keepaliveMs,
      keepaliveCountMax: 3,
      // Our own timer pauses during prompts.
      readyTimeout: 0,
      hostVerifier: (key: Buffer, onVerified: (isValid: boolean) => void) => {
        if (stage === 'greeting') stage = 'handshake';
        hostKey.verify(key, onVerified);
      },
      authHandler: (methodsLeft, _partial, next) => {
        // ssh2 accepts false for "no methods left", although its types do not.
        login.next(methodsLeft).then((method) => next(method as Exclude<typeof method, false>), failWith);
      },
    });
  });
}

const createAbortError = ({ host }: SshTarget): WizardError => createInterruptedError({ host, step: 'connecting' });

async function dialTarget(target: SshTarget, { readyMs, signal }: Session, route: Route): Promise<Duplex> {
  try {
    return await route.dial(target.hostname, target.port, { timeoutMs: readyMs, signal });
  } catch (thrown) {
    if (thrown instanceof WizardError) throw thrown;
    if (signal?.aborted) throw createAbortError(target);
    throw createConnectError(target, 'dialling', thrown as Error, route.bastion);
  }
}

/** Tracks the host key of one connection. */
function createHostKeyCheck(
  target: SshTarget,
  hostKeys: HostKeys,
  pauseTimeout: PauseTimeout,
  fail: (error: WizardError) => void,
) {
  let acceptedKey: Buffer | undefined;
  let unrecordedKey: Buffer | undefined;
  let recording = Promise.resolve();
  return {
    verify(key: Buffer, onVerified: (isValid: boolean) => void): void {
      if (acceptedKey) {
        onVerified(acceptedKey.equals(key)); // a later key exchange
        return;
      }
      pauseTimeout(() => hostKeys.verify(target, key)).then(
        (verdict) => {
          acceptedKey = Buffer.from(key);
          if (verdict === 'new') unrecordedKey = acceptedKey;
          onVerified(true);
        },
        (error: WizardError) => {
          fail(error);
          onVerified(false);
        },
      );
    },
    /** Call it after the handshake, in which the host proves that it owns the key. The login may still fail. */
    recordIfNew(): void {
      if (unrecordedKey === undefined) return;
      recording = hostKeys.record(target, unrecordedKey);
      recording.catch(fail);
      unrecordedKey = undefined;
    },
    whenRecorded: () => recording,
  };
}

/** Coalesces the writes of one event loop turn: ssh2 writes each packet separately, and many are only a few bytes. */
function batchWrites(socket: Duplex): void {
  const write: (chunk: Uint8Array) => boolean = socket.write.bind(socket);
  socket.write = (chunk: Uint8Array) => {
    if (socket.writableCorked === 0) {
      socket.cork();
      setImmediate(() => socket.uncork());
    }
    return write(chunk);
  };
}
