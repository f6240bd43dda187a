/**
 * Explains a failed connection to a member by what listens and answers at the dialed address: another port, another
 * address, a proxy without a backend, a hung process.
 */

import { t } from '../../base/language.ts';
import { findListed, normalizeUrl } from '../../etcd/members.ts';
import type { SymptomId } from '../causes/ids.ts';
import type { Verdict } from '../causes/types.ts';
import type { DialEvidence, Evidence, MemberEvidence } from '../evidence.ts';
import { findMembership } from '../membership.ts';
import {
  CLIENT,
  findMember,
  findSetting,
  formatSetting,
  formatSide,
  getMemberList,
  getSettingUrls,
  hasKnownSettings,
  isIpAddress,
  isReachableAt,
  parseInitialCluster,
  parseUrl,
  splitList,
  toHost,
  type UrlParts,
} from '../queries.ts';
import { findRefusedDials } from './trust.ts';

/** Whether the member's etcd process runs. */
export const isRunning = ({ process, notRunning }: MemberEvidence): boolean =>
  process !== undefined && notRunning === undefined;

/** The listen URLs of one port or of both. Empty if the settings are unknown or belong to a container network. */
const listListenUrls = (member: MemberEvidence, port?: DialEvidence['port']): UrlParts[] =>
  // The cause `port-not-published` handles container networks.
  !hasKnownSettings(member) || member.container?.network !== undefined
    ? []
    : [
        ...(port === 'peer' ? [] : getSettingUrls(member, 'listen-client-urls')),
        ...(port === 'client' ? [] : getSettingUrls(member, 'listen-peer-urls')),
      ];

const formatUrls = (urls: readonly UrlParts[]): string => urls.map(({ url }) => url).join(', ');

/** Reports a dial to an address at which etcd runs, but listens on another port. */
export function findWrongPort({ from, to, port, url }: DialEvidence, evidence: Evidence): Verdict | [] {
  const member = findMember(evidence, to);
  const dialedUrl = parseUrl(url);
  // If nothing is known about the dialed member's process, any member at that address may be meant.
  const candidates = member?.process === undefined && member?.notRunning === undefined ? evidence.members : [member];
  const membersAtAddress = candidates.filter(
    (each) =>
      isRunning(each) && listListenUrls(each, port).some(({ host }) => isReachableAt(host, dialedUrl?.host ?? '')),
  );
  const listenUrls = membersAtAddress.flatMap((each) => listListenUrls(each, port));
  const listensOnDialedPort = membersAtAddress.some((each) =>
    listListenUrls(each).some((own) => own.port === dialedUrl?.port),
  );
  if (listenUrls.length === 0 || listensOnDialedPort) return [];
  // The client is not at fault for dialing a URL that the member publishes.
  const publisher = membersAtAddress.find((each) => listPublished(each, evidence).includes(normalizeUrl(url)));
  const text = t`${formatSide(from)} connects to ${url}, but etcd listens on ${formatUrls(listenUrls)}.`;
  const verdict: Verdict = { id: 'listens-elsewhere', hosts: [publisher?.name ?? toHost(from)], text };
  const setting = publisher && findSetting(publisher, 'advertise-client-urls');
  if (!publisher || !setting || !splitList(setting.value).map(normalizeUrl).includes(normalizeUrl(url))) return verdict;
  return {
    ...verdict,
    text: [text, t`${publisher.name} has ${formatSetting(setting)}.`],
    instructions: t`Give --advertise-client-urls and --listen-client-urls the same port, and restart the member.`,
  };
}

/** The URLs at which others must reach the member: those of the profile, of the member list, and of its own settings. */
function listPublished(member: MemberEvidence, evidence: Evidence): string[] {
  const { clientUrls = [], peerUrls = [] } = findListed(getMemberList(evidence), member) ?? {};
  const planned = evidence.source === 'profile' ? [member.clientUrl, member.peerUrl] : [];
  const own = getSettingUrls(member, 'advertise-client-urls').map(({ url }) => url);
  return [...clientUrls, ...peerUrls, ...own, ...planned].flatMap((url) => (url ? normalizeUrl(url) : []));
}

/** Reports a dial to a port on which the member listens, but only at another address. */
export function findOtherListenAddress({ from, to, port, url }: DialEvidence, evidence: Evidence): Verdict | [] {
  const member = findMember(evidence, to);
  const dialedUrl = parseUrl(url);
  if (member === undefined || dialedUrl === undefined || !isRunning(member)) return [];
  const urlsWithPort = listListenUrls(member, port).filter((each) => each.port === dialedUrl.port);
  const lookup = evidence.lookups.find((each) => each.name === dialedUrl.host && toHost(each.from) === toHost(from));
  const addresses = isIpAddress(dialedUrl.host) ? [dialedUrl.host] : (lookup?.addresses ?? []);
  const isServed = urlsWithPort.some(({ host }) => addresses.some((each) => isReachableAt(host, each)));
  if (urlsWithPort.length === 0 || addresses.length === 0 || isServed) return [];
  return {
    id: 'listens-elsewhere',
    text: t`${formatSide(from)} connects to ${url}, but ${to} listens only on ${formatUrls(urlsWithPort)}.`,
  };
}

/** etcd runs, and the dialed port is its own, not that of a proxy. */
const servesAt = (member: MemberEvidence, { url, port }: Pick<DialEvidence, 'url' | 'port'>): boolean => {
  const urls = listListenUrls(member, port);
  return isRunning(member) && (urls.length === 0 || urls.some((each) => each.port === parseUrl(url)?.port));
};

