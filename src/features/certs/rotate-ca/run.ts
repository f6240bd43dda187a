/**
 * Runs a CA rotation: prepares each phase (first-phase.ts, phases.ts), applies it, and lists what the user has to do next. A run
 * applies one phase, unless the user continues with the next.
 */

import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { getErrorCode } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { quote, quoteAll } from '../../../base/quote.ts';
import { createSkippedPassphraseError } from '../../../base/secrets/skipped-passphrase.ts';
import type { Operation } from '../../../engine/options.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import type { RunEnd } from '../../../frontends/run-types.ts';
import { isEncryptedKey } from '../../../pki/private-key.ts';
import type { RunContext } from '../../../plan/interaction.ts';
import { listStepsAfter } from '../../../plan/rotation-phases.ts';
import { dependsOnOutsideCa, hasOwnAuthority, hasParentCa } from '../../../profile/authority.ts';
import { readProfile } from '../../../profile/read.ts';
import { writeProfile } from '../../../profile/rewrite.ts';
import type { ProfileFile } from '../../../profile/schema.ts';
import { type LoadedProfile, openProfile } from '../../../profile/store.ts';
import { askNewPassphrase } from '../../../runner/ask-new-passphrase.ts';
import { type CaAccess, withCaSource } from '../../../runner/ca-source.ts';
import type { AccessOptions } from '../../../runner/connect-options.ts';
import type { ConvergeRequest } from '../../../runner/converge.ts';
import { createOwnFileError } from '../../../runner/profile-edit.ts';
import type { Converge, OperationRequest } from '../../../runner/run.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { readIfExists } from '../../../state/files.ts';
import { findInstalledTimer, listFileFlags } from '../auto-renewal/installed.ts';
import { listRemainingAccess, THIEF_HAS_ACCESS, warnOfWaiting, withSelfSigned } from '../theft/access.ts';
import { formatCommands, type RotateFlags } from './command-line.ts';
import { createFirstStep } from './first-phase.ts';
import { createPhase, getNextStep, type RotationStep } from './phases.ts';

export interface NewCa extends RotateFlags {
  /** The new `ca` section, which the first phase writes to the profile. */
  ca?: ProfileFile['ca'];
  /** Finishes the rotation that an earlier `--stolen` run began, instead of starting over. */
  continuesTheft?: boolean;
  /** Starts over even if a rotation is in progress, because its new CA is gone. */
  abandonsRotation?: boolean;
  /** After a theft: the thief has neither a login nor a member any more. */
  isThiefOut?: boolean;
  /** Lines to print below the result. */
  advice?: readonly string[];
}

interface RotateOptions extends NewCa, AccessOptions {
  /** After a phase, shows the plan of the next one. */
  showsNextPhase?: boolean;
}

export const buildRequest = async (
  io: CommandIo,
  profile: LoadedProfile,
  reference: string,
  options: RotateOptions,
): Promise<OperationRequest> => ({
  profile,
  profileName: reference,
  // Each phase is a run of its own.
  around: (converge, run) => rotate(io, reference, options, converge, run),
});

/**
 * Continues the current rotation, or begins one.
 * @param converge plans and applies one phase
 * @throws WizardError
 */
