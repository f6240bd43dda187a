/** Addresses in a text that etcd or its clients cannot use, or not yet. Pure. */
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { formatMemberId, formatUrlHost } from '../../etcd/members.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { LogLine } from '../evidence.ts';
import { findHandedOut } from '../log/handed-out.ts';
import { listFacts } from '../printed/later.ts';
import type { Printed } from '../printed/types.ts';
import { isIpAddress, isLoopback, isWildcardAddress, parseUrl } from '../queries.ts';
import { inText, ofLine, type Rule } from './frame.ts';

const DIGITS = /https?:\/\/(?<name>\d[\d.]*\.\d+):\d{2,5}\b/g;

/** Digits and dots alone, but no IPv4 address: etcd then asks DNS for it. */
export const isMistypedAddress = (host: string): boolean => /^[\d.]+$/.test(host) && !isIpAddress(host);

/** In settings, commands and member lists. */
export const detectMistypedAddress: Rule = ({ lines }) => {
  const dialled = lines.flatMap(({ raw }) => [...raw.matchAll(DIGITS)].map(({ groups }) => groups?.name ?? ''));
  return [...new Set(dialled.filter(isMistypedAddress))].map((name) => ({
    certainty: 'likely',
    text: t`"${name}" is no IPv4 address: one has four numbers from 0 to 255.`,
    values: { name },
  }));
};

const LACKING = /listen tcp[46]? (?<address>\S{1,100}?): bind: cannot assign requested address/;
/** Later in the same log etcd has it. */
const hasIt = (address: string, { raw, host }: LogLine, before: LogLine): boolean =>
  host === before.host &&
  raw !== before.raw &&
  /listening|serving|configuring .* listeners/.test(raw) &&
  raw.includes(address);

/** An address that its host has only some time after it has booted: DHCP, a VPN, a floating address. */
export const detectLateAddress: Rule = ({ lines, told = [] }) => {
  const isAfterBoot = told.some(
    ({ event, quote }) => event === 'power-cut' || /\b(?:re)?boot(?:s|ed|ing)?\b/i.test(quote),
  );
  return lines.flatMap((line, index) => {
    const address = LACKING.exec(line.raw)?.groups?.address;
    if (address === undefined) return [];
    if (!isAfterBoot && !lines.slice(index + 1).some((later) => hasIt(address, later, line))) return [];
    return {
      ...ofLine(line),
      title: t`etcd starts before its host has the address {address}`,
      values: { address: address.replace(/:\d+$/, '') },
      words: [
        t`See whether the host has the address now. If so, let etcd wait for the network: After=network-online.target and Wants=network-online.target under [Unit], and Restart=on-failure under [Service].`,
        t`If the host has another address since it was restarted, give it the old one back, best a fixed one.`,
      ],
      commands: ['ip -brief address', 'systemctl edit etcd'],
    };
  });
};

const REFUSED = /(?:127\.0\.0\.1|localhost|\[::1\]):(?<port>\d{4,5})\b.{0,80}(?:connection refused|actively refused)/i;

/** A client without an endpoint dials 127.0.0.1, and etcd may listen at the address of the host alone. */
export const detectListenerElsewhere: Rule = ({ lines, printed = [] }) => {
  const refused = lines.filter(({ raw, program }) => program !== 'etcd' && REFUSED.test(raw));
  const port = Number(REFUSED.exec(refused[0]?.raw ?? '')?.groups?.port);
  const there = listFacts(printed, 'listeners')
    .flatMap(({ fact }) => fact)
    .filter((each) => each.port === port);
  const addresses = unique(there.map(({ address }) => address));
  const [address] = addresses;
  if (address === undefined || addresses.some((each) => isLoopback(each) || isWildcardAddress(each) || each === '*'))
    return [];
  return {
    title: t`etcd listens at {address} alone, and the client dials 127.0.0.1`,
    text: [t`Port ${port} is open at ${addresses.join(', ')}, and not at 127.0.0.1.`, ...refused.map(quoteLine)],
    lines: refused,
    values: { address: `${address}:${port}` },
    words: [
      t`Name the endpoint: --endpoints=https://{address}, or http:// if etcd has no TLS there. Without it etcdctl dials 127.0.0.1.`,
      t`To use 127.0.0.1, too, add it to --listen-client-urls, and restart the member.`,
    ],
    commands: ['export ETCDCTL_ENDPOINTS=https://{address}'],
  };
};

