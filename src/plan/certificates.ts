/** Compares existing certificates with those that the cluster needs. */

import { uniq } from 'es-toolkit/array/uniq';
import type { FileFact } from '../base/facts.ts';
import { formatCount } from '../base/format.ts';
import { t } from '../base/language.ts';
import { countDaysLeft, isRenewalDue } from '../pki/expiry.ts';
import type { CertificateInfo, LeafSpec } from '../pki/types.ts';
import { hasOwnAuthority } from '../profile/authority.ts';
import { getRequiredDays } from '../profile/validity.ts';
import { getPairPaths } from '../runtimes/layout.ts';
import { isRenewal } from './allowed.ts';
import { listEffectiveNames } from './allowed-names.ts';
import { findRecord } from './applied/record.ts';
import type { RequestRecord } from './controller-state.ts';
import type { PlanInput } from './input.ts';
import { chainsTo, findLeafProblems, findNearestCa, lendsRights, listLeafSpecs } from './leaves.ts';
import { listKeptAddresses } from './moves.ts';
import { findNewerRequest, findOpenRequest, getPendingKeyPath, isAcceptedImport } from './requests.ts';
import { isRevoked } from './revocation.ts';
import { canSign } from './rotation.ts';
import { type ClusterView, type HostView, inspectChain, tryInspect } from './view.ts';

/** One certificate that the cluster needs, compared with the existing one. */
export interface DueLeaf {
  leaf: LeafSpec;
  /** Why the certificate has to be issued; empty if the existing one is right. */
  reasons: string[];
  /** The existing certificate. */
  existing?: CertificateInfo;
  /** None of the cluster's CAs signed the existing certificate. */
  isForeign?: true;
  /** The open signing request to an external CA, if the private key that was created for it is still usable. */
  request?: RequestRecord;
}

export const isDue = ({ reasons }: DueLeaf): boolean => reasons.length > 0;

/** All leaves of the cluster, with the key types and validity that the CA allows. */
function listLeaves(cluster: ClusterView): LeafSpec[] {
  const { profile, externalCa, state } = cluster.input;
  const keyAlgorithms = { ...state.resolved?.keyAlgorithms, ...externalCa?.keyAlgorithms };
  return listLeafSpecs(profile, keyAlgorithms, listEffectiveNames(cluster)).map((leaf) => {
    const maxDays = externalCa?.cappedDays[leaf.id] ?? findOwnCaLimit(cluster, leaf);
    // With less than a day left, the CA shortens the validity itself.
    return { ...leaf, validityDays: Math.max(1, Math.min(leaf.validityDays, Math.floor(maxDays))) };
  });
}

/**
 * The days that the own CA has left, so that the plan shows the real lifetime. A shorter rest has a warning of its own,
 * and the run may replace that CA.
 */
function findOwnCaLimit({ input: { profile, state, now }, ca }: ClusterView, leaf: LeafSpec): number {
  const notAfter = ca[leaf.anchor]?.notAfter;
  if (notAfter === undefined || state.rotation !== undefined || !hasOwnAuthority(profile)) return leaf.validityDays;
  const daysLeft = countDaysLeft(notAfter, now);
  return daysLeft >= getRequiredDays(leaf.validityDays, true) ? daysLeft : leaf.validityDays;
}

/**
 * A host's certificates. While members move to new addresses, the server and peer certificates keep the old ones too.
 */
function listHostLeaves(cluster: ClusterView, view: HostView): LeafSpec[] {
  const oldAddresses = listKeptAddresses(cluster, view);
  return listLeaves(cluster)
    .filter(({ host }) => host === view.name)
    .map((leaf) =>
      leaf.role === 'client' ? leaf : { ...leaf, ipAddresses: uniq([...leaf.ipAddresses, ...oldAddresses]) },
    );
}

export const checkHostCertificates = (cluster: ClusterView, view: HostView): DueLeaf[] =>
  listHostLeaves(cluster, view).map((leaf) => {
    const { layout, facts } = view;
    const { cert, key } = getPairPaths(layout, leaf);
    const file = facts.files[cert];
    // A file that exists but was not read counts as empty.
    const checked = checkLeaf(cluster, leaf, file && (file.content ?? ''), (existing) =>
      findKeyReasons(cluster.input, leaf, existing, facts.files[key]),
    );
    return {
      ...checked,
      request: findOpenRequest(cluster.input, leaf, facts.files[getPendingKeyPath(layout, leaf)]),
    };
  });

/** Checks the certificates of the profile's clients. They have no `host`, and are stored on this computer. */
export const checkClientCertificates = (cluster: ClusterView): DueLeaf[] =>
  listLeaves(cluster)
    .filter(({ host }) => host === undefined)
    .map((leaf) => {
      const skipKeyCheck = () => [];
      const checked = checkLeaf(cluster, leaf, cluster.input.state.clients[leaf.commonName], skipKeyCheck);
      const isAcceptedAsItIs = isBorrowedFromHost(cluster, checked) || isOnlyElsewhere(cluster, checked);
      return {
        ...checked,
        ...(isAcceptedAsItIs && { reasons: [] }),
        // 'here': the private key of the request is on this computer, not in a file on a host.
        request: findOpenRequest(cluster.input, leaf, 'here'),
      };
    });

/**
 * Whether the client has a certificate, according to the members' record, that this computer lacks and cannot issue.
 * That happens after "profile recover" without the CA's key.
 */
function isOnlyElsewhere({ input: { state, profile, facts } }: ClusterView, { leaf, existing }: DueLeaf): boolean {
  const lacksCaKey = hasOwnAuthority(profile) && state.ca.client?.hasKey === false;
  const hasAnyClient = Object.keys(state.clients).length > 0;
  if (existing || !lacksCaKey || !hasAnyClient) return false;
  return findRecord(facts)?.clients.some(({ client }) => client === leaf.commonName) === true;
}

