/** What connection attempts and look-ups show, each with the id of its cause or symptom. Pure. */

import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { getQuorum } from '../../etcd/members.ts';
import type { DialEvidence, Evidence, MemberEvidence } from '../evidence.ts';
import {
  CLIENT,
  findMember,
  formatSide,
  getPeerUrls,
  getSettingUrls,
  getSettingValue,
  hasReachedTls,
  isController,
  memoize,
  parseUrl,
  toHost,
} from '../queries.ts';
import { checkAnswer, findOtherListenAddress, findWrongPort, isRunning } from './answers.ts';
import type { Measured } from './frame.ts';
import { isFromController } from './handshakes.ts';
import { detectNamesOfClients, measurePastedClients } from './pasted-clients.ts';
import { detectProxyInEnvironment } from './proxies.ts';
import { judgeQuorum } from './quorum.ts';

export const measureDials = memoize((evidence: Evidence): Measured[] =>
  [
    ...detectFailedNames(evidence),
    ...evidence.dials.flatMap((dial) => {
      const target = dial.url.replace(/^https?:\/\//, '');
      const found = [
        ...(isFromController(dial) && dial.port === 'client' ? checkEndpoint(dial, evidence) : []),
        ...(dial.stage === 'tcp' ? checkConnection(dial, evidence) : []),
        ...(hasReachedTls(dial) ? checkAnswer(dial, evidence) : []),
      ];
      return found.map((each) => ({ hosts: [dial.to], ...each, values: { target, ...each.values } }));
    }),
    ...evidence.members.flatMap((member) => detectStoppedMember(member, evidence)),
    detectProxyInEnvironment(evidence),
    detectNamesOfClients(evidence),
    measurePastedClients(evidence),
    detectMissingQuorum(evidence),
  ].flat(),
);

export const REFUSED_CODE = /^(?:ECONNREFUSED|refused)$/;
export const NO_ANSWER_CODE = /^(?:ETIMEDOUT|timeout|EHOSTUNREACH|ENETUNREACH|EHOSTDOWN|ENETDOWN|unreachable)$/;

const isRefused = ({ stage, code = '' }: DialEvidence): boolean => stage === 'tcp' && REFUSED_CODE.test(code);

/** Dialled names that some host cannot resolve. */
function detectFailedNames(evidence: Evidence): Measured[] {
  const { dials, lookups, members } = evidence;
  const dialled = dials.flatMap(({ from, url, stage, code = '', said }) => {
    const name = parseUrl(url)?.host;
    return stage === 'dns' && name !== undefined ? { from, name, why: said ?? code } : [];
  });
  const needs = (from: string, name: string): boolean => {
    const own = findMember(evidence, from);
    return (
      own !== undefined && members.some((to) => to !== own && getPeerUrls(own, to).some(({ host }) => host === name))
    );
  };
  const looked = lookups.flatMap(({ from, name, addresses, failed }) =>
    addresses.length > 0 || !needs(from, name) ? [] : { from, name, why: failed ?? t`no address` },
  );
  const all = [...dialled, ...looked];
  return all
    .filter((each, index) => all.findIndex(({ from, name }) => from === each.from && name === each.name) === index)
    .map(({ from, name, why }) => {
      const other = lookups.find((each) => each.from !== from && each.name === name && each.addresses.length > 0);
      const elsewhere = other ? t`; ${formatSide(other.from)} resolves it to ${other.addresses.join(', ')}` : '';
      return {
        id: 'name-unknown',
        hosts: [toHost(from)],
        text: t`On ${formatSide(from)} the name ${name} cannot be resolved: ${why}${elsewhere}.`,
        values: { name, host: formatSide(from) },
      };
    });
}

const HTTP_FLAGS = ['listen-client-http-urls', 'listen-metrics-urls'];

/** An endpoint that the user gave: its port and scheme may be wrong. */
function checkEndpoint({ to, url, plain, alpn, etcd }: DialEvidence, { members }: Evidence): Measured[] {
  const dialled = parseUrl(url);
  if (dialled === undefined) return [];
  const member = members.find(({ name }) => name === to);
  const has = (flag: string): boolean =>
    member !== undefined && getSettingUrls(member, flag).some(({ port }) => port === dialled.port);
  const found: Measured[] = [];
  const add = (id: string, text: string, more: Partial<Measured> = {}) =>
    void found.push({ id, text, hosts: [CLIENT], ...more });
  if (dialled.scheme === 'http' && plain === 'tls')
    add('http-to-tls-port', t`The endpoint is ${url}, but the port uses TLS.`);
  // etcd selects h2 whenever it is offered (transport.TLSInfo.ServerConfig, NextProtos).
  if (alpn !== undefined && alpn !== 'h2' && plain === 'tls') {
    const isEtcd = etcd?.version !== undefined || etcd?.health?.healthy !== undefined;
    add(
      'proxy-without-http2',
      t`${url} selected ${alpn === '' ? t`neither HTTP/2 nor HTTP/1.1` : alpn}, but etcd itself selects HTTP/2: a proxy in between terminates TLS${isEtcd ? t` and connects to etcd with HTTP/1.1` : ''}.`,
      { hosts: [], certainty: isEtcd ? 'proved' : 'likely' },
    );
  }
  const httpFlag = HTTP_FLAGS.find(has);
  if (member !== undefined && httpFlag !== undefined) {
    if (has('listen-client-urls')) return found;
    const [grpc] = ['advertise-client-urls', 'listen-client-urls'].flatMap((each) => getSettingUrls(member, each));
    add(
      'listens-elsewhere',
      t`The endpoint ${url} has a port of --${httpFlag} of ${to} (${getSettingValue(member, httpFlag)}), which serves HTTP but no gRPC${grpc === undefined ? '' : t`; ${grpc.url} serves gRPC`}.`,
    );
    return found;
  }
  // If the member advertises its peer port to clients, its two ports are swapped.
  if (has('listen-peer-urls') && has('advertise-client-urls')) return found;
  const listed = members.flatMap(({ memberList = [] }) => memberList.flatMap(({ peerUrls }) => peerUrls));
  const isListed = listed.some((each) => {
    const { host, port } = parseUrl(each) ?? {};
    return host === dialled.host && port === dialled.port;
  });
  if (etcd?.health?.status === 404 || etcd?.members !== undefined)
    add('client-dials-peer-port', t`${url} answers like a peer port: it has no /health.`);
  else if ((has('listen-peer-urls') || isListed) && !has('listen-client-urls'))
    add('client-dials-peer-port', t`The endpoint ${url} has the peer port of ${to}.`);
  return found;
}

/** No TCP connection. */
function checkConnection(dial: DialEvidence, evidence: Evidence): Measured[] {
  const { from, to, url, code = '' } = dial;
  if (isRefused(dial))
    return [
      findWrongPort(dial, evidence),
      findOtherListenAddress(dial, evidence),
      { id: 'connection-refused', text: t`${url}: connection refused.` },
    ].flat();
  if (!NO_ANSWER_CODE.test(code)) return [];
  // If other hosts reach the port, only this route is affected.
  const others = unique(
    evidence.dials
      .filter((each) => each.to === to && each.url === url && each.from !== from && hasReachedTls(each))
      .map((each) => formatSide(each.from)),
  );
  const reaching = others.length > 0 ? t` and ${others.join(', ')} reaches that port` : '';
  const how =
    findMember(evidence, to)?.facts !== undefined || others.length > 0
      ? t`, although the host is reachable${reaching}: a firewall or route drops the packets`
      : '';
  const unreachable: Measured = {
    id: 'peer-unreachable',
    text: t`${formatSide(from)} gets no answer from ${url} (${code})${how}.`,
    values: { remote: parseUrl(url)?.host ?? to, remotePort: parseUrl(url)?.port || '2380' },
  };
  // This computer is no member: what it cannot reach is not known to be cut off from the others, and no replay opens the route.
  return [isController(from) ? { ...unreachable, certainty: 'likely', isManual: true } : unreachable];
}

/** The whole host was looked at, and no process, service or container is this member. */
const isMissing = ({ facts, settings, process, container }: MemberEvidence): boolean =>
  facts !== undefined &&
  facts.privilege !== 'none' &&
  settings.length === 0 &&
  process === undefined &&
  container === undefined;

/** Stopped according to its service manager, or all of its ports are closed. */
function detectStoppedMember(member: MemberEvidence, evidence: Evidence): Measured[] {
  const { name, notRunning } = member;
  const dials = evidence.dials.filter((dial) => dial.to === name);
  const found = (isProved: boolean, text: string): Measured[] => [
    { id: 'member-down', hosts: [name], certainty: isProved ? 'proved' : 'likely', text },
  ];
  if (isRunning(member)) return [];
  if (notRunning !== undefined) {
    const { manager, said, exitCode } = notRunning;
    // If it failed, its files, settings and last log lines have the reason. If it was stopped, there is no other cause.
    const hasFailed = exitCode || evidence.lines.some(({ host, level }) => host === name && level === 'fatal');
    // Another program uses its port.
    const isReplaced = dials.some((dial) => dial.port === 'client' && hasReachedTls(dial));
    const code = exitCode === undefined || isReplaced ? '' : t` (exit code ${exitCode})`;
    return found(!hasFailed && !isReplaced, t`${manager} on ${name}: ${said}${code}.`);
  }
  const refused = dials.filter(isRefused);
  if (refused.length === 0 || dials.some(hasReachedTls)) return [];
  if (isMissing(member))
    return found(
      true,
      t`Nothing on ${name} starts etcd for this cluster: it was set up anew, or its etcd was removed.`,
    );
  if (member.host !== undefined) return [];
  if (evidence.dials.some((dial) => isRefused(dial) && 'id' in findWrongPort(dial, evidence))) return [];
  return found(
    unique(refused.map(({ port }) => port)).length > 1,
    t`No program listens at ${unique(refused.map(({ url }) => url)).join(', ')}.`,
  );
}

function detectMissingQuorum(evidence: Evidence): Measured | [] {
  const { health, hasQuorum } = judgeQuorum(evidence);
  if (health === undefined || hasQuorum !== false || evidence.members.some(({ sample }) => sample === undefined))
    return [];
  const { up, total } = health;
  const needed = getQuorum(total);
  const text =
    up < needed
      ? t`${up} of ${total} members answer; ${needed} are required for a quorum.`
      : t`${up} of ${total} members answer, but see no leader: an election lasts a few seconds.`;
  return { id: 'no-quorum', text };
}

/** One sentence for each endpoint that this computer could not use: without a known cause the cluster is still not healthy. */
export const listUnreachedEndpoints = ({ dials, client }: Evidence): string[] => {
  const ours = dials.filter(
    (dial) =>
      isFromController(dial) &&
      dial.port === 'client' &&
      // Refusing a dial without a certificate is correct.
      (dial.certificate === 'client' || client?.certificate === undefined),
  );
  return unique(
    ours
      .filter(({ to, stage }) => stage !== 'ok' && !ours.some((other) => other.to === to && other.stage === 'ok'))
      .map(({ url, said, code, stage }) => `${url}: ${said ?? code ?? stage}`),
  );
};
