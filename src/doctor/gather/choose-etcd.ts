/** Decides which of a host's clusters the user means. Their health is no evidence of that. */

import { dropLineNumber } from '../../etcd/next-start/describe.ts';
import { areInSameCluster, type HostCluster, listHostPorts } from '../../hosts/discovery/clusters.ts';
import { type EtcdInstance, getSetting } from '../../hosts/discovery/instances.ts';
import type { ClientEvidence, FileEvidence, MemberEvidence } from '../evidence.ts';
import { isMemberSettings } from '../log/member-settings.ts';
import { isLoopback, isWildcardAddress, parseUrl, type UrlParts } from '../queries.ts';
import { findChain, readCertificates } from '../repair/plan/certificates.ts';

export interface Candidate extends HostCluster {
  /** Of each instance. */
  files: MemberEvidence['files'][];
}

export interface UserEvidence {
  /** From --instance, an answer, or an earlier inspection. */
  instance?: string | undefined;
  /** etcd's own settings, or an error. */
  text?: string | undefined;
  /** Given to the doctor, or dialed by the failing client. */
  endpoints: readonly string[];
  /** The members on the user's other hosts. */
  fellows: readonly EtcdInstance[];
  client: Pick<ClientEvidence, 'ca' | 'certificate'>;
}

const MAX_CHARACTERS = 512 * 1024;
const URL_FLAGS = ['listen-client-urls', 'advertise-client-urls', 'listen-peer-urls', 'initial-advertise-peer-urls'];

/**
 * Each test narrows the choice, unless no cluster passes it: a wrong port or file may be the very fault.
 * @returns the clusters that fit equally well, in their given order
 */
export function selectClusters(all: readonly Candidate[], evidence: UserEvidence): readonly Candidate[] {
  const { instance = '', fellows, client } = evidence;
  const text = (evidence.text ?? '').slice(0, MAX_CHARACTERS);
  const words = splitWords(text);
  const isSettings = isMemberSettings(text);
  const endpoints = evidence.endpoints.flatMap((url) => parseUrl(url) ?? parseUrl(`https://${url}`) ?? []);
  const isQuoted = (cluster: Candidate) => listOwnWords(cluster, all).some((word) => words.has(word));
  const tests: ((cluster: Candidate) => boolean)[] = [
    ({ names }) => names.includes(instance),
    (cluster) => isSettings && isQuoted(cluster),
    (cluster) => !cluster.isRival || isDisplaced(cluster, all),
    ({ instances }) => instances.some((etcd) => hasAddress(etcd, endpoints)),
    ({ instances }) => instances.flatMap(listHostPorts).some((own) => endpoints.some(({ port }) => port === own.port)),
    ({ instances }) => instances.some((etcd) => fellows.some((other) => areInSameCluster(etcd, other))),
    (cluster) => isVerifiedBy(cluster, client.ca) && accepts(cluster, client.certificate),
    (cluster) => isVerifiedBy(cluster, client.ca) || accepts(cluster, client.certificate),
    ({ instances }) => instances.some((etcd) => hasPortIn(etcd, words)),
    isQuoted,
  ];
  let left = all;
  for (const test of tests) {
    const passing = left.filter(test);
    if (passing.length > 0) left = passing;
  }
  return left;
}

const hasTls = ({ instances }: Candidate): boolean => instances.some((etcd) => getSetting(etcd, 'cert-file') !== '');

/** An etcd without TLS, such as the one that a package starts, may hold the port of the one that the user has set up. */
function isDisplaced(rival: Candidate, all: readonly Candidate[]): boolean {
  if (!hasTls(rival) || rival.instances.every(({ manager }) => manager?.isIdle)) return false;
  return all.every((each) => each.isRival || !hasTls(each));
}

const listUrls = (etcd: EtcdInstance): UrlParts[] =>
  URL_FLAGS.flatMap((flag) => getSetting(etcd, flag).split(',')).flatMap((url) => parseUrl(url) ?? []);

/** A container's loopback is not the host's. */
const hasAddress = (etcd: EtcdInstance, endpoints: readonly UrlParts[]): boolean =>
  listUrls(etcd)
    .filter(({ host }) => !isWildcardAddress(host) && !(isLoopback(host) && etcd.manager?.container?.network))
    .some((own) => endpoints.some(({ host, port }) => host === own.host && port === own.port));

/** A container logs its own ports, and its clients the published ones. */
function hasPortIn(etcd: EtcdInstance, words: ReadonlySet<string>): boolean {
  const endings = [...listUrls(etcd), ...listHostPorts(etcd)].map(({ port }) => `:${port}`);
  // Go's logs have source positions such as server.go:2379.
  return [...words].some((word) => !word.includes('.go:') && endings.some((ending) => word.endsWith(ending)));
}

/** A settings file that began as a copy may have the other cluster's values in its comments. */
function splitWords(text: string): Set<string> {
  const rows = text.split('\n').filter((row) => !row.trimStart().startsWith('#'));
  const words = rows.flatMap((row) => row.split(/[\s"'\\=,;(){}]+/));
  return new Set(words.map((word) => word.replace(/^-|[:/.]$/g, '')));
}

/** Paths, URLs, units and mappings. A bare name such as "etcd" or the host's may be in any text. */
function listWords({ effective, manager }: EtcdInstance): string[] {
  const given = effective.settings.filter(({ kind }) => kind !== 'default');
  const values = [
    ...given.flatMap(({ value, onDisk, from }) => [value, onDisk?.value, dropLineNumber(from)]),
    ...(manager?.container?.network?.ports ?? []).map(({ outside, inside }) => `${outside}:${inside}`),
    manager?.label,
  ];
  return [...splitWords(values.join(' '))].filter((word) => /[/:]|\.service$/.test(word));
}

function listOwnWords(cluster: Candidate, all: readonly Candidate[]): string[] {
  const ofOthers = all.filter((each) => each !== cluster).flatMap(({ instances }) => instances.flatMap(listWords));
  return cluster.instances.flatMap(listWords).filter((word) => !ofOthers.includes(word));
}

/** Ignores dates and names, so that a faulty certificate still shows its cluster. */
function isSignedIn(file: FileEvidence | undefined, caFile: FileEvidence | undefined): boolean {
  const [first, ...rest] = readCertificates(file, '');
  return first !== undefined && findChain(first, readCertificates(caFile, ''), rest) !== undefined;
}

const isVerifiedBy = ({ files }: Candidate, ca: FileEvidence | undefined): boolean =>
  files.some((own) => isSignedIn(own['server-cert'], ca) || isSignedIn(own['client-ca'], ca));

const accepts = ({ files }: Candidate, certificate: FileEvidence | undefined): boolean =>
  files.some((own) => isSignedIn(certificate, own['client-ca']));