export async function rotate(
  io: CommandIo,
  name: string,
  options: RotateOptions,
  converge: Converge,
  run: RunContext,
): Promise<RunEnd> {
  const { showsNextPhase = true, allPhases, loss, advice = [] } = options;
  const isStolen = loss === 'stolen';
  // Later runs find the new CA in the profile, so this command lacks the flags that describe it.
  const command = formatCommands(name, options).withoutCaFlags;
  let lastResult: RunEnd | undefined;
  for (;;) {
    const request = await preparePhase(io, name, options, { ...run, access: options });
    const { outcome, summary, skipped, plan, applied } = await converge(request, run).catch((thrown: unknown) => {
      // "waiting": an external CA has yet to sign. After a theft, the error also offers a self-signed CA, which needs no wait.
      throw isStolen && getErrorCode(thrown) === 'waiting' ? withSelfSigned(thrown, command) : thrown;
    });
    // Declining a later phase keeps the result of the earlier ones.
    if (outcome === 'declined')
      return lastResult ?? { outcome, summary: isStolen ? [...summary, THIEF_HAS_ACCESS] : summary };
    const { rotation } = request.step;
    const { ca } = request.profile.profile;
    const remainingAccess = isStolen
      ? listRemainingAccess({ ca, wasExternal: wasExternalCa(request.step), skipped, command })
      : [];
    // Where the clients' files have been exported or installed.
    const places = await openState(io, request.profile).readClientPlaces();
    const clients = { profile: applied ?? request.profile.profile, profileArg: quote(name), places };
    const steps = listStepsAfter(clients, rotation);
    // The same passphrase has opened the parent CA's key and encrypts the new key. The old intermediate may have had another one.
    const sharesPassphrase = io.secrets.caPassphrase && hasParentCa({ ca }) && hasEncryptedKey(request.step);
    if (sharesPassphrase)
      steps.push(
        '',
        t`The new intermediate CA’s key gets the passphrase that you passed. Use that one for renewals from now on.`,
      );
    if (rotation.phase === 'removal') steps.push(...(await listTimerSteps(io, name, openState(io, request.profile))));
    const undone = isStolen && !options.isThiefOut && !rotation.isThiefOut ? ['thief-has-access'] : undefined;
    lastResult = { outcome, skipped, undone, summary: [...summary, ...steps, ...remainingAccess, ...advice] };
    // The next phase would lock these clients out, so the user deals with them first, unless --all-phases is given.
    const hasUnreadyClients = plan.findings.some(({ id }) => id === 'client-restart' || id === 'client-outdated');
    const isLastPhase = rotation.phase === 'removal';
    if (!showsNextPhase || (hasUnreadyClients && !allPhases) || isLastPhase) return lastResult;
    run.emit({ type: 'note', text: lastResult.summary.join('\n') });
  }
}

/** Whether the old CA also exists outside this cluster: this computer did not have its key, or it had a parent. */
function wasExternalCa({ rotation }: RotationStep): boolean {
  const oldCa = rotation.cas.client?.from;
  if (!oldCa?.certificatePem) return false;
  return oldCa.keyFile === undefined || oldCa.chainPem !== undefined;
}

/** A renewal timer that was set up for an unencrypted key cannot open the new one. */
async function listTimerSteps(io: CommandIo, name: string, state: ClusterState): Promise<string[]> {
  const keyPath = await state.cas.keyPath('client');
  const keys = { client: (keyPath && (await readIfExists(keyPath))) || '' };
  if (!hasEncryptedKey({ keys })) return [];
  const { flags } = (await findInstalledTimer(io, basename(state.folder))) ?? {};
  if (flags === undefined || flags.includes('--ca-passphrase-file')) return [];
  const fileFlags = listFileFlags(flags).flatMap(({ flag, path }) => [flag, path]);
  return [
    '',
    t`The renewal timer needs the new key’s passphrase, in a file that only you can read:`,
    `  ${quoteAll(['etcd-wizard', 'certs', 'renew', name, '--timer', ...fileFlags])} --ca-passphrase-file FILE`,
  ];
}

function hasEncryptedKey({ keys = {} }: Pick<RotationStep, 'keys'>): boolean {
  return Object.values(keys).some(isEncryptedKey);
}

const openState = (io: CommandIo, { profile }: LoadedProfile) => new ClusterState(io.paths.state, profile.name);

/**
 * Builds the request for the next phase of the current rotation, or for the first phase of a new one. A new CA exists only in
 * memory until the plan is applied.
 */
