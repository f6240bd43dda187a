/**
 * Certificate signing requests for an external CA, and the paths of their pending keys: the private keys that wait for
 * a signed certificate. Pure.
 */

import type { FileFact } from '../base/facts.ts';
import { t } from '../base/language.ts';
import type { CertificateInfo, LeafSpec } from '../pki/types.ts';
import { hasOwnAuthority } from '../profile/authority.ts';
import type { Profile } from '../profile/schema.ts';
import type { Layout } from '../runtimes/layout.ts';
import type { RequestRecord } from './controller-state.ts';
import type { PlanInput } from './input.ts';
import { lendsRights } from './leaves.ts';
import type { Content } from './types.ts';
import { tryInspect } from './view.ts';

/** True if certificates need requests; known once the CA has been examined. */
export const hasExternalCa = ({ externalCa }: Pick<PlanInput, 'externalCa'>): boolean =>
  externalCa?.signs === 'requests';

/**
 * Whether certificates may need signing requests, because the profile names no key for its CA. A PKCS#12 file may still
 * turn out to contain it.
 */
export const canNeedRequests = (profile: Pick<Profile, 'ca'>): boolean =>
  profile.ca.source === 'existing' && !hasOwnAuthority(profile) && profile.ca.existing?.keyFile === undefined;

/**
 * Pending keys lie beside the certificate folder, not in it, because each new version of that folder copies its
 * contents.
 */
export const getPendingFolder = ({ certificateRoot }: Pick<Layout, 'certificateRoot'>): string =>
  `${certificateRoot}.pending`;

export const getPendingKeyPath = (layout: Pick<Layout, 'certificateRoot'>, leaf: Pick<LeafSpec, 'id'>): string =>
  joinPendingKeyPath(getPendingFolder(layout), leaf);

/** A certificate's id, such as "pi1/server", ends with its role, which names the file. */
export const joinPendingKeyPath = (folder: string, { id }: Pick<LeafSpec, 'id'>): string =>
  `${folder}/${id.slice(id.lastIndexOf('/') + 1)}-key.pem`;

/**
 * Finds the open request for exactly this certificate.
 * @param pending the pending key file on its host, or `here` if the key is kept on this computer. For such a key, the
 * stored request says whether it was lost
 * @returns undefined if there is none, if the wanted certificate has changed, or if its key is missing or another one
 */
export function findOpenRequest(
  input: PlanInput,
  leaf: LeafSpec,
  pending: FileFact | 'here' | undefined,
): RequestRecord | undefined {
  const { state } = input;
  // A rotation with `--stolen` drops all earlier requests as it begins, because the thief may have their keys.
  if (state.beginsPhase && state.rotation?.stolen) return undefined;
  const record = state.requests?.[leaf.id];
  if (record === undefined || pending === undefined || !isRequestFor(input, record, leaf)) return undefined;
  if (pending === 'here') return record.lost ? undefined : record;
  // The public key identifies the key. The file's checksum is the fallback if the host could not derive it.
  const isSameKey =
    pending.publicKey !== undefined ? pending.publicKey === record.publicKey : pending.sha256 === record.keySha256;
  return isSameKey && pending.sha256 !== undefined ? record : undefined;
}

const isRequestFor = (input: PlanInput, { spec }: RequestRecord, leaf: LeafSpec): boolean =>
  serializeRequest(spec) === serializeRequest(leaf) && !lendsRights(input, leaf, spec);

/** A text by which two requests are compared. It omits the validity, which is not part of a request, and a server's name. */
const serializeRequest = ({
  role,
  anchor,
  commonName,
  organization,
  anonymous = false,
  dnsNames,
  ipAddresses,
  keyAlgorithm,
}: LeafSpec): string =>
  JSON.stringify([
    role,
    anchor,
    role !== 'server' && commonName,
    organization ?? '',
    anonymous,
    dnsNames,
    ipAddresses,
    keyAlgorithm,
  ]);

/**
 * The reason to replace a certificate that is still valid: a request with another key is open for it. This holds even
 * if that key was lost. Empty if there is no such request.
 */
export function findNewerRequest(input: PlanInput, leaf: LeafSpec, found: CertificateInfo): string[] {
  const record = canNeedRequests(input.profile) ? input.state.requests?.[leaf.id] : undefined;
  const isOpen = record !== undefined && record.publicKey !== found.publicKey && isRequestFor(input, record, leaf);
  return isOpen ? [t`a new one has been requested`] : [];
}

/** True for a certificate of an external CA whose differences from the request were reported and accepted on import. */
export function isAcceptedImport(input: PlanInput, leaf: LeafSpec, found: CertificateInfo): boolean {
  const issued = input.state.issued[leaf.id];
  return issued?.imported === true && tryInspect(input, issued.certificatePem)?.fingerprint === found.fingerprint;
}

/**
 * The contents of a certificate file and its key file: what the external CA returned, with the pending key on the host,
 * else a pair that is issued in the run.
 */
export function getPair(
  { id: leaf }: LeafSpec,
  request: RequestRecord | undefined,
  pending: FileFact | undefined,
): { certificate: Content; key: Content } {
  if (request?.certificatePem === undefined || pending?.sha256 === undefined)
    return { certificate: { kind: 'certificate', leaf }, key: { kind: 'key', leaf } };
  return {
    certificate: { kind: 'imported-certificate', leaf, certificatePem: request.certificatePem },
    key: { kind: 'pending-key', leaf, from: pending.path, sha256: pending.sha256 },
  };
}
