/**
 * The engine operation for one phase of a CA rotation. In `trust`, members trust both CAs. In `certificates`, they get
 * certificates from the new CA. In `removal`, they stop trusting the old one.
 */

import { isDeepStrictEqual } from 'node:util';
import { WizardError } from '../../../base/errors.ts';
import { formatList, formatStamp } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import type { ConvergeOptions, Operation } from '../../../engine/options.ts';
import type { Anchor, IssuedLeaf } from '../../../pki/types.ts';
import { ROTATION_PHASES, type Rotation } from '../../../plan/controller-state.ts';
import { describeDone } from '../../../plan/rotation-phases.ts';
import type { Plan } from '../../../plan/types.ts';
import { ownFields } from '../../../profile/owned-fields.ts';
import { readClientCredentials } from '../../../state/cluster.ts';

/** The phase that a run applies. */
export interface RotationStep {
  rotation: Rotation;
  /** This run starts the phase; absent if it resumes an interrupted one. */
  begins?: true;
  /** The stored rotation that this phase replaces. A first phase has one only if it abandons an unfinished rotation. */
  previousRotation?: Rotation;
  /** Keys of new CAs as they are stored, possibly encrypted; only with the first phase. */
  keys?: Partial<Record<Anchor, string>>;
  /** The passphrase of `keys`. */
  passphrase?: string | undefined;
  /** A client certificate from the new CA, used to test which members already trust it. */
  client?: IssuedLeaf;
}

/**
 * @param command resumes this phase
 * @param clients how the phase treats the cluster's clients; `distrustsClients` is set after a theft
 */
export const createPhase = (
  step: RotationStep,
  command: string,
  clients: Pick<Operation, 'distrustsClients' | 'waitsForClients' | 'afterSigning' | 'plan'> = {},
): Operation => {
  const headline = ({ skipped }: Plan) =>
    skipped
      ? t`The CA has been replaced on all members except ${formatList(skipped.hosts)}.`
      : describeDone(step.rotation.phase);
  const operation: Operation = {
    ...clients,
    command,
    owns: ownFields('ca', 'certificates.keyAlgorithm', 'certificates.validityDays'),
    // A gradual rotation needs every member, because one that misses a phase would be locked out.
    allowed: step.rotation.atOnce ? { skipsAbsent: true } : {},
    // The rotation records its own progress, so it needs no entry among the unfinished runs.
    skipsJournal: true,
    isGradual: true,
    headline,
    unchangedHeadline: headline,
    async open(state) {
      // The run is planned as if the phase had begun. `beginPhase` saves it once the plan is accepted.
      if (step.begins) state.cas.next = step.rotation;
      return operation;
    },
    // After a theft, hosts that were not reached are recorded before any key changes, as "withheld". No later run gives
    // them new keys without asking.
    async begin({ state, profile }, reached) {
      const missing = profile.hosts.map(({ name }) => name).filter((name) => !reached.has(name));
      if (clients.distrustsClients) await state.saveWithheld((hosts) => [...hosts, ...missing]);
    },
    steps: { 'rotate-ca': (context) => beginPhase(context, step) },
  };
  return operation;
};

/**
 * Repeats the current phase until it is verified, then moves to the next one.
 * @param isGivenUp the old CA is lost or stolen, so the rotation skips ahead to removing it
 */
export function getNextStep(rotation: Rotation, now: number, isGivenUp = false): RotationStep {
  const hasNewCertificates = rotation.phase === 'removal' || (rotation.phase === 'certificates' && rotation.verified);
  if (isGivenUp && !hasNewCertificates)
    return {
      rotation: { ...rotation, verified: undefined, phase: 'removal', since: now, atOnce: true },
      begins: true,
      previousRotation: rotation,
    };
  const next = rotation.verified && ROTATION_PHASES[ROTATION_PHASES.indexOf(rotation.phase) + 1];
  if (!next) return { rotation };
  const { verified: _, ...rest } = rotation;
  return { rotation: { ...rest, phase: next, since: now }, begins: true, previousRotation: rotation };
}

/**
 * Records on this computer that a phase begins. It also archives the open CSRs after a theft, because it is the one
 * function that every `--stolen` run calls.
 * @throws WizardError `state` if another run has begun or ended a phase since this one was planned
 */
export async function beginPhase(
  { state, profile, profileName }: Pick<ConvergeOptions, 'state' | 'profile' | 'profileName'>,
  { rotation, previousRotation, keys, passphrase, client }: RotationStep,
): Promise<void> {
  if (!isDeepStrictEqual(await state.cas.stored(), previousRotation))
    throw new WizardError('state', t`Another run has since continued the CA rotation for ${profile.name}.`, {
      next: [t`Check its progress:`, `etcd-wizard certs list ${quote(profileName)}`],
    });
  // The "probe" is a second client certificate, for members that refuse the main one. An earlier rotation, unrecorded
  // or abandoned, may have left one. Only a first phase that creates CAs has keys.
  if (previousRotation === undefined || keys) {
    await state.clients.deleteProbe();
    await state.cas.encryptOldKeys(rotation, passphrase);
  }
  // This phase replaces the client certificate, so the old one is kept for members that do not trust the new CA yet.
  const replacesClient =
    rotation.phase === 'certificates' || (rotation.atOnce && previousRotation?.phase !== 'certificates');
  const oldClient = replacesClient ? await readClientCredentials(profile, state) : undefined;
  if (client && !rotation.atOnce) await state.clients.saveProbe(client);
  if (oldClient) await state.clients.saveProbe({ certificatePem: oldClient.certPem, keyPem: oldClient.keyPem });
  // Other CAs than before mean that this rotation replaces an unfinished one.
  if (previousRotation && !isDeepStrictEqual(previousRotation.cas, rotation.cas))
    await state.cas.abandon(previousRotation);
  if (rotation.stolen) {
    // The thief may have the keys of open CSRs, so no later run may use them.
    const ids = Object.keys(await state.requests.read());
    await state.requests.archive(ids, { stamp: formatStamp(rotation.since), profileArg: quote(profileName) });
  }
  await state.cas.saveRotation(rotation, keys);
}
