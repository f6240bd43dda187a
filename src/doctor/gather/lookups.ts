/** Resolves names with this computer's resolver (/etc/hosts and DNS), as etcdctl would. */

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { uniq } from 'es-toolkit/array/uniq';
import { getErrorCode } from '../../base/errors.ts';
import type { FactQuestions, HostFacts } from '../../base/facts.ts';
import { t } from '../../base/language.ts';
import { forEachHost, unlessAborted } from '../../base/parallel.ts';
import { BACKUP_HOME } from '../../etcd/data-disk.ts';
import { stripBrackets } from '../../pki/hostname.ts';
import { parseIp } from '../../pki/ip.ts';
import { NO_ANSWER_CODE } from '../checks/dials.ts';
import type { DialEvidence, LookupEvidence, MemberEvidence } from '../evidence.ts';
import { parseUrl } from '../queries.ts';

interface MemberUrls {
  clientUrl?: string | undefined;
  peerUrl?: string | undefined;
}

/** Selects the names and addresses to look up: dialed URLs, and names that verify peer certificates. */
export function listHosts(members: readonly MemberUrls[]): { names: string[]; addresses: string[] } {
  const hosts = members
    .flatMap(({ clientUrl, peerUrl }) => [clientUrl, peerUrl])
    .flatMap((url) => (url === undefined || !URL.canParse(url) ? [] : [stripBrackets(new URL(url).hostname)]))
    .filter((host) => host !== '');
  const isAddress = (host: string): boolean => parseIp(host) !== undefined;
  return { names: uniq(hosts.filter((host) => !isAddress(host))), addresses: uniq(hosts.filter(isAddress)) };
}

/** The facts to collect from a host without a profile. */
export const DEFAULT_QUESTIONS: Partial<FactQuestions> = { mounts: ['/', BACKUP_HOME], services: ['etcd'] };

/**
 * Adds the members' names and addresses to the facts to collect from a host: it resolves the names, and finds the
 * route to each address and its reverse name.
 */
export function buildQuestions(
  members: readonly MemberUrls[],
  baseQuestions: Partial<FactQuestions> = DEFAULT_QUESTIONS,
): Partial<FactQuestions> {
  const { names, addresses } = listHosts(members);
  return {
    ...baseQuestions,
    names: uniq([...(baseQuestions.names ?? []), ...names]),
    routes: uniq([...(baseQuestions.routes ?? []), ...addresses]),
    reverse: uniq([...(baseQuestions.reverse ?? []), ...addresses]),
  };
}

/**
 * Lists the further lookups that settings and certificates call for: etcd resolves the DNS names of a peer's
 * certificate (listener_tls.go, checkCertSAN), and looks up the peer's address in reverse. Undefined if there are
 * none.
 */
export function buildFollowUpQuestions(
  facts: HostFacts,
  members: readonly MemberEvidence[],
): Partial<FactQuestions> | undefined {
  const { names, addresses } = listHosts(members);
  const certificateNames = members.flatMap(({ files }) => files['peer-cert']?.certificates[0]?.dnsNames ?? []);
  // The addresses that members dial from, which are the ones that their peers look up in reverse.
  const sources = members.flatMap((member) => Object.values(member.facts?.sources ?? {}));
  const newQuestions = {
    names: uniq([...names, ...certificateNames.filter((name) => !name.includes('*'))]).filter(
      (name) => !(name in facts.resolves),
    ),
    routes: addresses.filter((address) => !(address in (facts.sources ?? {}))),
    reverse: uniq([...addresses, ...sources]).filter((address) => !(address in (facts.reverse ?? {}))),
  };
  return Object.values(newQuestions).every(({ length }) => length === 0) ? undefined : newQuestions;
}

/**
 * Turns a timeout into a DNS failure if the dialing host could not resolve the name: a silent name server looks like a
 * firewall otherwise. That host's other timeouts are dropped, because sshd resolves names one at a time and delays
 * them too.
 */
export function markFailedNames(dials: readonly DialEvidence[], members: readonly MemberEvidence[]): DialEvidence[] {
  const hasTimedOut = ({ stage, code = '' }: DialEvidence): boolean => stage === 'tcp' && NO_ANSWER_CODE.test(code);
  const isUnresolved = ({ from, url }: DialEvidence): boolean =>
    members.find(({ name }) => name === from)?.facts?.resolves[parseUrl(url)?.host ?? '']?.length === 0;
  const hostsWithoutDns = new Set(
    dials.filter((dial) => hasTimedOut(dial) && isUnresolved(dial)).map(({ from }) => from),
  );
  return dials.flatMap((dial): DialEvidence | [] => {
    if (!hasTimedOut(dial) || !hostsWithoutDns.has(dial.from)) return dial;
    return isUnresolved(dial) ? { ...dial, stage: 'dns', code: 'EAI_AGAIN', said: t`no response` } : [];
  });
}

/** The system resolver blocks one of Node's four worker threads, which files and keys also need. */
const MAX_CONCURRENT = 2;

/**
 * Returns one result for each distinct name; IP addresses among them are skipped.
 * @param options.timeoutMs for each name
 * @throws the signal's reason when aborted
 */
export async function gatherLookups(
  names: readonly string[],
  { timeoutMs = 3000, signal }: { timeoutMs?: number; signal?: AbortSignal } = {},
): Promise<LookupEvidence[]> {
  signal?.throwIfAborted();
  const distinctNames = [...new Set(names)].filter((name) => name !== '' && isIP(name) === 0);
  const lookups = new Map<string, LookupEvidence>();
  const resolve = async (name: string) => {
    signal?.throwIfAborted();
    lookups.set(name, { from: 'controller', name, ...(await resolveName(name, timeoutMs)) });
  };
  await unlessAborted(forEachHost(distinctNames, resolve, MAX_CONCURRENT), signal);
  return distinctNames.flatMap((name) => lookups.get(name) ?? []);
}

async function resolveName(name: string, timeoutMs: number): Promise<Pick<LookupEvidence, 'addresses' | 'failed'>> {
  try {
    const answers = await unlessAborted(lookup(name, { all: true }), AbortSignal.timeout(timeoutMs));
    return { addresses: [...new Set(answers.map(({ address }) => address))] };
  } catch (error) {
    const code = getErrorCode(error);
    const hasTimedOut = error instanceof Error && error.name === 'TimeoutError';
    if (hasTimedOut || code === 'EAI_AGAIN') return { addresses: [], failed: t`no response` };
    if (code === 'ENOTFOUND') return { addresses: [], failed: 'NXDOMAIN' };
    return { addresses: [], failed: code || String(error) };
  }
}
