/** Compares existing certificates with those that the cluster needs. */

import type { FileFact } from '../base/facts.ts';
import { formatCount } from '../base/format.ts';
import { t } from '../base/language.ts';
import { unique } from '../base/unique.ts';
import { countDaysLeft, isRenewalDue } from '../pki/expiry.ts';
import type { CertificateInfo, LeafSpec } from '../pki/types.ts';
import { hasOwnAuthority } from '../profile/authority.ts';
import { getPairPaths } from '../runtimes/layout.ts';
import { isRenewal } from './allowed.ts';
import { listEffectiveNames } from './allowed-names.ts';
import { findRecord } from './applied/record.ts';
import type { RequestRecord } from './controller-state.ts';
import type { PlanInput } from './input.ts';
import { chainsTo, findLeafProblems, findNearestCa, listLeafSpecs } from './leaves.ts';
import { listKeptAddresses } from './moves.ts';
import { findNewerRequest, findOpenRequest, getPendingKeyPath, isAcceptedImport } from './requests.ts';
import { isRevoked } from './revocation.ts';
import { canSign } from './rotation.ts';
import { type ClusterView, type HostView, inspectChain, tryInspect } from './view.ts';

export interface DueLeaf {
  leaf: LeafSpec;
  /** Why it has to be issued; empty if the present one is right. */
  reasons: string[];
  found?: CertificateInfo;
  /** None of the cluster's CAs signed it. */
  isForeign?: true;
  /** Its open request to an external CA, if its pending key is usable. */
  request?: RequestRecord;
}

export const isDue = ({ reasons }: DueLeaf): boolean => reasons.length > 0;

/** All leaves of the cluster, with the key types and validity that the CA allows. */
function listLeaves(cluster: ClusterView): LeafSpec[] {
  const { profile, authority, state } = cluster.input;
  const kinds = { ...state.resolved?.keyAlgorithms, ...authority?.keyAlgorithms };
  return listLeafSpecs(profile, kinds, listEffectiveNames(cluster)).map((leaf) => {
    const cap = authority?.cappedDays[leaf.id] ?? leaf.validityDays;
    // With less than a day left, the CA shortens the validity itself.
    return { ...leaf, validityDays: Math.max(1, Math.min(leaf.validityDays, Math.floor(cap))) };
  });
}

function listHostLeaves(cluster: ClusterView, view: HostView): LeafSpec[] {
  const kept = listKeptAddresses(cluster, view);
  return listLeaves(cluster)
    .filter(({ host }) => host === view.name)
    .map((leaf) => (leaf.role === 'client' ? leaf : { ...leaf, ipAddresses: unique([...leaf.ipAddresses, ...kept]) }));
}

export const checkHostCertificates = (cluster: ClusterView, view: HostView): DueLeaf[] =>
  listHostLeaves(cluster, view).map((leaf) => {
    const { layout, facts } = view;
    const { cert, key } = getPairPaths(layout, leaf);
    const file = facts.files[cert];
    const checked = checkLeaf(cluster, leaf, file && (file.content ?? ''), (found) =>
      findKeyReasons(cluster.input, leaf, found, facts.files[key]),
    );
    return {
      ...checked,
      request: findOpenRequest(cluster.input, leaf, facts.files[getPendingKeyPath(layout, leaf)]),
    };
  });

/** Checks the client certificates that stay on this machine. */
export const checkClientCertificates = (cluster: ClusterView): DueLeaf[] =>
  listLeaves(cluster)
    .filter(({ host }) => host === undefined)
    .map((leaf) => {
      const checked = checkLeaf(cluster, leaf, cluster.input.state.clients[leaf.commonName], () => []);
      return {
        ...checked,
        ...((isBorrowedFromHost(cluster, checked) || isOnlyElsewhere(cluster, checked)) && { reasons: [] }),
        request: findOpenRequest(cluster.input, leaf, 'here'),
      };
    });

/** After "profile recover" without the CA's key, the clients still have certificates that this computer lacks and cannot issue. */
function isOnlyElsewhere({ input: { state, profile, facts } }: ClusterView, { leaf, found }: DueLeaf): boolean {
  if (
    found ||
    !hasOwnAuthority(profile) ||
    state.ca.client?.hasKey !== false ||
    Object.keys(state.clients).length === 0
  )
    return false;
  return findRecord(facts)?.clients.some(({ client }) => client === leaf.commonName) === true;
}

