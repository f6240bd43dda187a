/** The protocol of each port: TLS or plain HTTP, its versions, client or peer. Pure. */
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { findListed } from '../../etcd/members.ts';
import { isHttp } from '../../etcd/peer-tls.ts';
import type { MemberEvidence } from '../evidence.ts';
import {
  CLIENT,
  findSetting,
  formatSetting,
  getMemberList,
  getSettingUrls,
  getSettingValue,
  hasKnownSettings,
  isInitialised,
  isLoopback,
  isSettingGiven,
  parseInitialCluster,
  parseUrl,
  splitList,
  type UrlParts,
} from '../queries.ts';
import { ofDials, ofMembers, type Rule } from './frame.ts';
import { hasAutoTls } from './handshakes.ts';

/** URLs that other hosts can reach; a plain one on loopback beside a TLS one is usual. */
const listOutside = (member: MemberEvidence, flag: string): readonly UrlParts[] => {
  const urls = getSettingUrls(member, flag);
  const far = urls.filter(({ host }) => !isLoopback(host));
  // A cluster on one machine may have no others.
  return far.length > 0 ? far : urls;
};

/** @param find returns the rest of the sentence about the member; its flags have the prefix "peer-" for the peer port */
const ofPorts = (find: (member: MemberEvidence, port: 'client' | 'peer', prefix: string) => string | undefined): Rule =>
  ofMembers((member) =>
    (hasKnownSettings(member) ? (['client', 'peer'] as const) : []).flatMap((port) => {
      const text = find(member, port, port === 'peer' ? 'peer-' : '');
      return text === undefined ? [] : `${member.name} ${text}.`;
    }),
  );

/**
 * etcd refuses to start: "TLS key/cert must be provided for client url"; for a peer listener: "KeyFile and CertFile are not
 * presented".
 */
export const detectHttpsWithoutFiles = ofPorts((member, port, prefix) => {
  const url = getSettingUrls(member, `listen-${port}-urls`).find(({ scheme }) => scheme === 'https');
  const [certificate, key] = [`${prefix}cert-file`, `${prefix}key-file`];
  if (url === undefined || hasAutoTls(member, port) || [certificate, key].some((flag) => isSettingGiven(member, flag)))
    return undefined;
  return t`should listen at ${url.url}, but neither --${certificate} nor --${key} is set`;
});

/** etcd logs one warning ("scheme is HTTP while key and cert files are present") and serves in plain text. */
export const detectTlsOffDespiteFiles = ofPorts((member, port, prefix) => {
  const urls = listOutside(member, `listen-${port}-urls`);
  const file = findSetting(member, `${prefix}cert-file`);
  if (!file?.value || urls.length === 0 || urls.some(({ scheme }) => scheme !== 'http')) return undefined;
  return t`has ${formatSetting(file)} and listens at ${urls.map(({ url }) => url).join(', ')} without TLS`;
});

/** The protocol of each port: TLS or plain HTTP, client or peer. */
export const detectIncompleteKeyPair = ofMembers((member) =>
  ['', 'peer-', 'client-', 'peer-client-'].flatMap((prefix) => {
    const files = [`${prefix}cert-file`, `${prefix}key-file`];
    const lacks = files.filter((flag) => !isSettingGiven(member, flag));
    const setting = findSetting(member, files.find((flag) => !lacks.includes(flag)) ?? '');
    if (lacks.length !== 1 || setting === undefined) return [];
    return t`${member.name} has ${formatSetting(setting)}, but --${lacks[0]} is not set.`;
  }),
);

export const detectIncompleteClientPair: Rule = ({ client: { certificate, key } = {} }) => {
  if ((certificate === undefined) === (key === undefined)) return [];
  const has = certificate ? t`certificate ${certificate.path} but no key` : t`key ${key?.path} but no certificate`;
  return { hosts: [CLIENT], text: t`The client has the ${has}.` };
};

