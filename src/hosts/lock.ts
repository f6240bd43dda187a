/** A lock on a host, so that only one run at a time changes it. */

import { randomUUID } from 'node:crypto';
import { cleanLine } from '../base/clean.ts';
import { WizardError } from '../base/errors.ts';
import { formatDuration } from '../base/format.ts';
import { t } from '../base/language.ts';
import BOOT from './scripts/boot.sh';
import { scriptThenInput } from './scripts/boot.ts';
import LOCK_SCRIPT from './scripts/lock.sh';
import { KEEP_LOCK, LOCK_LOST, LOCK_PATH } from './scripts/lock.ts';
import type { AnnouncedScript, Transport } from './transport.ts';

export interface LockOptions {
  cluster: string;
  /** user@host of the controller. */
  owner: string;
  /** Unique id of this run; default: random. */
  run?: string | undefined;
  /** Whether the run with that id has ended: its lock is then replaced even if it is fresh. Default: unknown. */
  hasEnded?: ((run: string) => boolean) | undefined;
  /** A lock that was not refreshed for this long is replaced, milliseconds. */
  staleAfterMs: number;
  path?: string;
  /** Default true; false for a path that needs no root. */
  privileged?: boolean;
  signal?: AbortSignal;
}

export interface HeldLock {
  host: string;
  /** Runs commands only while the lock is held: the host itself checks that first. Its `exec` also throws what `refresh` does. */
  transport: Transport;
  /** When another run last released this lock, as in {@link HostFacts.lastRelease}; absent where that is unknown. */
  lastRelease?: string;
  /** Set if a stale lock was replaced: its holder and age. */
  note?: string;
  /** Keeps the lock fresh. @throws WizardError `locked` if another run has replaced it */
  refresh(): Promise<void>;
  /**
   * A boot erases the lock. This runs `reboot` on the transport without the lock's check, and then takes the lock again.
   * @throws WizardError `locked` if another run has taken it first
   */
  keepAcrossBoot(reboot: (unguarded: Transport) => Promise<void>): Promise<void>;
  /** Removes the lock, unless another run has replaced it. */
  release(): Promise<void>;
}

/** @throws WizardError `locked` naming the holder and the lock's age; `remote` if it cannot be written */
export async function takeLock(transport: Transport, options: LockOptions): Promise<HeldLock> {
  const { cluster, owner, staleAfterMs, path = LOCK_PATH, privileged = true, signal } = options;
  const { run = randomUUID(), hasEnded = () => false } = options;
  const { host } = transport;
  const fields = [cluster, owner, run, String(Math.ceil(staleAfterMs / 1000))].map((field) => cleanLine(field));
  const input = scriptThenInput(LOCK_SCRIPT, Buffer.from(fields.map((field) => `${field}\n`).join('')));
  const runLockScript = async (action: 'take' | 'refresh' | 'release', endedRun?: string) => {
    const label = { take: t`acquire the lock`, refresh: t`refresh the lock`, release: t`release the lock` }[action];
    // The lock is also released after an interruption.
    const result = await transport.exec(BOOT, {
      args: endedRun === undefined ? [action, path] : [action, path, endedRun],
      input,
      privileged,
      label,
      signal: action === 'release' ? undefined : signal,
    });
    // Exit status 2 means that another run holds the lock.
    if (result.code !== 0 && result.code !== 2) {
      const evidence = result.stderr.toString().split('\n').filter(Boolean).slice(-5);
      throw new WizardError('remote', t`Cannot write the lock file ${path}`, {
        host,
        step: label,
        why: evidence.at(-1),
        evidence,
      });
    }
    const output = result.stdout.toString();
    const lastRelease = /^released\t(.+)$/m.exec(output)?.[1];
    // The state is `stale` if an old lock was replaced. The age is in seconds.
    const [state, age = '0', holderCluster = '', holderName = '', holderRun = ''] = (output.split('\n')[0] ?? '').split(
      '\t',
    );
    const holder = t`${cleanLine(holderName) || t`an unknown user`} (cluster ${cleanLine(holderCluster) || t`name unknown`})`;
    return {
      refused: result.code === 2,
      state,
      lastRelease,
      age: formatDuration(Number(age) * 1000),
      holder,
      holderRun,
    };
  };

  let attempt = await runLockScript('take');
  const hasHolderEnded = attempt.refused && hasEnded(attempt.holderRun);
  if (hasHolderEnded) attempt = await runLockScript('take', attempt.holderRun);
  if (attempt.refused) throw createLockedError(host, attempt, staleAfterMs);
  let isRebooting = false;
  const refresh = async () => {
    if (isRebooting) return;
    const { refused, holder } = await runLockScript('refresh');
    if (refused)
      throw new WizardError('locked', t`${host}: another run took over the lock`, {
        host,
        why: t`This run did not refresh the lock in time, possibly because this computer was asleep. It is now held by ${holder}.`,
        next: [t`Wait for that run to finish.`],
      });
  };
  return {
    host,
    // `fields[2]` is the run's id, as it is written in the lock.
    transport: guardTransport(transport, [path, fields[2] ?? ''], refresh),
    refresh,
    // A run that has died released nothing.
    ...(attempt.state !== 'stale' && { lastRelease: attempt.lastRelease }),
    ...(attempt.state === 'stale' && {
      note: t`${host}: took over the lock from ${attempt.holder}: ${hasHolderEnded ? t`that run exited without releasing it` : t`it had not been refreshed for ${attempt.age}`}.`,
    }),
    async keepAcrossBoot(reboot) {
      isRebooting = true;
      await reboot(transport);
      const retaken = await runLockScript('take', fields[2]);
      if (retaken.refused) throw createLockedError(host, retaken, staleAfterMs);
      isRebooting = false;
    },
    async release() {
      await runLockScript('release');
    },
  };
}

