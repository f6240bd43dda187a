/**
 * Revoked certificates: each member has a list of their serial numbers, which it reads at every handshake. A new cluster
 * has the list from its start. An older one gets it with its first revocation, since the setting needs a restart. Pure.
 */

import { uniq } from 'es-toolkit/array/uniq';
import type { FileFact, HostFacts } from '../base/facts.ts';
import { formatCount, formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { memoizeRecent } from '../base/memoize.ts';
import { sha256 } from '../base/sha256.ts';
import { readProcessSettings } from '../etcd/setting.ts';
import { parseCrl } from '../pki/crl.ts';
import { readPem } from '../pki/pem.ts';
import type { Anchor, CertificateInfo } from '../pki/types.ts';
import type { Layout } from '../runtimes/layout.ts';
import { planAction } from './action.ts';
import type { RevokedCertificate } from './controller-state.ts';
import { type Findings, warn } from './finding.ts';
import { chainsTo } from './leaves.ts';
import { findSpared, type Spared } from './revocation-guard.ts';
import { getRound, isStart } from './rounds.ts';
import type { Action, FileChange } from './types.ts';
import { type ClusterView, getTrustedCas, type HostView } from './view.ts';

/** Holds the revoked certificates as JSON, so that snapshots carry them. */
export const REVOKED_KEY = 'etcd-wizard/revoked';

const PORTS = ['client', 'peer'] as const;

/** Identifies a CA, also once its certificate was renewed for the same key. */
export const identifyAuthority = ({ publicKey }: Pick<CertificateInfo, 'publicKey'>): string => sha256(publicKey);

/**
 * All known revoked certificates. The CRLs on the hosts count, too: another computer may have revoked more since, this
 * computer has no records after `profile recover`, and adopted members may have a list of their own.
 */
export const listRevoked = memoizeRecent(1, (cluster: ClusterView): RevokedCertificate[] => {
  const recorded = cluster.input.state.resolved?.revoked ?? [];
  const serials = new Set(recorded.map(({ serial }) => serial));
  // A CRL entry is attributed to all CAs that are trusted on the port of its list.
  const onHosts = PORTS.flatMap((port) => {
    const authorities = getTrustedCas(cluster, port).map(identifyAuthority);
    return cluster.hosts.flatMap((view) => {
      const list = readList(view.facts.files[getListPath(view, port) ?? '']);
      return (list?.serials ?? []).map((serial) => ({ serial, at: list?.thisUpdate ?? 0, authorities }));
    });
  });
  const revoked = [...recorded];
  for (const certificate of onHosts) {
    if (!serials.has(certificate.serial)) revoked.push(certificate);
    serials.add(certificate.serial);
  }
  return revoked;
});

/** Whether a certificate in use needs a successor. One that the guard spares for good stays as it is. */
export const isRevoked = (cluster: ClusterView, { serial }: CertificateInfo): boolean =>
  listRevoked(cluster).some((each) => each.serial === serial) &&
  !getRevocations(cluster).spared.some(
    ({ certificate, reason }) => certificate.serial === serial && (reason === 'client' || reason === 'no-key'),
  );

/** The serial numbers that a host's member refuses. etcd reads the list at every handshake, but the setting only when it starts. */
export function listRefusedSerials({ revocations, dataDir }: Layout, { files, etcdProcesses }: HostFacts): string[] {
  const running = etcdProcesses.find((each) => (each.dataDir ?? each.environment.ETCD_DATA_DIR) === dataDir);
  const settings = running && readProcessSettings(running);
  // A member that is not running is assumed to use the list from its next start on.
  const isInEffect = settings === undefined || settings.ETCD_CLIENT_CRL_FILE === revocations;
  return isInEffect ? (readList(files[revocations])?.serials ?? []) : [];
}

/**
 * The CRL file that the member uses on a port. Under OpenRC the flag is in the service script, not in the
 * configuration.
 */
const getListPath = ({ configuredVariables, layout, facts }: HostView, port: Anchor): string | undefined =>
  facts.files[layout.unitFile ?? '']?.content?.includes(`\n${port}-crl-file=`)
    ? layout.revocations
    : configuredVariables?.[`ETCD_${port.toUpperCase()}_CRL_FILE`];

/** Reads a CRL in DER or PEM, since etcd before 3.6 accepts both. */
function readList(file: FileFact | undefined): ReturnType<typeof parseCrl> {
  if (file?.content === undefined) return undefined;
  const bytes = file.base64 === undefined ? Buffer.from(file.content) : Buffer.from(file.base64, 'base64');
  try {
    return parseCrl(bytes) ?? parseCrl(readPem(file.content)[0]?.der ?? bytes);
  } catch {
    return undefined;
  }
}

export interface Revocations {
  /** The entries of every member's CRL. */
  revoked: RevokedCertificate[];
  /** The revoked certificates that the guard keeps off it. */
  spared: Spared[];
  /** The ports that check the CRL. If empty, the members have none. */
  ports: Anchor[];
  /** The ports on which one of these certificates would be accepted without the CRL. */
  neededPorts: Anchor[];
}

/** The certificates that need a CRL entry: certificates of a CA that members no longer trust are refused anyway. */
export const getRevocations = memoizeRecent(1, (cluster: ClusterView): Revocations => {
  const wouldAccept = createTrustCheck(cluster);
  const accepted = listRevoked(cluster).filter((each) => PORTS.some((port) => wouldAccept(port, each)));
  const listedSerials = cluster.hosts.flatMap(
    ({ facts, layout }) => readList(facts.files[layout.revocations])?.serials ?? [],
  );
  const spared = findSpared(cluster, accepted, new Set(listedSerials));
  const revoked = accepted.filter((each) => spared.every(({ certificate }) => certificate !== each));
  const neededPorts = PORTS.filter((port) => revoked.some((each) => wouldAccept(port, each)));
  return { revoked, spared, ports: choosePorts(cluster, neededPorts), neededPorts };
});

/** @returns whether a port would accept a certificate of these CAs without the CRL */
function createTrustCheck(cluster: ClusterView) {
  // A former CA may be an intermediate below a trusted one. Members then still accept that former CA's certificates.
  const intermediates = [...Object.values(cluster.cas).flat(), ...cluster.formerCas].filter(
    ({ issuer, subject }) => issuer !== subject,
  );
  const isTrusted = (authorityId: string, trustedCas: readonly CertificateInfo[]) => {
    if (trustedCas.some((ca) => identifyAuthority(ca) === authorityId)) return true;
    const issuers = intermediates.filter((ca) => identifyAuthority(ca) === authorityId);
    return issuers.some((issuer) => trustedCas.some((ca) => chainsTo(issuer, ca, intermediates)));
  };
  const trustedByPort = { client: getTrustedCas(cluster, 'client'), peer: getTrustedCas(cluster, 'peer') };
  return (port: Anchor, { authorities }: RevokedCertificate): boolean =>
    authorities.some((id) => isTrusted(id, trustedByPort[port]));
}

const listPresentPorts = ({ hosts }: ClusterView): Anchor[] =>
  PORTS.filter((port) => hosts.some((view) => getListPath(view, port) !== undefined));

/** Members that start or restart anyway get the setting for both ports, so that no later revocation needs a restart. */
function choosePorts(cluster: ClusterView, neededPorts: readonly Anchor[]): Anchor[] {
  const { hosts, input } = cluster;
  const presentPorts = listPresentPorts(cluster);
  if (input.postponesRevocationRestarts) return presentPorts;
  const isSetUpAnew =
    !input.embedded && hosts.every(({ hasStarted, configuredVariables }) => !hasStarted || !configuredVariables);
  if (isSetUpAnew || neededPorts.some((port) => !presentPorts.includes(port))) return [...PORTS];
  // A setting that was deleted on all hosts comes back.
  return PORTS.filter((port) => presentPorts.includes(port) || input.state.resolved?.revocationPorts?.includes(port));
}

/** Whether the members need a restart before they can refuse what is revoked. */
export const lacksListSetting = (cluster: ClusterView): boolean =>
  getRevocations(cluster).neededPorts.some((port) => !listPresentPorts(cluster).includes(port));

/** Whether the member refuses every revoked certificate once these actions are applied, and has closed their connections. */
export function isListInEffect(cluster: ClusterView, view: HostView, actions: readonly Action[]): boolean {
  const ownActions = actions.filter(({ host }) => host === view.name);
  const { neededPorts, spared } = getRevocations(cluster);
  const files = ownActions.flatMap((action) => (action.kind === 'files' ? action.files : []));
  const path = view.layout.revocations;
  const getsSetting = (port: Anchor) =>
    ownActions.some(isStart) &&
    files.some(({ content }) => content.kind === 'text' && new RegExp(`${port}.crl.file`, 'i').test(content.text));
  const hasSettings = neededPorts.every((port) => getListPath(view, port) === path || getsSetting(port));
  const hasList = files.some((file) => file.path === path) || planRevocationList(cluster, view).length === 0;
  const closingWrite = ownActions.findLast((action) => action.kind === 'files' && action.files.some(closesConnections));
  const needsRestart = closingWrite !== undefined || cluster.input.state.unreadTrust?.includes(view.name);
  const restarts = ownActions.some(
    (action) => isStart(action) && (!closingWrite || getRound(action) >= getRound(closingWrite)),
  );
  const isClosed = !needsRestart || restarts;
  return hasSettings && hasList && isClosed && spared.every(({ reason }) => reason !== 'successor');
}

export const closesConnections = ({ content }: FileChange): boolean =>
  content.kind === 'revocations' && content.closesConnections === true;

/** Writes the CRL, unless the host already has one with the same serial numbers. */
export function planRevocationList(cluster: ClusterView, { layout, facts }: HostView): FileChange[] {
  const { revoked, ports } = getRevocations(cluster);
  if (ports.length === 0) return [];
  const path = layout.revocations;
  const file = facts.files[path];
  // Only a binary (DER) file has `base64`. A list in PEM is always rewritten, since etcd 3.6 does not accept it.
  const serialsOnHost = file?.base64 === undefined ? undefined : readList(file)?.serials;
  const missing = revoked.filter(({ serial }) => !serialsOnHost?.includes(serial));
  const { conf: ownerAndMode } = layout;
  const content = { kind: 'revocations' as const, revoked };
  if (file === undefined) return [{ path, content, ...ownerAndMode, change: 'create' }];
  if (missing.length === 0 && serialsOnHost?.length === revoked.length) return [];
  // etcd checks only new connections, so an open watch would outlive its certificate.
  const newContent = { ...content, ...(missing.length > 0 && { closesConnections: true as const }) };
  const reason =
    missing.length > 0
      ? t`is missing ${formatCount(missing.length, 'revoked certificate')}`
      : t`lists certificates that are not revoked`;
  return [{ path, content: newContent, ...ownerAndMode, change: 'replace', reason }];
}

/** Warns about the effect on clients when running members get a new CRL. */
export function noteRevocation(cluster: ClusterView, actions: readonly Action[]): Findings {
  // What leaves the profile has a finding of its own.
  const addsRevocations = (host: string, { content, path }: FileChange) => {
    const listed = readList(cluster.hosts.find(({ name }) => name === host)?.facts.files[path])?.serials;
    return (
      content.kind === 'revocations' &&
      content.revoked.some(({ hasLeft, serial }) => !hasLeft && !listed?.includes(serial))
    );
  };
  const isRestarted = (host: string) =>
    actions.some((action) => action.kind === 'restart' && action.wasRunning && action.host === host);
  const hosts = actions.flatMap((action) =>
    action.kind === 'files' &&
    action.files.some((file) => addsRevocations(action.host, file)) &&
    isRestarted(action.host)
      ? action.host
      : [],
  );
  const waiting = getRevocations(cluster).spared.filter(
    ({ reason, certificate }) => reason === 'successor' && !certificate.hasLeft,
  );
  const clients = uniq(getRevocations(cluster).revoked.flatMap(({ client, hasLeft }) => (!hasLeft && client) || []));
  return [
    hosts.length > 0 &&
      warn('certificates-revoked', hosts, {
        what: t`From now on, ${formatList(hosts, t`rejects`, t`reject`)} the revoked certificates${clients.length > 0 ? t` of ${formatList(clients)}` : ''}.`,
        why: t`Members are restarted one at a time, because only a restart closes open connections.`,
        isLoss: true,
      }),
    waiting.length > 0 &&
      cluster.input.externalCa?.signs === 'requests' &&
      warn('revocation-waits', [], {
        what: t`A revoked certificate is still accepted, because it is in use by ${formatList(uniq(waiting.map(({ party }) => party)))}.`,
        why: t`The external CA must sign a new one first. The old one is rejected once the new one is installed.`,
        remedy: [t`To list what needs signing:`, `etcd-wizard certs requests ${cluster.profileArg}`],
      }),
  ];
}

export const planRevokedKey = (host: string): Action[] =>
  planAction('store-revocations', host, {
    title: t`rewrite the key ${REVOKED_KEY}`,
    why: t`It is missing or has changed, so new snapshots would have the wrong revocations.`,
  });
