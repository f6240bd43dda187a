/**
 * Decides which cluster the user means when a host runs several.
 *
 * Guard: only the user's evidence (an instance name, pasted text, endpoints, client files) chooses, never a cluster's
 * health. Every SSH inspection without a profile passes `selectClusters` before it connects to etcd.
 */

import { dropLineNumber } from '../../etcd/next-start/describe.ts';
import { areInSameCluster, type HostCluster, listHostPorts } from '../../hosts/discovery/clusters.ts';
import { type EtcdInstance, getSetting } from '../../hosts/discovery/instances.ts';
import type { ClientEvidence, FileEvidence, MemberEvidence } from '../evidence.ts';
import { isMemberSettings } from '../log/member-settings.ts';
import { isLoopback, isWildcardAddress, parseUrl, type UrlParts } from '../queries.ts';
import { findChain, readCertificates } from '../repair/plan/certificates.ts';

export interface Candidate extends HostCluster {
  /** The certificate and key files of each instance. */
  files: MemberEvidence['files'][];
}

export interface UserEvidence {
  /** The name of an instance, from --instance, the user's answer, or an earlier inspection. */
  instance?: string | undefined;
  /** Pasted text: etcd's own settings, or an error. */
  text?: string | undefined;
  /** The URLs that the user gave to the doctor, or that the failing client dials. */
  endpoints: readonly string[];
  /** The members on the user's other hosts. */
  fellows: readonly EtcdInstance[];
  client: Pick<ClientEvidence, 'ca' | 'certificate'>;
}

const URL_FLAGS = ['listen-client-urls', 'advertise-client-urls', 'listen-peer-urls', 'initial-advertise-peer-urls'];

/**
 * Each test narrows the choice, unless no cluster passes it: a wrong port or file may be the very fault.
 * @returns the clusters that fit equally well, in their given order
 */
export function selectClusters(all: readonly Candidate[], evidence: UserEvidence): readonly Candidate[] {
  const { instance = '', fellows, client } = evidence;
  const text = evidence.text ?? '';
  const words = splitWords(text);
  const isTextEtcdSettings = isMemberSettings(text);
  const endpoints = evidence.endpoints.flatMap((url) => parseUrl(url) ?? parseUrl(`https://${url}`) ?? []);
  const isMentionedInText = (cluster: Candidate) => listUniqueWords(cluster, all).some((word) => words.has(word));
  // The tests go from the strongest evidence to the weakest.
  const tests: ((cluster: Candidate) => boolean)[] = [
    ({ names }) => names.includes(instance),
    (cluster) => isTextEtcdSettings && isMentionedInText(cluster),
    // A rival competes for the port of another etcd on this host.
    (cluster) => !cluster.isRival || isBlockedByPlainEtcd(cluster, all),
    ({ instances }) => instances.some((etcd) => hasAddress(etcd, endpoints)),
    ({ instances }) => instances.flatMap(listHostPorts).some((own) => endpoints.some(({ port }) => port === own.port)),
    ({ instances }) => instances.some((etcd) => fellows.some((other) => areInSameCluster(etcd, other))),
    (cluster) => isVerifiedBy(cluster, client.ca) && acceptsCertificate(cluster, client.certificate),
    (cluster) => isVerifiedBy(cluster, client.ca) || acceptsCertificate(cluster, client.certificate),
    ({ instances }) => instances.some((etcd) => hasPortIn(etcd, words)),
    isMentionedInText,
  ];
  let remaining = all;
  for (const test of tests) {
    const passing = remaining.filter(test);
    if (passing.length > 0) remaining = passing;
  }
  return remaining;
}

const hasTls = ({ instances }: Candidate): boolean => instances.some((etcd) => getSetting(etcd, 'cert-file') !== '');

/**
 * Whether a rival (an etcd that competes for another's port) may still be the one that the user means: it has TLS, is
 * meant to run, and only instances without TLS, such as the one that a package starts, hold the ports.
 */
function isBlockedByPlainEtcd(rival: Candidate, all: readonly Candidate[]): boolean {
  if (!hasTls(rival) || rival.instances.every(({ manager }) => manager?.isIdle)) return false;
  return all.every((each) => each.isRival || !hasTls(each));
}

const listUrls = (etcd: EtcdInstance): UrlParts[] =>
  URL_FLAGS.flatMap((flag) => getSetting(etcd, flag).split(',')).flatMap((url) => parseUrl(url) ?? []);

/**
 * Whether one of the endpoints is a URL of this etcd. Loopback in a container's own network is not the host's, so it
 * does not count.
 */
const hasAddress = (etcd: EtcdInstance, endpoints: readonly UrlParts[]): boolean =>
  listUrls(etcd)
    .filter(({ host }) => !isWildcardAddress(host) && !(isLoopback(host) && etcd.manager?.container?.network))
    .some((own) => endpoints.some(({ host, port }) => host === own.host && port === own.port));

/**
 * Whether the text mentions a port of this etcd. A container logs its inner ports, and its clients log the published
 * ones.
 */
function hasPortIn(etcd: EtcdInstance, words: ReadonlySet<string>): boolean {
  const endings = [...listUrls(etcd), ...listHostPorts(etcd)].map(({ port }) => `:${port}`);
  // Go's logs have source positions such as server.go:2379.
  return [...words].some((word) => !word.includes('.go:') && endings.some((ending) => word.endsWith(ending)));
}

/**
 * Splits a text into words. Comment lines are skipped: a copied settings file may have the other cluster's values
 * there.
 */
function splitWords(text: string): Set<string> {
  const rows = text.split('\n').filter((row) => !row.trimStart().startsWith('#'));
  const words = rows.flatMap((row) => row.split(/[\s"'\\=,;(){}]+/));
  return new Set(words.map((word) => word.replace(/^-|[:/.]$/g, '')));
}

/**
 * The paths, URLs, units and port mappings of an etcd. Bare names such as "etcd" are left out, because any text may
 * have them.
 */
function listIdentifyingWords({ effective, manager }: EtcdInstance): string[] {
  const given = effective.settings.filter(({ kind }) => kind !== 'default');
  const values = [
    ...given.flatMap(({ value, onDisk, from }) => [value, onDisk?.value, dropLineNumber(from)]),
    ...(manager?.container?.network?.ports ?? []).map(({ outside, inside }) => `${outside}:${inside}`),
    manager?.label,
  ];
  return [...splitWords(values.join(' '))].filter((word) => /[/:]|\.service$/.test(word));
}

function listUniqueWords(cluster: Candidate, all: readonly Candidate[]): string[] {
  const ofOthers = all
    .filter((each) => each !== cluster)
    .flatMap(({ instances }) => instances.flatMap(listIdentifyingWords));
  return cluster.instances.flatMap(listIdentifyingWords).filter((word) => !ofOthers.includes(word));
}

/**
 * Whether the file's certificate chains to a CA in `caFile`. Ignores dates and names, so that a faulty certificate
 * still shows its cluster.
 */
function isSignedIn(file: FileEvidence | undefined, caFile: FileEvidence | undefined): boolean {
  const [first, ...rest] = readCertificates(file, '');
  return first !== undefined && findChain(first, readCertificates(caFile, ''), rest) !== undefined;
}

const isVerifiedBy = ({ files }: Candidate, ca: FileEvidence | undefined): boolean =>
  files.some((own) => isSignedIn(own['server-cert'], ca) || isSignedIn(own['client-ca'], ca));

const acceptsCertificate = ({ files }: Candidate, certificate: FileEvidence | undefined): boolean =>
  files.some((own) => isSignedIn(certificate, own['client-ca']));