/** The TLS alerts certificate_expired and unknown_ca (RFC 8446, 6.2). Other alerts do not say why they refuse. */
const ALERT_SYMPTOMS: Readonly<Record<number, SymptomId>> = { 45: 'dates-alert', 48: 'unknown-ca-alert' };
/** The TLS alert internal_error. */
export const INTERNAL_ERROR = 80;

/** The port accepts connections, but answers neither a TLS handshake nor the plain-text probe. */
const isSilent = ({ plain, stage }: DialEvidence): boolean => plain === 'silent' && stage === 'tls';
/** A short request was answered, but a handshake was not: only a handshake has packets of full size. */
const isCutOff = ({ stage, code, plain }: DialEvidence): boolean =>
  stage === 'tls' && code === 'ETIMEDOUT' && (plain === 'tls' || plain === 'closed');

/** Evaluates the response of a port that accepted the connection. */
export function checkAnswer(dial: DialEvidence, evidence: Evidence): Verdict[] {
  const { from, url, stage, code = '', alert, plain, chain } = dial;
  const member = findMember(evidence, dial.to);
  const isServing = member !== undefined && servesAt(member, dial);
  const verdicts: Verdict[] = isSilent(dial) ? checkSilentPort(dial, member, evidence) : [];
  const add = (id: Verdict['id'], text: string, more: Partial<Verdict> = {}) =>
    void verdicts.push({ id, text, ...more });
  if (url.startsWith('https:') && plain === 'http') add('tls-to-http-port', t`${url} responds with plain HTTP.`);
  if (isCutOff(dial))
    add(
      'large-packets-lost',
      t`${formatSide(from)} gets a response from ${url} to a small request, but not to a handshake, which fills a whole packet.`,
      // A single time-out may come from a busy server.
      {
        certainty: evidence.dials.filter(isCutOff).length > 1 ? 'proved' : 'likely',
        values: { address: parseUrl(url)?.host ?? dial.to },
      },
    );
  // If etcd does not serve this port, a proxy without a backend accepts and closes the connections.
  if (plain === 'closed' && chain.length === 0 && !isServing)
    add('proxy-backend-dead', t`${url} accepts connections and closes them immediately, with or without TLS.`, {
      certainty: member?.notRunning === undefined ? 'likely' : 'proved',
    });
  // The connection was reset, or closed without an error code, before any alert or certificate arrived.
  if (stage === 'tls' && alert === undefined && plain === 'closed' && !chain[0] && /^(?:ECONNRESET|EPIPE|)$/.test(code))
    add('handshake-cut', t`${url} closes the connection during the handshake.`);
  if (alert === INTERNAL_ERROR)
    add(
      'internal-error-alert',
      t`${url} aborts the handshake with an "internal error" alert: it cannot load its own certificate.`,
    );
  else if (findRefusedDials(evidence).includes(dial)) {
    const id = alert === undefined ? 'closed-after-handshake' : (ALERT_SYMPTOMS[alert] ?? 'client-certificate-refused');
    const how = alert === undefined ? t`closed without an alert` : t`TLS alert ${alert}`;
    add(id, t`${url} rejects the client’s certificate (${how}).`, { hosts: [CLIENT] });
  }
  return verdicts;
}

/** Two silent ports mean a hung process. Without a quorum, only the client port is silent. */
const areBothSilent = (to: string, { dials }: Evidence): boolean =>
  ['client', 'peer'].every((port) => dials.some((each) => isSilent(each) && each.to === to && each.port === port));

export const isHung = (member: MemberEvidence, evidence: Evidence): boolean =>
  isRunning(member) && areBothSilent(member.name, evidence);

/** The processes are listed before the ports are dialed, so such a member's etcd may run by then. */
export const isStarting = ({ notRunning }: MemberEvidence): boolean =>
  /^activating \(start/.test(notRunning?.said ?? '');

/** If etcd runs behind a silent port, it is waiting for a quorum, which is only a symptom. */
function checkSilentPort(dial: DialEvidence, member: MemberEvidence | undefined, evidence: Evidence): Verdict[] {
  const { to, url } = dial;
  const isServing = member !== undefined && servesAt(member, dial);
  const mayWaitForPeers = member !== undefined && hasPeers(evidence, member);
  const isProcessHung = areBothSilent(to, evidence);
  const verdicts: Verdict[] = [];
  const hasJustStarted = member !== undefined && isStarting(member);
  if (member !== undefined && (isRunning(member) || hasJustStarted) && mayWaitForPeers)
    verdicts.push({
      id: 'publish-timeout',
      text: t`${url} never responds, although etcd is running: it is waiting for the other members.`,
    });
  if ((isServing || hasJustStarted) && mayWaitForPeers && !isProcessHung) return verdicts;
  const detail = isProcessHung ? t`like ${to}’s other port: the process is hung` : t`although ${to} is the only member`;
  const isProcessStateKnown = member !== undefined && (member.notRunning !== undefined || isRunning(member));
  verdicts.push({
    id: 'silent-port',
    certainty: isProcessStateKnown ? 'proved' : 'likely',
    text: t`${url} accepts connections but never responds${isServing ? `, ${detail}` : ''}.`,
  });
  return verdicts;
}

/** A single member waits for no peers. If its settings are not known, there may be others. */
function hasPeers(evidence: Evidence, member: MemberEvidence): boolean {
  if (evidence.members.length > 1 || !hasKnownSettings(member)) return true;
  const { source, listed } = findMembership(evidence);
  return source === 'settings' ? parseInitialCluster(member).length !== 1 : listed.length > 1;
}