/** The peer URLs that one member has for another. After the first start the member list counts. */
function listDialled(from: MemberEvidence, to: MemberEvidence): { urls: UrlParts[]; isListed: boolean } {
  const listed = from.memberList?.find(({ name }) => name === to.name)?.peerUrls;
  const initial = isInitialised(from) === true ? [] : parseInitialCluster(from).filter(({ name }) => name === to.name);
  const urls = listed ?? initial.map(({ url }) => url);
  return { urls: urls.flatMap((url) => parseUrl(url) ?? []), isListed: listed !== undefined };
}

/** A rule about the peer URLs that members have for each other. @param find the wrong URL */
const ofPeerUrls = (
  find: (urls: readonly UrlParts[], to: MemberEvidence) => UrlParts | undefined,
  text: (from: string, wrong: string, to: MemberEvidence) => string,
): Rule =>
  ofMembers((to, { members }) =>
    members.flatMap((from) => {
      const { urls, isListed } = listDialled(from, to);
      const wrong = find(urls, to);
      const source = isListed ? t`the member list` : t`--initial-cluster of ${from.name}`;
      if (wrong === undefined) return [];
      return { hosts: [isListed ? to.name : from.name], text: text(source, wrong.url, to), values: { host: to.name } };
    }),
  );

/** Compares the schemes of the dialled peer URLs with those of the listeners. */
export const detectMixedPeerSchemes = ofPeerUrls(
  (urls, to) => {
    const schemes = unique(listOutside(to, 'listen-peer-urls').map(({ scheme }) => scheme));
    if (schemes.length !== 1) return undefined;
    return urls.find(({ scheme }) => scheme !== schemes[0] && /^https?$/.test(scheme));
  },
  (source, url, to) =>
    t`${to.name} listens for peers at ${getSettingValue(to, 'listen-peer-urls')}; ${source} has ${url} for it.`,
);

export const detectPeerOnClientPort = ofPeerUrls(
  (urls, to) => {
    const has = (flag: string, { port }: UrlParts) => getSettingUrls(to, flag).some((each) => each.port === port);
    return urls.find((url) => has('listen-client-urls', url) && !has('listen-peer-urls', url));
  },
  (source, url, to) =>
    t`${to.name} listens for clients at ${getSettingValue(to, 'listen-client-urls')}; ${source} has that port in its peer URL ${url}.`,
);

/** Clients that ask the cluster for its members (Patroni, etcdctl 2) then dial that port, now and then only. */
export const detectAdvertisedPeerPort: Rule = (evidence) =>
  getMemberList(evidence).flatMap(({ name, clientUrls, peerUrls }) => {
    // With the clients’ port it is the peer URL that is wrong.
    const url = clientUrls.find((each) => peerUrls.includes(each) && !/:(?:2379|4001)$/.test(each));
    if (url === undefined) return [];
    return {
      title: t`{host} sends clients to its peer port`,
      hosts: [name],
      text: t`The member list has ${url} for ${name} as its client URL and as its peer URL.`,
      values: { host: name },
      words: t`Set --advertise-client-urls of {host} to the port of its --listen-client-urls (2379), and restart that member. Clients that keep the member list need a restart, too.`,
      commands: [({ settings }) => settings, 'etcdctl member list -w table'],
    };
  });

/**
 * The list and the listener agree on http, so the members reach each other. Only a profile says that https is wanted; a manually
 * created cluster may use http on purpose. If list and listener differ, the cause is `peer-http-https-mix`.
 */
export const detectPeersWithoutTls = ofMembers((member, evidence) => {
  const urls = findListed(getMemberList(evidence), member)?.peerUrls ?? [];
  const isWanted = evidence.door === 'profile' && !getSettingValue(member, 'listen-peer-urls').startsWith('https:');
  return isWanted && urls.length > 0 && urls.every(isHttp)
    ? t`The member list has ${urls.join(', ')} for ${member.name}, but the profile requires https.`
    : undefined;
});