/** By systemd, or by an installer. A container that ends has its own log. */
const FAILS_TO_START =
  /failed to (?:re)?start (?:the )?(?:etcd|service)|\bjob for etcd\S* failed|failed to start etcd|etcd\S*: main process exited/i;

const isService = ({ raw, program }: LogLine): boolean => program !== 'container' && FAILS_TO_START.test(raw);

/** What holds the ports: a container, or a process that listens there. */
const findRunning = ({ containers = [], listeners = [] }: Printed): string | undefined =>
  containers.find(({ isRunning }) => isRunning)?.name ??
  listeners.flatMap(({ process, pid, port }) =>
    process === 'etcd' && (port === 2379 || port === 2380) ? `etcd${pid === undefined ? '' : ` (${pid})`}` : [],
  )[0];

/** A service of etcd that does not start while another etcd runs on the same host, as the text shows. */
export const detectSecondEtcd: Rule = ({ lines, printed = [] }) => {
  const failed = lines.find(isService);
  // A service that its manager shows as running is the same etcd.
  const isBack = printed.some(({ services = [] }) => services.some(({ isRunning }) => isRunning));
  const name = printed.map(findRunning).find((each) => each !== undefined);
  if (failed === undefined || isBack || name === undefined) return [];
  return {
    text: [t`The service does not start, and another etcd runs on this host: ${name}.`, quoteLine(failed)],
    hosts: failed.host === undefined ? [] : [failed.host],
    words: [
      t`The other etcd has the ports 2379 and 2380. If a cluster needs it (as on a control plane of Kubernetes), leave it alone, and use another host or other ports.`,
      t`Only if that cluster is given up: remove it with the tool that made it (kubeadm reset), then start again.`,
    ],
    commands: ['sudo ss -ltnp', 'sudo crictl ps | grep etcd'],
  };
};

const JOINS = /control-plane-join|kubeadm join|\bmember add\b|\betcd cluster to be available/;

/** What is no URL tells of no other host. */
const isLocal = (url = ''): boolean => isLoopback(parseUrl(url)?.host ?? 'localhost');

/** A member that is listed with an address of its own host alone: right for a cluster of one, until a second member joins. */
export const detectLoopbackPeer: Rule = inText(({ lines, printed = [], told = [] }) => {
  const list = listFacts(printed, 'memberList').at(-1)?.fact ?? [];
  const local = list.find(({ name, peerUrls }) => name !== '' && isLocal(peerUrls[0]));
  const others = list.filter((each) => each !== local && !isLocal(each.peerUrls[0]));
  const joins = lines.filter(({ raw }) => JOINS.test(raw) && !/localhost|127\.0\.0\.1/.test(raw));
  const isJoined = others.length > 0 || joins.length > 0 || told.some(({ event }) => event === 'member-added');
  if (local === undefined || !isJoined) return [];
  const client = parseUrl(local.clientUrls.find((url) => !isLocal(url)) ?? '');
  // ADDRESS would be filled with the listed peer URL, which is the wrong one.
  const url = client === undefined ? 'https://HOST:2380' : `${client.scheme}://${formatUrlHost(client.host)}:2380`;
  const isStuck = others.some(({ name }) => name === '') && list.length === 2;
  return {
    title: t`${local.name} is in the member list with ${local.peerUrls[0] ?? ''}, where no other host reaches it`,
    text: t`The member list has ${local.peerUrls[0] ?? ''} for ${local.name}. A start without --initial-advertise-peer-urls makes that, and a restore without it.`,
    hosts: [local.name],
    values: { url },
    lines: lines.filter(({ raw }) => JOINS.test(raw) || /context deadline|timed out/.test(raw)),
    words: isStuck
      ? [
          t`The second member was added already and cannot reach the first one. So there is no quorum, and the list cannot be changed. Copy the data directory of ${local.name} before anything else.`,
          t`${local.name} has to become a cluster of one again. If it comes from a snapshot, do that once more, with its own --name and --initial-advertise-peer-urls=${url}. Then join the other host.`,
        ]
      : [t`Give it the address at which the others reach it. Then let the other host join again.`],
    commands: isStuck ? [] : [`etcdctl member update ${formatMemberId(local.id)} --peer-urls={url}`],
  };
});

