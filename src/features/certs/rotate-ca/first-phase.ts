/**
 * Prepares the first phase of a CA rotation: creates the new CA, or checks an external one, and builds the rotation's record.
 * Nothing is written before the plan is accepted.
 */

import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { formatRetry } from '../../../base/suggested-command.ts';
import type { CaSource } from '../../../ca/types.ts';
import { getCaName } from '../../../engine/apply/authority.ts';
import type { CaMaterials } from '../../../pki/ca.ts';
import { openCa } from '../../../pki/ca.ts';
import { inspectCertificate, inspectCertificates } from '../../../pki/certificate.ts';
import { getValidity } from '../../../pki/expiry.ts';
import { issueLeaf } from '../../../pki/leaf.ts';
import { encryptKey } from '../../../pki/private-key.ts';
import type { Anchor, IssuedLeaf, LeafSpec } from '../../../pki/types.ts';
import type { CaPart, ControllerState, Rotation } from '../../../plan/controller-state.ts';
import { getCaDays, listLeafSpecs } from '../../../plan/leaves.ts';
import { joinPem } from '../../../plan/rotation.ts';
import { hasOwnAuthority } from '../../../profile/authority.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getKeyFile, getNextKeyFile } from '../../../state/cas.ts';
import { assertUnrelated } from '../theft/unrelated-ca.ts';
import type { RotateCommands } from './command-line.ts';
import type { RotationStep } from './phases.ts';

export interface FirstPhaseOptions {
  /** The profile with the new `ca` section. */
  profile: Profile;
  /** The `ca` section before it was changed; undefined if that is unknown. */
  former: Profile['ca'] | undefined;
  state: ControllerState;
  /** PEM of the CAs that were replaced after earlier thefts. */
  stolen?: readonly string[];
  /** The source of the new CA, opened without the old CA's state. */
  source: CaSource;
  /** Encrypts the keys of new CAs. */
  passphrase?: string | undefined;
  /** `stolen`: a thief has the old CA's key. `lost`: this computer has neither the old CA nor a client certificate from it. */
  loss?: 'stolen' | 'lost' | undefined;
  /** `--lost` was given. `loss` does not show that if `--stolen` was given too, because it is then 'stolen'. */
  isLost?: boolean | undefined;
  commands: RotateCommands;
  now: number;
}

interface NewCa {
  /** By anchor, which is what a CA is trusted for: clients or peers. */
  cas: Partial<Record<Anchor, CaPart>>;
  keys?: RotationStep['keys'];
  passphrase?: RotationStep['passphrase'];
  /** A client certificate from the new CA; absent if the CA cannot sign right away. */
  client?: IssuedLeaf;
}

/** @throws WizardError `preflight` for a CA that cannot sign, `bad-input` if it is the current CA, `state` if the current CA is unknown */
export async function createFirstStep(options: FirstPhaseOptions): Promise<RotationStep> {
  const { profile, state, loss, now } = options;
  assertKnown(options);
  // "Own" CAs are created by etcd-wizard and kept on this computer.
  const { cas: newCas, ...keysAndClient } = await (hasOwnAuthority(profile)
    ? createOwnCas(options)
    : inspectExternalCa(options));
  const cas: Rotation['cas'] = {};
  for (const anchor of ['client', 'peer'] as const) {
    const to = newCas[anchor];
    if (to) cas[anchor] = { from: getOldCa(state.ca, anchor, profile), to };
  }
  const signer = findOldSigner(options);
  // The phases overlap both CAs to avoid downtime. That protects nothing once a CA has expired, because the members already
  // refuse each other.
  const hasExpiredCa = [state.ca.client, state.ca.peer].some(
    (ca) => ca && getValidity(inspectCertificate(ca.certificatePem), now) === 'expired',
  );
  const atOnce = loss !== undefined || hasExpiredCa;
  const rotation: Rotation = {
    // The last phase leaves only the new CA.
    phase: atOnce ? 'removal' : 'trust',
    since: now,
    cas,
    ...(signer && { signer }),
    ...(atOnce && { atOnce }),
    ...(loss === 'stolen' && { stolen: true }),
  };
  return { rotation, begins: true, ...keysAndClient };
}

/** The `ca` section with which the old CA can still sign until the new one takes over; undefined if it cannot. */
function findOldSigner({ profile, state, former }: FirstPhaseOptions): Profile['ca'] | undefined {
  // This computer stores the old CA's key, so it can sign as an own CA, whatever the new source is.
  if (state.ca.client?.hasKey) return toOwnSource(profile.ca);
  if (former === undefined || hasOwnAuthority({ ca: former })) return undefined;
  // The key of an adopted cluster's CA may be lost.
  const isKeyless = state.adopted !== undefined && former.existing?.keyFile === undefined;
  return isKeyless ? undefined : former;
}

const toOwnSource = (ca: Profile['ca']): Profile['ca'] => {
  const { existing: _existing, vault: _vault, fingerprint: _fingerprint, ...rest } = ca;
  return { ...rest, source: 'self-signed' };
};