/** "profile recover" takes a host's own certificate where the CA's key is missing. Members accept it as any other. */
function isBorrowedFromHost(cluster: ClusterView, { found }: DueLeaf): boolean {
  const { input, ca } = cluster;
  const { state, profile, now } = input;
  const isKeyless = hasOwnAuthority(profile) && state.ca.client?.hasKey === false;
  return (
    isKeyless &&
    found !== undefined &&
    !isRevoked(cluster, found) &&
    ca.client !== undefined &&
    found.notAfter > now &&
    chainsTo(found, ca.client, [])
  );
}

function checkLeaf(
  cluster: ClusterView,
  leaf: LeafSpec,
  pem: string | undefined,
  checkKey: (found: CertificateInfo) => string[],
): DueLeaf {
  if (pem === undefined) return { leaf, reasons: [t`it does not exist yet`] };
  const chain = inspectChain(cluster.input, pem);
  const [found] = chain;
  if (found === undefined) return { leaf, reasons: [t`the file contains no certificate`] };
  const reasons = [
    ...(isRevoked(cluster, found) ? [t`it is revoked`] : []),
    ...findReasons(cluster, leaf, chain),
    ...checkKey(found),
  ];
  if (reasons.length === 0) return { leaf, found, reasons: findNewerRequest(cluster.input, leaf, found) };
  const cas = cluster.cas[leaf.anchor] ?? [];
  const isForeign = cas.length > 0 && findNearestCa(found, cas, chain.slice(1)) === undefined;
  return { leaf, found, reasons, ...(isForeign && { isForeign }) };
}

/** Why an existing certificate is issued again. The array has it and the certificates after it in its file. */
function findReasons(
  { input, ca, cas }: ClusterView,
  leaf: LeafSpec,
  [found, ...sent]: readonly CertificateInfo[],
): string[] {
  if (!canSign(input.state)) return [];
  const phase = input.state.rotation?.phase;
  const nearest = phase && found && findNearestCa(found, cas[leaf.anchor] ?? [], sent);
  // What either CA signed stays until all members trust the new one.
  const issuer = (phase === 'trust' ? nearest : undefined) ?? ca[leaf.anchor];
  if (found === undefined || issuer === undefined) return [t`its CA is new`];
  if (nearest && nearest.fingerprint !== issuer.fingerprint) return [t`it was signed by the old CA`];
  // A Vault role sets the same usages on all its certificates: one for servers and clients sets both on both.
  const tolerated =
    isAcceptedImport(input, leaf, found) ||
    // kubeadm made it, and may have added names.
    input.state.adopted?.[leaf.host ?? '']?.isControlPlane ||
    (input.profile.ca.source === 'vault' && 'usages');
  const reasons = findLeafProblems(leaf, found, input.now, issuer, sent, tolerated);
  if (reasons.length > 0 || !isRenewal(input)) return reasons;
  const left = t`${formatCount(countDaysLeft(found.notAfter, input.now), 'day')} left`;
  if (isRenewalDue(found, input.now)) return [t`${left}, past two-thirds of its lifetime`];
  return input.allowed.renews === 'all' ? [t`renewed early, ${left}`] : [];
}

/**
 * Checks a key by its public key, else by the checksum recorded when it was written. If neither is known (another controller
 * issued it, or the host has no tool to derive the public key), the pair counts as right: etcd does not start with a wrong one,
 * so the verification at the end of the run reports it.
 */
function findKeyReasons(input: PlanInput, leaf: LeafSpec, found: CertificateInfo, key: FileFact | undefined): string[] {
  if (key === undefined) return [t`its private key is missing`];
  const issued = input.state.issued[leaf.id];
  // The host does not derive the public half of a key that is known here.
  const known = issued && issued.keySha256 === key.sha256 ? tryInspect(input, issued.certificatePem) : undefined;
  const publicKey = key.publicKey ?? known?.publicKey;
  if (publicKey !== undefined)
    return publicKey === found.publicKey ? [] : [t`the private key does not match the certificate`];
  if (issued === undefined || key.sha256 === undefined || issued.keySha256 === key.sha256) return [];
  const same = tryInspect(input, issued.certificatePem)?.fingerprint === found.fingerprint;
  return same ? [t`the private key has changed`] : [];
}