const ROUND_TRIP = /\b(?:rtt|round-trip) min\/avg\/max\S* = [\d.]+\/(?<mean>[\d.]+)\/(?<most>[\d.]+)/;
/** Of leaders, candidates and lost connections. */
const UNREST =
  /failed to send out heartbeat on time|starting a new election|lost leader|elected leader|leader changed|no leader|stepped down|request timed out|deadline exceeded/i;
/** Default of --heartbeat-interval; above half of it elections begin without a reason. */
const HEARTBEAT_MS = 100;
/** --election-timeout should be ten times as long. */
const TIMES = 10;

/** Members so far apart that etcd's default times are too short. */
export const detectFarMembers: Rule = inText(({ lines }) => {
  const measured = lines.flatMap((line) => {
    const mean = Number(ROUND_TRIP.exec(line.raw)?.groups?.mean);
    return mean >= HEARTBEAT_MS / 2 ? { line, mean } : [];
  });
  const [slowest] = measured.toSorted((a, b) => b.mean - a.mean);
  const unrest = lines.find(({ raw, isProse }) => isProse !== true && UNREST.test(raw));
  if (slowest === undefined || unrest === undefined) return [];
  const heartbeat = Math.max(HEARTBEAT_MS, Math.ceil((slowest.mean * 1.2) / 50) * 50);
  return {
    text: [quoteLine(slowest.line), quoteLine(unrest)],
    lines: lines.filter(({ raw }) => /failed to send out heartbeat on time/.test(raw)),
    values: {
      rtt: String(Math.round(slowest.mean)),
      heartbeat: String(heartbeat),
      election: String(heartbeat * TIMES),
    },
  };
});

const FAILS = /deadline exceeded|refused|unhealthy|unreachable|timed? ?out|reset|Failed to get the status/i;