export async function preparePhase(
  io: CommandIo,
  name: string,
  options: RotateOptions,
  caAccess: CaAccess,
): Promise<ConvergeRequest & { step: RotationStep }> {
  const { ca, loss, isLost, allPhases, continuesTheft } = options;
  const loaded = await openProfile(io, name);
  const state = openState(io, loaded);
  const currentRotation = await state.cas.rotation();
  const commands = formatCommands(name, options);
  const isStolen = loss === 'stolen';
  const createOperation = (step: RotationStep): Operation =>
    createPhase(step, commands.given, {
      afterSigning: commands.withoutCaFlags,
      ...(isStolen && { plan: { check: warnOfWaiting(commands.withoutCaFlags) } }),
      distrustsClients: isStolen,
      waitsForClients: !isStolen && !allPhases && !step.rotation.atOnce,
    });
  // A new theft starts over, because the thief may also have the new CA of the rotation in progress.
  if (currentRotation && !options.abandonsRotation && (!isStolen || continuesTheft)) {
    const isOldCaGivenUp = loss !== undefined;
    const step = getNextStep(currentRotation, Date.now(), isOldCaGivenUp);
    return { profile: loaded, profileName: name, step, operation: createOperation(step) };
  }
  const { profile } = ca
    ? readProfile(writeProfile({ ...loaded.file, ca }), t`${loaded.profile.name} with this CA`)
    : loaded;
  if (ca && !loaded.stored)
    throw createOwnFileError(loaded, [
      t`Add this to the file, then run the command again without --to:`,
      `ca: ${JSON.stringify(ca)}`,
    ]);
  const records = await state.read();
  const stolenCas = await state.cas.stolen();
  const passphrase = hasOwnAuthority(profile) ? await readNewPassphrase(io, state, profile.name, caAccess) : undefined;
  const firstStep = await withCaSource(io, { profile, state: hideOldCa(state), reference: name }, caAccess, (source) =>
    createFirstStep({
      profile,
      // The old CA's section is unknown if an interrupted run has already saved the new one.
      former: ca && !isDeepStrictEqual(ca, loaded.file.ca) ? loaded.profile.ca : undefined,
      state: records,
      stolen: stolenCas,
      source,
      passphrase,
      loss,
      isLost,
      commands,
      now: Date.now(),
    }),
  ).catch((thrown: unknown) => {
    const isCausedByCa = dependsOnOutsideCa(profile) && !['state', 'interrupted'].includes(getErrorCode(thrown));
    throw isStolen && isCausedByCa ? withSelfSigned(thrown, commands.withoutCaFlags) : thrown;
  });
  const step: RotationStep = currentRotation ? { ...firstStep, previousRotation: currentRotation } : firstStep;
  if (options.isThiefOut) step.rotation = { ...step.rotation, isThiefOut: true };
  return {
    profile: { ...loaded, profile },
    profileName: name,
    step,
    operation: createOperation(step),
    // The new `ca` section is saved to the profile once the plan is accepted.
    ...(ca && { edit: { apply: (file: ProfileFile) => ({ ...file, ca }), when: 'planned' } }),
  };
}

/** Hides the old CA from the new CA's source, which would report it as changed. */
function hideOldCa(state: ClusterState): ClusterState {
  return Object.assign(Object.create(state) as ClusterState, {
    read: async () => ({ ...(await state.read()), ca: {} }),
  });
}

/** The new key gets a passphrase if the old one has one. */
async function readNewPassphrase(
  io: CommandIo,
  state: ClusterState,
  cluster: string,
  { interaction }: CaAccess,
): Promise<string | undefined> {
  const key = await state.cas.key('client');
  if (key === undefined || !isEncryptedKey(key)) return undefined;
  // The old key's passphrase may be reused, however short it is.
  if (io.secrets.caPassphrase) return io.secrets.caPassphrase;
  const passphrase = await askNewPassphrase(interaction, cluster, t`Choose a passphrase for the new CA key`);
  if (passphrase !== undefined) return passphrase;
  throw createSkippedPassphraseError(t`The new CA key needs a passphrase because the old key has one.`);
}
