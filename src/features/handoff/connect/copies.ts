/**
 * A copy is one client's files on one host: the CA, a certificate, its key and the program's settings. This module lists a
 * cluster's copies from the profile and this computer's records, and tells which are outdated. It contacts no host.
 */
import { isDeepStrictEqual } from 'node:util';
import { quoteAll } from '../../../base/quote.ts';
import { listMembers } from '../../../etcd/members.ts';
import { hasPlainMetrics } from '../../../etcd/metrics.ts';
import { inspectCertificates } from '../../../pki/certificate.ts';
import type { ControllerState } from '../../../plan/controller-state.ts';
import { type ClientHost, type ClientKind, listConnected, listConsumerHosts } from '../../../profile/consumers.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getLayout } from '../../../runtimes/index.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { type InstalledClient, isSamePlace } from '../../../state/installed-clients.ts';

export interface Copy {
  kind: ClientKind;
  host: ClientHost;
  /**
   * The profile lists the host under `consumers`, so runs maintain all of its files. Otherwise `--install` made the copy, and
   * only its existing files are updated.
   */
  isConnected: boolean;
  /** The name of the client certificate. Absent if the program needs no certificate from this computer. */
  client: string | undefined;
  /** Only etcdctl uses a copy of the member's own client certificate. */
  isHostsOwn: boolean;
  /** What this computer last installed there; absent if nothing. */
  record: InstalledClient | undefined;
  /** `certs revoke` has revoked its certificate. The host may be the reason for that, so it gets a new certificate only on request. */
  isRevoked: boolean;
}

export const listEndpoints = (profile: Profile): string[] => listMembers(profile).map(({ clientUrl }) => clientUrl);

/**
 * A program stays connected when its host leaves the cluster, but is then listed by address. Its endpoints are left out:
 * such a host is often dead, and a list that still names it is no reason to warn in every run.
 */
const listOnFormerMembers = (records: readonly InstalledClient[], { hosts }: Profile): InstalledClient[] =>
  records
    .flatMap(({ address, endpoints: _, ...record }) =>
      address === undefined || hosts.some((host) => host.address === address) ? [] : { ...record, host: address },
    )
    .filter((each) => !records.some((record) => isSamePlace(record, each)));

/** @throws WizardError `state` for damaged records */
export async function listCopies(profile: Profile, state: ClusterState): Promise<Copy[]> {
  const [savedRecords, log] = await Promise.all([state.installedClients.read(), state.clientLog.read()]);
  const records = [...savedRecords, ...listOnFormerMembers(savedRecords, profile)].filter(({ isGone }) => !isGone);
  const connected = listConnected(profile);
  if (records.length === 0 && connected.length === 0) return [];
  const savedState = await state.read();
  const isRevoked = ({ isRevoked: wasRevoked, certificate }: InstalledClient): boolean => {
    if (wasRevoked) return true;
    if (certificate === undefined) return false;
    // The log lacks a certificate that another computer has issued.
    const issued = log.find(({ fingerprint }) => fingerprint === certificate.fingerprint);
    const revoked = savedState.resolved?.revoked?.filter(({ hasLeft }) => !hasLeft) ?? [];
    return revoked.some(
      ({ serial, fingerprint }) => serial === issued?.serial || fingerprint === certificate.fingerprint,
    );
  };
  const copies: Copy[] = connected.flatMap(({ kind, client }) => {
    // A record with a `user` is from `handoff etcdctl --install --user`, and is handled below.
    const programRecords = records.filter((each) => each.kind === kind && each.user === undefined);
    return listConsumerHosts(profile, kind).map((host) => {
      const record = programRecords.find((each) => each.host === host.name);
      return {
        kind,
        host,
        isConnected: true,
        client: needsCertificate(profile, kind, host) ? client : undefined,
        isHostsOwn: false,
        record,
        // A host without a record may be a former member, whose record is under its old name. So any revoked copy of the program
        // counts.
        isRevoked: record ? isRevoked(record) : programRecords.some(isRevoked),
      };
    });
  });
  // The remaining records are copies from `--install`. `user` is set for those of etcdctl, so an etcdctl record without
  // it is from a connection, not from `--install`.
  for (const record of records) {
    const { kind, user, certificate } = record;
    const hosts = user === undefined ? listConsumerHosts(profile, kind) : profile.hosts;
    const host = hosts.find(({ name }) => name === record.host);
    if (host === undefined || (kind === 'etcdctl' && user === undefined)) continue;
    // A program that was connected later has taken over the copy, unless that copy is for another login user.
    const isConnectedSince = copies.some(
      (each) => each.isConnected && each.kind === kind && each.host.name === host.name,
    );
    // If the profile names no SSH user, any user may be the login.
    const isForLoginUser = user === undefined || user === (host.ssh.user ?? user);
    if (isConnectedSince && isForLoginUser) continue;
    const client = certificate?.client;
    const isListed = profile.certificates.clients.some(({ commonName }) => commonName === client);
    // Without --client, etcdctl's user got the member's own client certificate, which is not a client in the profile.
    const hostCertificate = describeCertificate(savedState.issued[`${host.name}/client`]?.certificatePem);
    const isHostsOwn = user !== undefined && !isListed && hostCertificate?.client === client;
    // A client that has left the profile gets no more updates.
    if (client !== undefined && !isListed && !isHostsOwn) continue;
    copies.push({ kind, host, isConnected: false, client, isHostsOwn, record, isRevoked: isRevoked(record) });
  }
  return copies;
}

