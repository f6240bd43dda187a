/** Discovery of the other members, by a service or by SRV records. Pure. */

import { formatCount, formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { judgeOnce } from '../log/whole-text.ts';
import { listFacts } from '../printed/later.ts';
import { getSettingUrls } from '../queries.ts';
import type { Rule } from './frame.ts';

const WAITS = /found (?<found>\d+) peer\(s\), waiting for (?<missing>\d+) more/;
/** The same since 3.4, with the numbers in fields; the second one is the service of API v3. */
const WAITS_SINCE_34 =
  /^(?:found peers from discovery server; waiting for more|waiting for peers from discovery service)$/;
const IS_COMPLETE =
  /found \d+ needed peer|found all needed peers|ready to serve client requests|became leader|elected leader/;
const GIVES_UP = /discovery: |discovery failed|discovery token|registered with discovery/;
const IS_SILENT = /deadline exceeded|timed? ?out|connection refused|cluster is unavailable|etcd cluster is un/i;

/** etcd's own service, or any other one. */
const SERVICE_URL = /https?:\/\/[^\s"'(),;]*?\/[0-9a-f]{16,64}\b/;

const findDiscoveryUrl = judgeOnce((lines) => {
  const named = lines.filter(({ raw }) => /discovery/i.test(raw));
  return named.flatMap(({ raw }) => SERVICE_URL.exec(raw)?.[0] ?? [])[0];
});

interface Waiting {
  line: LogLine;
  found: number;
  missing: number;
}

function readWaiting(line: LogLine): Waiting | undefined {
  const { message, fields } = line;
  const groups = WAITS.exec(message)?.groups;
  if (groups !== undefined) return { line, found: Number(groups.found), missing: Number(groups.missing) };
  if (!WAITS_SINCE_34.test(message)) return undefined;
  const found = Number(fields['found-peers']);
  const missing = Number(fields['needed-peers'] ?? Number(fields.clusterSize) - found);
  return Number.isNaN(found + missing) || missing < 1 ? undefined : { line, found, missing };
}

/**
 * The first start through a discovery service, as etcd's log tells it: who has registered, and who is awaited. A start that waits
 * has not failed, and is not healthy: etcd answers no client yet.
 */
export const detectDiscoveryWait: Rule = ({ lines, printed = [] }) => {
  const last = lines.flatMap((line) => readWaiting(line) ?? []).at(-1);
  if (last === undefined) return [];
  const after = lines.slice(lines.indexOf(last.line) + 1).filter(({ host }) => host === last.line.host);
  const isOver = after.some(({ message, error }) => IS_COMPLETE.test(message) || GIVES_UP.test(`${message} ${error}`));
  if (isOver || listFacts(printed, 'memberList').length > 0) return [];
  const { found, missing, line } = last;
  const size = found + missing;
  const url = findDiscoveryUrl(lines);
  return {
    title: t`etcd waits for ${formatCount(missing, 'member')} to register with the discovery service, and answers no client until then`,
    text: t`${found} of ${size} members have registered: the discovery URL was made for ${size}. etcd waits for ${missing} more.`,
    certainty: line.isOwn ? 'proved' : 'likely',
    hosts: line.host === undefined ? [] : [line.host],
    values: { size: String(size), missing: String(missing), ...(url !== undefined && { url }) },
    lines: [
      ...lines.filter((each) => readWaiting(each) !== undefined),
      ...lines.filter(({ raw, program }) => program !== 'etcd' && IS_SILENT.test(raw)),
    ],
  };
};

interface SrvRecord {
  /** _etcd-server or _etcd-server-ssl */
  service: string;
  domain: string;
  /** Priority, weight, port: as written. */
  numbers: readonly [string, string, string];
  target: string;
  line: LogLine;
}

const SERVICE = String.raw`(?<service>_etcd-server(?:-ssl)?)\._tcp(?:\.(?<domain>[\w.-]*?)\.?)?`;
const NUMBERS = String.raw`(?<first>\d+)\s+(?<second>\d+)\s+(?<third>\d+)\s+(?<target>[\w.-]+?)\.?(?:\s|$)`;
const FORMATS: readonly RegExp[] = [
  // A zone file and dig; host; nslookup.
  new RegExp(String.raw`(?:^|\s)${SERVICE}(?:\s+\w+){0,2}?\s+SRV\s+${NUMBERS}`),
  new RegExp(String.raw`(?:^|\s)${SERVICE} (?:has SRV record|\s*service =) ${NUMBERS}`),
];
/** dnsmasq: target and port come first. */
const DNSMASQ = new RegExp(
  String.raw`srv-host=${SERVICE},(?<target>[\w.-]+),(?<third>\d+)(?:,(?<first>\d+))?(?:,(?<second>\d+))?`,
);

function readRecord(line: LogLine): SrvRecord | [] {
  const groups = [...FORMATS, DNSMASQ]
    .map((format) => format.exec(line.raw)?.groups)
    .find((each) => each !== undefined);
  if (groups === undefined) return [];
  const { service = '', domain = '', first = '0', second = '0', third = '', target = '' } = groups;
  return { service, domain, numbers: [first, second, third], target, line };
}

const PEER_PORT = '2380';

/** Peer port of the members: as the text has it, else the usual one. */
function findPeerPort({ members, lines }: Evidence): string {
  const own = members.flatMap((member) => getSettingUrls(member, 'initial-advertise-peer-urls'));
  const typed = lines.flatMap(
    ({ raw }) => /initial-advertise-peer-urls[= ]["']?https?:\/\/[^\s,"']+?:(\d+)/i.exec(raw)?.[1] ?? [],
  );
  return [...own.map(({ port }) => port), ...typed][0] ?? PEER_PORT;
}

const FAILS = /in SRV records|SRV discovery|querying DNS SRV|discovery-srv/i;

/** SRV records that a text shows, compared with what etcd does with them: it takes port and target for a member's peer URL. */
export const detectWrongRecords: Rule = (evidence) => {
  const { lines } = evidence;
  const failed = lines.filter(({ raw }) => FAILS.test(raw) && !/^--?discovery/.test(raw));
  const port = findPeerPort(evidence);
  const wrong = lines.flatMap(readRecord).filter(({ numbers: [, , third] }) => third !== port);
  const [record] = wrong;
  if (record === undefined || failed.length === 0) return [];
  const { numbers, target, service, domain } = record;
  const isMixed = numbers.slice(0, 2).includes(port);
  const right = `${service}._tcp${domain === '' ? '' : `.${domain}.`} IN SRV 0 0 ${port} ${target}${target.includes('.') ? '.' : ''}`;
  return {
    title: isMixed
      ? t`The SRV records have their numbers in the wrong order, so etcd reads port {wrong}`
      : t`The SRV records name port {wrong}, and the members reach each other at {port}`,
    text: [
      t`${formatList(unique(wrong.map((each) => each.target)))}: the records say port ${numbers[2]}.`,
      ...failed.slice(0, 1).map(quoteLine),
    ],
    values: { wrong: numbers[2], port },
    lines: failed,
    words: [
      t`The order is priority, weight, port, target. Write each record of {service} so, with the port of --initial-advertise-peer-urls: ${right}`,
      t`Records of _etcd-client have the port for clients (2379) in the same place. Raise the zone’s serial number, reload the DNS server, and look at the answer before you start etcd again.`,
    ].map((text) => text.replace('{service}', service)),
    commands: [`dig +noall +answer SRV ${service}._tcp.${domain || 'DOMAIN'}`],
  };
};
