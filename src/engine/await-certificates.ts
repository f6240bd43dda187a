/** Waits for certificates of an external CA: in a terminal the run watches their folder, else it ends and the next one continues. */

import { asWizardError, WizardError } from '../base/errors.ts';
import { formatSome, formatStamp } from '../base/format.ts';
import { t } from '../base/language.ts';
import { pause } from '../base/parallel.ts';
import { quote } from '../base/quote.ts';
import { isRenewal } from '../plan/allowed.ts';
import { formatMissing } from '../plan/plan-requests.ts';
import type { Waiting } from '../plan/types.ts';
import { getCommandAfterSigning } from './journal.ts';
import type { ConvergeOptions } from './options.ts';
import { readSignedCertificates } from './signed-certificates.ts';

const POLL_INTERVAL_MS = 1000;

type WaitOptions = Pick<
  ConvergeOptions,
  'profileName' | 'state' | 'emit' | 'signal' | 'now' | 'waitsForCertificates' | 'operation' | 'takeOver'
>;

/**
 * Resolves when all requested certificates are here.
 * @throws WizardError `waiting` without a terminal, `interrupted` on Ctrl-C: both name what is missing and how to continue
 */
export async function waitForCertificates(options: WaitOptions, requested: Waiting): Promise<void> {
  const { state, emit, signal } = options;
  const readFolder = async () => {
    // The folder's signature (a value that changes with its files, nothing cryptographic) is taken before the files are
    // read, so that a file that arrives meanwhile counts as a change.
    const signature = await state.requests.signature();
    const { requests, refused } = await readSignedCertificates(state, options.now());
    return {
      signature,
      refused,
      missing: requested.missing.filter((id) => requests[id]?.certificatePem === undefined),
    };
  };
  let { signature, missing, refused } = await readFolder();
  if (missing.length === 0) return;
  await recordResume(options, missing);
  // Watching the folder needs a terminal, and an operation whose notes the user sees.
  if (options.waitsForCertificates !== true || options.operation.isSilent)
    throw createMissingError('waiting', options, { ...requested, missing });
  const { folder } = state.requests;
  const note = (text: string) => emit({ type: 'note', text });
  note(t`Waiting for the external CA: the CSRs are in ${folder}, with instructions in README.txt.`);
  note(
    t`Save the signed certificates in that folder under any name. This run watches the folder and continues automatically. You can safely press Ctrl-C and run the command again later.`,
  );
  const reported = new Set<string>();
  while (missing.length > 0) {
    for (const { file, text } of refused) {
      const sentence = `${file}: ${text}`;
      if (!reported.has(sentence)) note(sentence);
      reported.add(sentence);
    }
    const readyCount = requested.total - missing.length;
    emit({
      type: 'waiting',
      host: 'controller',
      reason: t`${readyCount} of ${requested.total} certificates ${readyCount === 1 ? t`is` : t`are`} ready; waiting for ${formatSome(missing)}`,
    });
    try {
      while ((await state.requests.signature()) === signature) await pause(POLL_INTERVAL_MS, signal);
    } catch (thrown) {
      const error = asWizardError(thrown);
      throw error.code === 'interrupted'
        ? createMissingError('interrupted', options, { ...requested, missing })
        : error;
    }
    ({ signature, missing, refused } = await readFolder());
  }
}

/**
 * Stores with each missing certificate's CSR the command that continues once it is signed. A later operation overwrites
 * an earlier one's command. A renewal does not, because it may run unattended.
 */
async function recordResume(options: WaitOptions, missing: readonly string[]): Promise<void> {
  const { state, operation, profileName } = options;
  const command = getCommandAfterSigning(options);
  if (command === undefined) return;
  const records = await state.requests.read();
  const ids = isRenewal(operation) ? missing.filter((id) => records[id]?.resume === undefined) : missing;
  await state.requests.saveResume(ids, command, { stamp: formatStamp(options.now()), profileArg: quote(profileName) });
}

function createMissingError(code: 'waiting' | 'interrupted', options: WaitOptions, waiting: Waiting): WizardError {
  const { profileName, state } = options;
  const { folder } = state.requests;
  return new WizardError(code, `${formatMissing(waiting)}.`, {
    why: t`Waiting for the external CA to sign: ${waiting.missing.join(', ')}.\nTheir keys are already where they will be used; nothing else has changed.`,
    next: [
      t`Get the CSRs signed as described in:`,
      `${folder}/README.txt`,
      t`Save the signed certificates in that folder under any name, or import them with:`,
      `etcd-wizard certs import ${quote(profileName)} FILE...`,
      t`Then:`,
      getCommandAfterSigning(options) ?? `etcd-wizard replay ${quote(profileName)}`,
    ],
  });
}