async function createOwnCas({ profile, source, passphrase: givenPassphrase, now }: FirstPhaseOptions): Promise<NewCa> {
  const passphrase = givenPassphrase ?? (await source.getParentPassphrase?.());
  const anchors: Anchor[] = profile.ca.peers === 'same' ? ['client'] : ['client', 'peer'];
  const createdCas = new Map<Anchor, CaMaterials>();
  for (const anchor of anchors) {
    // The date tells the new CA from the old one, for users and for programs that select a CA by name.
    const commonName = `${getCaName(profile, anchor)} ${new Date(now).toISOString().slice(0, 16).replace('T', ' ')}`;
    createdCas.set(anchor, await source.mint(anchor, { commonName, validityDays: getCaDays(profile) }));
  }
  const entries = [...createdCas];
  return {
    cas: Object.fromEntries(
      entries.map(([anchor, { certificatePem, chainPem }]) => [
        anchor,
        { certificatePem, ...(chainPem && { chainPem }), keyFile: getNextKeyFile(anchor) },
      ]),
    ),
    keys: Object.fromEntries(
      entries.map(([anchor, { keyPem }]) => [
        anchor,
        passphrase === undefined ? keyPem : encryptKey(keyPem, passphrase),
      ]),
    ),
    passphrase,
    ...(await issueTestClient(profile, createdCas.get('client'), now)),
  };
}

/** The certificate of the profile's first client. */
const findClient = (profile: Profile): LeafSpec | undefined =>
  listLeafSpecs(profile).find(({ host }) => host === undefined);

/** Issues a client certificate from the new CA, by which the run can test which members already trust it. */
async function issueTestClient(
  profile: Profile,
  ca: CaMaterials | undefined,
  now: number,
): Promise<Pick<NewCa, 'client'>> {
  const spec = findClient(profile);
  if (spec === undefined || ca === undefined) return {};
  return { client: await issueLeaf(openCa(ca), spec, now) };
}

/** Checks that an external CA can sign every certificate, before any member is made to trust it. */
async function inspectExternalCa({
  profile,
  state,
  source,
  loss,
  stolen = [],
  commands,
}: FirstPhaseOptions): Promise<NewCa> {
  const specs = listLeafSpecs(profile);
  // Logins that this computer lacks are no obstacle: the rotation's plan provides them. Once they are planned,
  // `inspect` counts them as present. The empty list leaves out the logins of hosts that renew by themselves.
  await source.access?.plan(specs, []);
  const { name, anchors, chainPem, findings, signs } = await source.inspect(specs);
  const [blockingFinding] = findings.filter(({ severity }) => severity === 'stop');
  if (blockingFinding)
    throw new WizardError('preflight', blockingFinding.what, {
      why: blockingFinding.why,
      next: blockingFinding.remedy,
    });
  const certificatePem = anchors.client;
  if (certificatePem === undefined) throw new WizardError('bug', t`${name} has no certificate.`);
  // The new CA must not accept the certificates of an earlier theft, nor those of this one.
  if (stolen.length > 0) assertUnrelated(name, certificatePem, stolen.join('\n'));
  if (loss === 'stolen') {
    const rotatingCas = Object.values(state.rotation?.cas ?? {}).flatMap(({ from, to }) => [from, to]);
    const oldPems = [...Object.values(state.ca), ...rotatingCas].flatMap((ca) => [
      ca.certificatePem,
      ca.chainPem ?? '',
    ]);
    assertUnrelated(name, certificatePem, oldPems.join('\n'));
  }
  const currentCas = state.ca.client ? inspectCertificates(state.ca.client.certificatePem) : [];
  if (currentCas.some(({ fingerprint }) => fingerprint === inspectCertificate(certificatePem).fingerprint))
    throw new WizardError('bad-input', t`${profile.name} already uses this CA: ${name}.`, {
      why: t`It is set in the profile (ca), and the members trust it.`,
      next: [
        t`To switch to another CA, set it in the profile or let the wizard create one:`,
        formatRetry(commands.withoutCaFlags, { '--to': 'self-signed' }),
      ],
    });
  const client = findClient(profile);
  // A CA that signs only later, from CSRs, cannot issue the test certificate.
  const issued = signs === 'now' && client ? await (await source.open()).issue([client]) : [];
  return {
    cas: { client: { certificatePem, ...(chainPem && { chainPem }) } },
    ...(issued[0] && { client: issued[0] }),
  };
}

/** @throws WizardError `state` if this computer lacks the CA or a client certificate, unless --lost was given */
function assertKnown({ profile: { name }, state, loss, isLost, commands }: FirstPhaseOptions): void {
  if (loss === 'lost' || isLost || (state.ca.client && Object.keys(state.clients).length > 0)) return;
  throw new WizardError('state', t`${name} has no CA or client certificate on this computer.`, {
    why: t`The cluster does not exist yet, or it was created from another computer.`,
    next: [
      t`Continue on that computer, or copy ~/.local/state/etcd-wizard/${name} from it to this one.`,
      t`If no computer has it anymore, switch to a new CA, which causes downtime:`,
      formatRetry(commands.given, { '--lost': true }),
    ],
  });
}

/** The CA that an anchor rotates away from. If client and peer CAs are being merged, that is both of them. */
function getOldCa({ client, peer }: ControllerState['ca'], anchor: Anchor, { ca: { peers } }: Profile): CaPart {
  const oldCa = anchor === 'peer' && peer ? peer : client;
  // With --lost, this computer may not have the old CA.
  if (oldCa === undefined) return { certificatePem: '' };
  const mergedPems = peers === 'same' && peer ? [peer.certificatePem] : [];
  return {
    certificatePem: joinPem([oldCa.certificatePem, ...mergedPems]),
    ...(oldCa.chainPem && { chainPem: oldCa.chainPem }),
    ...(oldCa.hasKey && { keyFile: getKeyFile(oldCa === peer ? 'peer' : 'client') }),
  };
}
