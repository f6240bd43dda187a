/** Reads what etcdctl, curl and service managers print of a cluster and its members. */

import type { EtcdMember } from '../../etcd/members.ts';
import { anyOf } from '../any-of.ts';
import type { PrintedFacts, PrintedOutput } from './types.ts';

/** 61bfa07c2d9e3384, started, kv1, https://…:2380, https://…:2379, false; as a table with bars between them. */
const MEMBER = /^(?:\| *)?(?<id>[0-9a-f]{8,16})(?: *\| *|, )(?:un)?started(?: *\||,)/;
/** etcdctl up to 3.3: 8e9e05c52164694d: name=pi1 peerURLs=https://…:2380 clientURLs=https://…:2379 isLeader=true */
const OLD_MEMBER =
  /^(?<id>[0-9a-f]{8,16})(?<state>\[unstarted\])?: (?:name=(?<name>\S+) )?peerURLs=(?<peer>\S+)(?: clientURLs=(?<client>\S*))?/;
/** talosctl etcd members: NODE ID HOSTNAME PEER URLS CLIENT URLS LEARNER */
const TALOS_MEMBER =
  /^(?:[\w.:-]+ +)?(?<id>[0-9a-f]{15,16}) +(?<name>\S+) +(?<peer>https?:\/\/\S+) +(?<client>https?:\/\/\S+) +(?<learner>true|false)$/;
const HEALTH_ROW = anyOf([
  // etcdctl endpoint health, as a sentence or a table row
  /^(?:\| *)?(?<url>(?:https?:\/\/)?[\w.[\]:-]+:\d+) (?:is (?<word>healthy|unhealthy)\b|\| +(?<flag>true|false) \|)/,
  // etcdctl cluster-health (v2)
  /^member \S+ is (?<old>healthy|unhealthy): got (?:un)?healthy result from (?<from>\S+)/,
]);
/** systemctl status: "Active: active (running) since …; 5s ago" */
const ACTIVE = /^Active: (?<state>\w+) \((?<subState>[^)]+)\)(?:.*; (?<age>.+) ago)?/;
/** A row of "kubectl get pods", with or without the namespace. */
const POD =
  /^(?:[\w-]+ +)?(?=[\w.-]*etcd)(?<name>[\w.-]+) +(?<ready>\d+)\/(?<all>\d+) +(?<state>\w+) +\d+ *(?:\([^)]*\))? +\S+/;
/** crictl has the state before the name, docker and podman have it before the ports. */
const CONTAINER =
  /^[0-9a-f]{12,13} +\S+ +.*\bago +(?:(?<state>[A-Z][a-z]+) +(?<name>etcd\S*) |(?<up>Up|Exited|Restarting|Created)\b.* (?<last>\S*etcd\S*)$)/;
/** An uptime of seconds does not count as running: a service that keeps restarting is active between two failures. */
const SHORT_UPTIME = /^(?:\d{1,2}(?:s|ms)|\d+ms)$/;

/** Services that run a member. */
const RUNS_ETCD = /etcd|k3s|rke2|k0s/;

const splitUrls = (text = ''): string[] => text.split(',').filter((each) => each !== '');

/** Parses a row of `etcdctl member list`. Returns [] for any other row, which `flat` then drops. */
function readMember(row: string): EtcdMember | [] {
  const isTable = row.includes('|');
  const cells = row.replace(/^\| *|(?<! ) *\|$/g, '').split(isTable ? /(?:(?<! ) +)?\| */ : ', ');
  const oldFormat = OLD_MEMBER.exec(row)?.groups;
  if (!MEMBER.test(row) && oldFormat === undefined) return [];
  const [id = '', state = '', name = '', peer = '', client = '', learner = ''] = oldFormat
    ? [oldFormat.id, oldFormat.state ?? '', oldFormat.name, oldFormat.peer, oldFormat.client]
    : cells;
  return {
    // etcdctl prints IDs in hexadecimal, but `EtcdMember` has them in decimal.
    id: BigInt(`0x${id}`).toString(),
    name: state.includes('unstarted') ? '' : name,
    peerUrls: splitUrls(peer),
    clientUrls: splitUrls(client),
    isLearner: learner === 'true',
  };
}