/**
 * Without the CA's key, "profile recover" uses a host's own certificate as this computer's client certificate. Members
 * accept it like any other.
 */
function isBorrowedFromHost(cluster: ClusterView, { existing }: DueLeaf): boolean {
  const { input, ca } = cluster;
  const { state, profile, now } = input;
  const lacksCaKey = hasOwnAuthority(profile) && state.ca.client?.hasKey === false;
  return (
    lacksCaKey &&
    existing !== undefined &&
    !isRevoked(cluster, existing) &&
    ca.client !== undefined &&
    existing.notAfter > now &&
    chainsTo(existing, ca.client, [])
  );
}

function checkLeaf(
  cluster: ClusterView,
  leaf: LeafSpec,
  pem: string | undefined,
  checkKey: (existing: CertificateInfo) => string[],
): DueLeaf {
  if (pem === undefined) return { leaf, reasons: [t`it does not exist yet`] };
  const chain = inspectChain(cluster.input, pem);
  const [existing] = chain;
  if (existing === undefined) return { leaf, reasons: [t`the file contains no certificate`] };
  const reasons = [
    ...(isRevoked(cluster, existing) ? [t`it is revoked`] : []),
    ...findReasons(cluster, leaf, chain),
    ...checkKey(existing),
  ];
  // A correct certificate is still replaced if a newer one was requested from an external CA.
  if (reasons.length === 0) return { leaf, existing, reasons: findNewerRequest(cluster.input, leaf, existing) };
  const cas = cluster.cas[leaf.anchor] ?? [];
  const isForeign = cas.length > 0 && findNearestCa(existing, cas, chain.slice(1)) === undefined;
  return { leaf, existing, reasons, ...(isForeign && { isForeign }) };
}

/**
 * Why an existing certificate is issued again. The last argument is the chain in its file, starting with the
 * certificate itself.
 */
function findReasons(
  { input, ca, cas }: ClusterView,
  leaf: LeafSpec,
  [existing, ...intermediates]: readonly CertificateInfo[],
): string[] {
  // Early in a CA rotation whose old CA can no longer sign, the existing certificate stays, whatever is wrong with it.
  if (!canSign(input.state)) return [];
  const phase = input.state.rotation?.phase;
  // During a CA rotation: which of the old and new CAs signed the certificate.
  const signingCa = phase && existing && findNearestCa(existing, cas[leaf.anchor] ?? [], intermediates);
  // Until all members trust the new CA, a certificate from either CA stays.
  const expectedIssuer = (phase === 'trust' ? signingCa : undefined) ?? ca[leaf.anchor];
  if (existing === undefined || expectedIssuer === undefined) return [t`its CA is new`];
  if (signingCa && signingCa.fingerprint !== expectedIssuer.fingerprint) return [t`it was signed by the old CA`];
  const tolerated = getToleratedAdditions(input, leaf, existing);
  // A server keeps its common name, unless an etcd user has it.
  const commonName = (leaf.role === 'server' && existing.commonName) || leaf.commonName;
  const reasons = [
    ...findLeafProblems({ ...leaf, commonName }, existing, input.now, expectedIssuer, intermediates, tolerated),
    ...(lendsRights(input, leaf, existing) ? [t`it has the name of an etcd user`] : []),
  ];
  if (reasons.length > 0 || !isRenewal(input)) return reasons;
  const timeLeft = t`${formatCount(countDaysLeft(existing.notAfter, input.now), 'day')} left`;
  if (isRenewalDue(existing, input.now)) return [t`${timeLeft}, past two-thirds of its lifetime`];
  return input.allowed.renews === 'all' ? [t`renewed early, ${timeLeft}`] : [];
}

/** What a certificate may have beyond its specification: anything (true), further `usages`, or nothing (false). */
function getToleratedAdditions(input: PlanInput, leaf: LeafSpec, existing: CertificateInfo): boolean | 'usages' {
  if (isAcceptedImport(input, leaf, existing)) return true;
  // kubeadm made the certificates of a control plane, and may have added names.
  if (input.state.adopted?.[leaf.host ?? '']?.isControlPlane) return true;
  // A Vault role sets the same usages on all its certificates, so a role for servers and clients gives both usages to both.
  return input.profile.ca.source === 'vault' && 'usages';
}

/**
 * Checks a key by its public key, else by the checksum recorded when it was written. If neither is known (another controller
 * issued it, or the host has no tool to derive the public key), the pair counts as right: etcd does not start with a wrong one,
 * so the verification at the end of the run reports it.
 */
function findKeyReasons(
  input: PlanInput,
  leaf: LeafSpec,
  existing: CertificateInfo,
  key: FileFact | undefined,
): string[] {
  if (key === undefined) return [t`its private key is missing`];
  // What this computer recorded when it last wrote this certificate and key.
  const issued = input.state.issued[leaf.id];
  // If the key file still has the recorded checksum, the host does not derive its public key. It is taken from the
  // recorded certificate instead.
  const recordedCertificate =
    issued && issued.keySha256 === key.sha256 ? tryInspect(input, issued.certificatePem) : undefined;
  const publicKey = key.publicKey ?? recordedCertificate?.publicKey;
  if (publicKey !== undefined)
    return publicKey === existing.publicKey ? [] : [t`the private key does not match the certificate`];
  if (issued === undefined || key.sha256 === undefined || issued.keySha256 === key.sha256) return [];
  // The key file has changed. That is a fault only if the certificate has not changed with it.
  const isRecordedCertificate = tryInspect(input, issued.certificatePem)?.fingerprint === existing.fingerprint;
  return isRecordedCertificate ? [t`the private key has changed`] : [];
}