const VERSIONS = ['TLS1.2', 'TLS1.3'];
/** RFC 8446, 6.2. */
const ALERT = { handshakeFailure: 40, protocolVersion: 70 } as const;

/** The oldest and the newest version that a member supports, as places in VERSIONS. */
function getTlsRange(member: MemberEvidence): { min: string; max: string; from: number; to: number } {
  const [min, max] = [getSettingValue(member, 'tls-min-version'), getSettingValue(member, 'tls-max-version')];
  const rank = (version: string, otherwise: number) =>
    VERSIONS.includes(version) ? VERSIONS.indexOf(version) : otherwise;
  return { min, max, from: rank(min, 0), to: rank(max, 1) };
}

/** TLS versions and cipher suites that two ends have in common. */
export const detectMembersWithoutCommonTls = ofMembers((member, { members }) =>
  members.filter(hasKnownSettings).flatMap((other) => {
    const [{ min, from }, { max, to }] = [getTlsRange(member), getTlsRange(other)];
    if (other === member || !hasKnownSettings(member) || from <= to) return [];
    return {
      hosts: [member.name, other.name],
      text: t`${member.name} requires at least ${min}, but ${other.name} supports at most ${max}.`,
    };
  }),
);

export const detectRefusedTlsVersion = ofDials(({ alert, code = '', url }) =>
  alert === ALERT.protocolVersion || /UNSUPPORTED_PROTOCOL|ALERT_PROTOCOL_VERSION/.test(code)
    ? { text: t`${url} refuses TLS 1.2 and 1.3.`, values: { target: url } }
    : undefined,
);

/** Suites of TLS 1.2 name the type of the certificate's key. */
export const detectNoCommonCipher = ofMembers((member, { dials }) => {
  const setting = findSetting(member, 'cipher-suites');
  const suites = splitList(setting?.value ?? '').filter((name) => !/^TLS_(?:AES|CHACHA20)/.test(name));
  const key = member.files['server-cert']?.certificates[0]?.publicKeyAlgorithm;
  if (setting === undefined || suites.length === 0 || key === undefined) return undefined;
  const refused = dials.some(
    ({ to, alert, certificate }) => to === member.name && alert === ALERT.handshakeFailure && certificate === 'client',
  );
  const fits = suites.some((name) => name.includes(key.startsWith('rsa') ? '_RSA_' : '_ECDSA_'));
  if (fits || !(refused || getTlsRange(member).to === 0)) return undefined;
  return {
    text: t`${member.name} has ${formatSetting(setting)}, but none of these suites supports its key (${key}).`,
    values: { target: member.clientUrl ?? '' },
  };
});

/** golang.org/x/net/http2 (ConfigureServer) requires one of these if suites are set and TLS 1.2 is enabled. */
const NEEDED = /^TLS_ECDHE_(?:RSA|ECDSA)_WITH_AES_128_GCM_SHA256$/;

export const detectInvalidCipherSuites = ofMembers((member) => {
  const setting = findSetting(member, 'cipher-suites');
  const suites = splitList(setting?.value ?? '');
  const { min, max, from, to } = getTlsRange(member);
  const wrong =
    suites.length > 0 && min === 'TLS1.3'
      ? t`cipher suites cannot be set if only TLS 1.3 is enabled`
      : suites.length > 0 && !suites.some((name) => NEEDED.test(name))
        ? t`HTTP/2 also requires TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 or TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256`
        : from > to
          ? t`--tls-min-version=${min} is above --tls-max-version=${max}`
          : [min, max].some((version) => version !== '' && !VERSIONS.includes(version))
            ? t`the version must be TLS1.2 or TLS1.3`
            : undefined;
  const shown = suites.length > 0 && setting ? formatSetting(setting) : `tls-min-version=${min} tls-max-version=${max}`;
  return wrong === undefined ? undefined : t`${member.name} has ${shown}: ${wrong}.`;
});