/** Reads "etcdctl member list -w json". IDs are quoted first, because they exceed JavaScript's safe integers. */
function readJsonMembers(row: string): EtcdMember[] {
  if (!/^\{"header":.*"members":\[/.test(row)) return [];
  try {
    const { members } = JSON.parse(row.replace(/"ID":(\d+)/g, '"ID":"$1"')) as { members: Record<string, unknown>[] };
    const texts = (value: unknown): string[] => (Array.isArray(value) ? value.map(String) : []);
    return members.map(({ ID, name, peerURLs, clientURLs, isLearner }) => ({
      id: String(ID),
      name: typeof name === 'string' ? name : '',
      peerUrls: texts(peerURLs),
      clientUrls: texts(clientURLs),
      isLearner: isLearner === true,
    }));
  } catch {
    return [];
  }
}

function readTalosMember(row: string): EtcdMember | [] {
  const { id, name = '', peer, client, learner } = TALOS_MEMBER.exec(row)?.groups ?? {};
  if (id === undefined) return [];
  return {
    id: BigInt(`0x${id}`).toString(),
    name,
    peerUrls: splitUrls(peer),
    clientUrls: splitUrls(client),
    isLearner: learner === 'true',
  };
}

function readHealth(row: string): NonNullable<PrintedFacts['health']> {
  const { url, from: v2Url, word: sentenceState, flag: tableState, old: v2State } = HEALTH_ROW.exec(row)?.groups ?? {};
  const endpoint = url ?? v2Url;
  return endpoint === undefined
    ? []
    : [{ url: endpoint, isHealthy: (sentenceState ?? tableState ?? v2State) === 'healthy' || tableState === 'true' }];
}

function readService(row: string, unit: string): NonNullable<PrintedFacts['services']> {
  const { state, subState, age = '' } = ACTIVE.exec(row)?.groups ?? {};
  if (state !== undefined && RUNS_ETCD.test(unit))
    return [{ name: unit, isRunning: state === 'active' && subState === 'running' && !SHORT_UPTIME.test(age) }];
  const pod = POD.exec(row)?.groups;
  if (pod?.name === undefined) return [];
  return [{ name: pod.name, isRunning: pod.state === 'Running' && pod.ready === pod.all }];
}

function readContainer(row: string): NonNullable<PrintedFacts['containers']> {
  const { state: crictlState, name: crictlName, up: dockerState, last: dockerName } = CONTAINER.exec(row)?.groups ?? {};
  const containerName = crictlName ?? dockerName;
  return containerName === undefined
    ? []
    : [{ name: containerName, isRunning: crictlState === 'Running' || dockerState === 'Up' }];
}

/** Splits member rows of equal length, which were mistaken for one wrapped line and joined. */
const BETWEEN_MEMBERS = /(?<=, (?:true|false|https?:\S{1,200}:\d{1,5})) ?(?=[0-9a-f]{15,16}, (?:un)?started, )/;

export function readCluster({ command, rows: pastedRows }: PrintedOutput): PrintedFacts {
  const rows = pastedRows.flatMap((row) => row.split(BETWEEN_MEMBERS)).map((row) => row.trim());
  const members = rows.flatMap((row) => [readMember(row), readTalosMember(row), readJsonMembers(row)].flat());
  // Of a member that is listed repeatedly, the last row is the current one.
  const memberList = [...new Map(members.map((member) => [member.id, member])).values()];
  const curlUrl = /^curl .*?(?<url>https?:\/\/[^\s"']+)\/health/.exec(command)?.groups?.url;
  const answer = rows.map((row) => /^\{"health": ?"?(true|false)/.exec(row)?.[1]).find((each) => each !== undefined);
  const health = [
    ...rows.flatMap(readHealth),
    ...(curlUrl === undefined || answer === undefined ? [] : [{ url: curlUrl, isHealthy: answer === 'true' }]),
  ];
  const unit = rows.flatMap((row) => /^[●×○*↻] (?<unit>\S+)\.service\b/.exec(row)?.groups?.unit ?? [])[0];
  // If the heading with the unit's name was not pasted, the command names it: "systemctl status etcd".
  const services = rows.flatMap((row) => readService(row, unit ?? command));
  const containers = rows.flatMap(readContainer);
  const alarms = rows.flatMap((row) => /^memberID:\d+ alarm:(\w+)/.exec(row)?.[1] ?? []);
  const isAlarmListOutput =
    /^etcdctl .*\balarm list\b/.test(command) && rows.every((row) => row === '' || /^memberID:/.test(row));
  return {
    ...(memberList.length > 0 && { memberList }),
    ...(health.length > 0 && { health }),
    ...(services.length > 0 && { services }),
    ...(containers.length > 0 && { containers }),
    ...((alarms.length > 0 || isAlarmListOutput) && { alarms }),
  };
}
