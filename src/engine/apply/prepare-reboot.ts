/** Makes a host ready for its reboot: no program blocks the shutdown, and the cluster can do without its member. */

import { uniq } from 'es-toolkit/array/uniq';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { formatDuration, formatSome } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { letHostsSettle } from '../../base/parallel.ts';
import { transferLeadership } from '../../health/change.ts';
import { sampleCluster } from '../../health/wait.ts';
import type { Reboot } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';
import { splitLines } from './script-output.ts';
import LOCKS_SCRIPT from './shutdown-locks.sh';
import { assertQuorumWithout, getHealthTarget } from './start.ts';

const POLL_INTERVAL_MS = 3000;
/** Longer than the 25 seconds that busctl waits for an answer. */
const READ_TIMEOUT_MS = 40_000;

/**
 * Guard: a host is not rebooted while a program, such as APT, blocks its shutdown. Up to systemd 256, root's
 * `systemctl reboot` ignores such locks, and would leave packages half installed.
 * @throws WizardError `locked` if a lock outlasts the timeout; `quorum` if another member has failed meanwhile
 */
export async function prepareReboot(context: ApplyContext, host: string, { timeoutMs }: Reboot): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  const limit = formatDuration(timeoutMs);
  for (;;) {
    let holders = await readLockHolders(context, host);
    if (holders.length === 0) {
      await assertQuorumWithout(context, host);
      await handOverLeadership(context, host);
      // An unattended upgrade releases its lock between packages, so the locks are the last thing to be read.
      holders = await readLockHolders(context, host);
      if (holders.length === 0) return;
    }
    const names = formatSome(holders);
    if (performance.now() > deadline)
      throw new WizardError('locked', t`${host} was not rebooted: a program blocks its shutdown.`, {
        host,
        step: 'reboot',
        why: t`After ${limit}, the lock is still held by ${names}.`,
        next: [t`Wait until it has finished. --timeout sets a longer limit.`],
      });
    context.emit({ type: 'waiting', host, reason: t`shutdown blocked by ${names}: waiting up to ${limit}` });
    await letHostsSettle(POLL_INTERVAL_MS, context.signal);
  }
}

/** Captures what a lock inhibits, its holder's name, its mode and the process id. Any user can choose the strings. */
const LOCK = / "([\w:-]*)" "((?:[^"\\]|\\.)*)" "(?:[^"\\]|\\.)*" "([\w-]*)" \d+ (\d+)/gy;
const MAX_NAME_LENGTH = 40;

/** Leaves out "delay" locks: the kubelet and unattended-upgrades always hold one, and the shutdown waits for them itself. */
async function readLockHolders(context: ApplyContext, host: string): Promise<string[]> {
  const options = { timeoutMs: READ_TIMEOUT_MS, signal: context.signal, label: t`read the shutdown locks` };
  const { stdout, stderr } = await getTransport(context, host).exec(LOCKS_SCRIPT, options);
  const [, count, rows = ''] = /^a\(ssssuu\) (\d+)(.*)/m.exec(stdout.toString()) ?? [];
  const locks = [...rows.matchAll(LOCK)];
  if (locks.length !== Number(count))
    throw new WizardError('remote', t`${host} was not rebooted: its shutdown locks cannot be read.`, {
      host,
      step: 'reboot',
      why: splitLines(stderr)[0],
      next: [t`Repair systemd-logind there, or reboot this host yourself once no update is running.`],
    });
  const blocking = locks.filter(
    ([, what, , mode]) => what?.split(':').includes('shutdown') && mode?.startsWith('block'),
  );
  return uniq(
    blocking.map(([, , who = '', , pid]) => `${cleanLine(decode(who).slice(0, MAX_NAME_LENGTH))} (PID ${pid})`),
  );
}

/** busctl writes quotes with a backslash, and the bytes of other than ASCII characters in octal. */
function decode(escaped: string): string {
  const toByte = (_: string, octal?: string, quoted = '') =>
    octal ? String.fromCharCode(Number.parseInt(octal, 8)) : quoted;
  return Buffer.from(escaped.replace(/\\(?:([0-7]{3})|(["'\\]))/g, toByte), 'latin1').toString();
}

/** Prefers a member that this run has restarted already, so that the leadership moves only once. */
async function handOverLeadership(context: ApplyContext, host: string): Promise<void> {
  const target = await getHealthTarget(context);
  const { members } = await sampleCluster(target);
  const from = members.find(({ name, role }) => name === host && role === 'leader')?.sample.memberId;
  const followers = members.filter(({ role, sample }) => role === 'follower' && sample.quorumRead);
  const successor = followers.find(({ name }) => context.started?.has(name)) ?? followers[0];
  if (from === undefined || successor?.sample.memberId === undefined) return;
  context.emit({ type: 'waiting', host, reason: t`handing over its leadership to ${successor.name}` });
  await transferLeadership(target, { from, to: successor.sample.memberId }, context.signal);
}