export function needsCertificate(profile: Profile, kind: ClientKind, host: ClientHost): boolean {
  if (kind === 'prometheus') return !hasPlainMetrics(profile);
  // In kubeadm's layout, the API server's client certificate is one of the member's own files.
  const member = profile.hosts.find(({ address }) => address === host.address);
  // So kubeadm on such a member's host needs no certificate from this computer.
  return !(kind === 'kubeadm' && member && getLayout(profile, member).certificates.apiserver);
}

/**
 * Parses the certificates in PEM. Invalid text gives an empty list, because files on hosts and in a damaged state folder may
 * hold anything.
 */
export function tryInspect(pem: string | undefined) {
  try {
    return inspectCertificates(pem ?? '');
  } catch {
    return [];
  }
}

export function describeCertificate(pem: string | undefined): InstalledClient['certificate'] {
  const [leaf] = tryInspect(pem);
  const client = leaf?.commonName ?? leaf?.organization;
  return leaf && client
    ? { client, fingerprint: leaf.fingerprint, notBefore: leaf.notBefore, notAfter: leaf.notAfter }
    : undefined;
}

export const listFingerprints = (pem: string | undefined): string[] =>
  tryInspect(pem)
    .map(({ fingerprint }) => fingerprint)
    .sort();

/** Fingerprints of the CAs that every copy should have. */
export const listClientCas = async ({ cas }: ClusterState): Promise<string[]> =>
  listFingerprints(await cas.readForClients());

/** The certificate that the copy should have. */
export function findCurrentCertificate(
  { client, host, isHostsOwn }: Copy,
  savedState: ControllerState,
): string | undefined {
  if (isHostsOwn) return savedState.issued[`${host.name}/client`]?.certificatePem;
  return client === undefined ? undefined : savedState.clients[client];
}

/**
 * Whether the copy's record differs from the current endpoints, certificate or CAs.
 * @param cas from {@link listClientCas}
 */
export function isOutdated(copy: Copy, profile: Profile, savedState: ControllerState, cas: readonly string[]): boolean {
  const { record, client } = copy;
  if (record === undefined) return true;
  // The record has no endpoints if no installed file names them.
  if (record.endpoints && !isDeepStrictEqual(record.endpoints, listEndpoints(profile))) return true;
  if (client === undefined) return false;
  const current = describeCertificate(findCurrentCertificate(copy, savedState));
  // A newer certificate is from another computer, and stays.
  const isNewer = (record.certificate?.notBefore ?? 0) > (current?.notBefore ?? 0);
  if (record.certificate?.fingerprint !== current?.fingerprint && !isNewer) return true;
  // Unknown CAs are assumed to be current, except during a CA rotation.
  if (record.cas === undefined) return savedState.rotation !== undefined;
  return !isDeepStrictEqual(record.cas, cas);
}

/**
 * Whether a copy still waits for an update, as when its host was off while its files changed. A copy that was never
 * installed does not count, nor does a revoked one, which is replaced only on request.
 */
export async function hasOutdatedCopies(profile: Profile, state: ClusterState): Promise<boolean> {
  const [copies, savedState, cas] = await Promise.all([listCopies(profile, state), state.read(), listClientCas(state)]);
  return copies.some(
    (copy) => copy.record !== undefined && !copy.isRevoked && isOutdated(copy, profile, savedState, cas),
  );
}

/** The command that installs the copy again. @param profileName as the user typed it */
export function formatInstallCommand(copy: Copy, profile: Profile, profileName: string): string {
  const { kind, client, record } = copy;
  const command = ['etcd-wizard', 'handoff', kind, profileName];
  const names = listConsumerHosts(profile, kind).map(({ name }) => name);
  if (copy.isConnected) return quoteAll([...command, '--hosts', names.join(',')]);
  command.push('--install');
  if (record?.user !== undefined) command.push('--user', record.user);
  if (client !== undefined && !copy.isHostsOwn) command.push('--client', client);
  return quoteAll(command);
}

/** Records a copy that `--install` made, so that later runs update it. @param pem its certificate, if it has one */
export async function recordInstall(state: ClusterState, place: InstalledClient, pem?: string): Promise<void> {
  const cas = await listClientCas(state);
  await state.installedClients.save([{ ...place, certificate: describeCertificate(pem), cas }]);
}
