/**
 * Restarts a member by rebooting its host. Only `startService` in `start.ts` calls this, so a reboot passes the same
 * checks before and after as every other restart. `prepare-reboot.ts` has the further ones that come before it.
 */

import { asWizardError, WizardError } from '../../base/errors.ts';
import { formatDuration } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { letHostsSettle } from '../../base/parallel.ts';
import { BOOT_ID_FILE, parseBootId } from '../../hosts/boot-id.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { StartAction } from '../../plan/rounds.ts';
import type { Reboot } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';
import { splitLines } from './script-output.ts';

/** Firewalls such as `ufw limit` block an address after six connections in 30 seconds. */
const POLL_INTERVAL_MS = 6000;
const COMMAND_TIMEOUT_MS = 15_000;

/**
 * A host refuses logins for a while as it shuts down and boots (pam_nologin), so a refusal is tried again without a
 * prompt. Only a few times, because fail2ban bans an address after five.
 */
const MAX_SILENT_REFUSALS = 3;
const REFUSAL_INTERVAL_MS = 20_000;

/**
 * Resolves once the host has booted, and this run holds its lock again. Its member may still be starting.
 * @throws WizardError `remote` if the host does not reboot, `connect` if it does not return
 */
export async function rebootHost(
  context: ApplyContext,
  { host, commands }: StartAction,
  reboot: Reboot,
): Promise<void> {
  const lock = context.locks?.find((each) => each.host === host);
  // Guard: the sandbox runs on this computer without locks, and must never reboot it.
  if (lock === undefined) throw new WizardError('bug', t`${host} is not locked, so it is not rebooted.`);
  await sendReboot(context, host, commands.join(' && '));
  await lock.keepAcrossBoot((transport) => waitForBoot(context, transport, reboot));
  // The host may be the jump host of the others.
  for (const other of context.transports.values()) if (other.isClosed) await other.reopen?.({ mayPrompt: true });
}

const isConnectionLost = ({ code }: WizardError): boolean => code === 'connect' || code === 'timeout';

/** The shutdown may end the command or its connection first, so only an exit status of its own is a refusal. */
async function sendReboot(context: ApplyContext, host: string, command: string): Promise<void> {
  const options = { privileged: true, timeoutMs: COMMAND_TIMEOUT_MS, signal: context.signal, label: t`reboot` };
  const wasTouched = context.touched.has(host);
  context.touched.add(host);
  const result = await getTransport(context, host)
    .exec(command, options)
    .catch((thrown: unknown) => {
      if (!isConnectionLost(asWizardError(thrown))) throw thrown;
    });
  // From 128 on, the status stands for a signal.
  if (!result?.code || result.code >= 128) return;
  if (!wasTouched) context.touched.delete(host);
  const evidence = splitLines(result.stderr);
  throw new WizardError('remote', t`${host} refused to reboot.`, { host, step: 'reboot', why: evidence[0], evidence });
}

/** Guard: only another boot id proves a reboot. A host answers for a while after the command, and may ignore it. */
async function waitForBoot(context: ApplyContext, transport: Transport, { bootId, timeoutMs }: Reboot): Promise<void> {
  const { signal, emit } = context;
  const { host } = transport;
  const deadline = performance.now() + timeoutMs;
  let lastError: WizardError | undefined;
  let refusals = 0;
  emit({ type: 'waiting', host, reason: t`rebooting: waiting up to ${formatDuration(timeoutMs)} for the host` });
  do {
    await letHostsSettle(lastError?.code === 'authentication' ? REFUSAL_INTERVAL_MS : POLL_INTERVAL_MS, signal);
    const mayPrompt = refusals >= MAX_SILENT_REFUSALS;
    try {
      if (lastError !== undefined || transport.isClosed) await transport.reopen?.({ mayPrompt });
      lastError = undefined;
      const currentId = await readBootId(transport, signal);
      if (currentId !== undefined && currentId !== bootId) return;
    } catch (thrown) {
      lastError = asWizardError(thrown);
      if (lastError.code === 'authentication' && !mayPrompt) refusals += 1;
      else if (!isConnectionLost(lastError)) throw lastError;
    }
  } while (performance.now() < deadline);
  throw createTimeoutError(context, host, formatDuration(timeoutMs), lastError);
}

async function readBootId(transport: Transport, signal: AbortSignal): Promise<string | undefined> {
  const options = { timeoutMs: COMMAND_TIMEOUT_MS, signal, label: t`read the boot id` };
  return parseBootId((await transport.exec(`cat ${BOOT_ID_FILE}`, options)).stdout.toString());
}

/** @param lastError absent if the host still answers */
function createTimeoutError({ profileArg }: ApplyContext, host: string, limit: string, lastError?: WizardError) {
  if (lastError === undefined)
    return new WizardError('remote', t`${host} did not reboot within ${limit}.`, {
      host,
      step: 'reboot',
      why: t`It still answers, with the same boot id. A service may be delaying its shutdown.`,
    });
  return new WizardError('connect', t`${host} did not come back within ${limit}.`, {
    host,
    step: 'reboot',
    why: t`${lastError.message} No further host is rebooted.`,
    next: [
      t`Check its power, network and console. To see the state of the cluster:`,
      `etcd-wizard doctor ${profileArg}`,
    ],
  });
}