const TROUBLE = /\b(?:tries|fail\w*|errors?|can ?not|can't|problem|wrong|instead|refused?|unable)\b/i;

/** Nothing can be dialled at 0.0.0.0: a client takes it for itself. */
export const detectListedWildcard: Rule = ({ lines, printed = [] }) => {
  const failed = lines.find(({ raw }) => FAILS.test(raw));
  const list = listFacts(printed, 'memberList').at(-1)?.fact ?? [];
  if (failed === undefined) return [];
  return list.flatMap(({ name, clientUrls }) => {
    const url = clientUrls.find((each) => isWildcardAddress(parseUrl(each)?.host ?? each));
    if (url === undefined) return [];
    return {
      hosts: [name],
      text: [t`The member list has ${url} for ${name}, which clients take for their own host.`, quoteLine(failed)],
    };
  });
};

/** Addresses that a client logs or has in its settings, before it dials anything. */
const GIVEN =
  /\b(?:endpoints?|ETCD\w*|etcd[-_]?(?:servers?|hosts?|address\w*))["']?\s?[=:]\s?[[("'\\]*(?:https?:\/\/)?(?<host>[\w.-]+):\d{4,5}\b|"target":"\S*\/(?<target>[\w.-]+):\d{4,5}"/i;
const DIALS_ITSELF =
  /dial(?:ing:? dial)? tcp \[?(?:http:\/\/)?(?<address>(?:127\.0\.0\.1|0\.0\.0\.0|\[::1?\]|localhost):\d{4,5})/;

/** A client that asks etcd for its members goes on with the addresses of that list, not with its own. */
export const detectDialledElsewhere: Rule = inText(({ lines }) => {
  const ofClient = lines.filter(({ raw, program }) => program !== 'etcd' && !/\betcdctl\b/.test(raw));
  const given = ofClient.flatMap((line) => {
    const { host, target } = GIVEN.exec(line.raw)?.groups ?? {};
    const name = host ?? target;
    return name === undefined ? [] : { line, name };
  });
  const [first] = given;
  const failed = ofClient.filter(({ raw }) => DIALS_ITSELF.test(raw));
  const address = DIALS_ITSELF.exec(failed[0]?.raw ?? '')?.groups?.address;
  // A setting that has the local address explains it. What a client logs may come from etcd.
  const isSet = given.some(
    ({ line, name }) => isLoopback(name) && line.level === undefined && !/create|connect/i.test(line.raw),
  );
  if (first === undefined || address === undefined || isLoopback(first.name) || isSet) return [];
  return {
    title: t`etcd sends its clients to {listed}, which only its own host reaches`,
    hosts: [first.name],
    text: [t`The client was given ${first.name}, and dials ${address} later.`, ...failed.slice(0, 2).map(quoteLine)],
    lines: failed,
    values: { given: first.name, listed: address },
    words: [
      t`Set etcd’s --advertise-client-urls (ETCD_ADVERTISE_CLIENT_URLS) to http://{given}:2379 (https with TLS), then restart it or recreate its container. The client’s settings are right: it reached {given}, and the member list sent it to {listed}.`,
      t`If the member list has no such address, the client’s host takes {given} for itself: look into its /etc/hosts.`,
    ],
    commands: ['etcdctl --endpoints={given}:2379 member list', 'getent hosts {given}'],
  };
});

/** The client reached etcd, asked it for its members, and was sent to an address that only etcd's host can use. */
export const detectHandedOutAddress: Rule = inText(({ lines }) => {
  const found = findHandedOut(lines);
  // A client on etcd's own host has no trouble with it.
  const hasTrouble = lines.some(({ raw }) => TROUBLE.test(raw));
  if (found === undefined || !(found.hasFailed || hasTrouble)) return [];
  const { given, listed, hasFailed } = found;
  // A name that only the other members and their containers know.
  const isName = !isLoopback(listed.host) && !isIpAddress(listed.host);
  const isOfPatroni = lines.some(({ raw }) => /\bpatroni/i.test(raw));
  return {
    certainty: hasFailed ? 'likely' : 'possible',
    title: isName
      ? t`etcd sends its clients to {listed}, a name that this one does not know`
      : t`etcd sends its clients to {listed}, which only its own host reaches`,
    hosts: [given.host],
    text: [
      t`${given.url} answers, and its list of members has ${listed.url}, which the client dials next.`,
      ...found.lines.slice(0, 2).map(quoteLine),
    ],
    lines: found.lines,
    values: { url: given.url, listed: listed.url },
    words: [
      isName
        ? t`etcd runs. Either let the client’s host resolve the names in that list, or set advertise-client-urls (ETCD_ADVERTISE_CLIENT_URLS) of each member to its own address that clients reach, in the place of {listed}, and restart it.`
        : t`etcd runs. On its host set advertise-client-urls (ETCD_ADVERTISE_CLIENT_URLS) to {url} in the place of {listed}, and restart it. With several members each has its own address there.`,
      ...(isOfPatroni
        ? [t`Until then use_proxies: true in Patroni’s section of etcd keeps it from asking for the list.`]
        : []),
    ],
    commands: ['etcdctl --endpoints={url} member list', ({ settings }) => settings, ({ restart }) => restart],
  };
});