const createLockedError = (host: string, { holder, age }: { holder: string; age: string }, staleAfterMs: number) =>
  new WizardError('locked', t`${host} is locked by another run`, {
    host,
    step: t`acquire the lock`,
    why: t`The lock is held by ${holder} and was last refreshed ${age} ago.`,
    next: [
      t`Wait for that run to finish. If it is no longer running, the lock goes stale after ${formatDuration(staleAfterMs)}.`,
    ],
  });

/** A refresh matches neither: in a shared sudo call, it would wait behind a long script until the lock is stale. */
const TAKE: AnnouncedScript = { script: BOOT, loadedScript: LOCK_SCRIPT, firstArg: 'take' };
const RELEASE: AnnouncedScript = { ...TAKE, firstArg: 'release' };

const guardScript = (each: AnnouncedScript): AnnouncedScript => ({ ...each, script: KEEP_LOCK + each.script });

/** Lets {@link HeldLock.release} share a sudo call with the scripts before it. */
export const announceRelease = (transport: Transport): void => transport.announce?.([RELEASE]);

/** Lets {@link takeLock} share a sudo call with scripts that will run on {@link HeldLock.transport}, and the release. */
export const announceLock = (transport: Transport, scripts: readonly AnnouncedScript[]): void =>
  transport.announce?.([TAKE, ...scripts.map(guardScript), RELEASE]);

/**
 * Wraps a transport so that the host checks the lock before each script. A controller that was suspended would not know
 * that another run has taken the lock meanwhile.
 */
const guardTransport = (transport: Transport, lock: readonly string[], refresh: () => Promise<void>): Transport => ({
  host: transport.host,
  kind: transport.kind,
  label: transport.label,
  get privilege() {
    return transport.privilege;
  },
  set privilege(privilege) {
    transport.privilege = privilege;
  },
  get init() {
    return transport.init;
  },
  get isClosed() {
    return transport.isClosed;
  },
  reopen: transport.reopen?.bind(transport),
  async exec(script, options = {}) {
    const args = [...lock, ...(options.args ?? [])];
    const result = await transport.exec(KEEP_LOCK + script, { ...options, args });
    // `refresh` throws the error that names the new holder.
    if (result.code === LOCK_LOST) await refresh();
    return result;
  },
  announce: (scripts, isUrgent) => transport.announce?.(scripts.map(guardScript), isUrgent),
  dial: (...wanted) => transport.dial(...wanted),
  close: () => transport.close(),
});
