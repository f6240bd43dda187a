/** What containers and folders of short life do to etcd’s data, addresses and names. Pure. */

import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { findCommand } from '../queries.ts';
import { inText, type Measured, type Rule } from './frame.ts';

/** In the words of a user. */
const GONE =
  /\b(?:data|keys?|values?|everything|entries|users|records|contents?|database|settings?)\b.{0,60}\b(?:gone|los[te]\w*|empty|disappear\w*|vanish\w*|missing|deleted|wiped|not persist\w*|reset)\b|\b(?:los(?:es?|ing|t)|persist\w*|keep)\b.{0,40}\b(?:data|keys?|everything)\b|数据(?:丢失|没了|不见)|Daten (?:weg|verloren)/i;
const IMAGE = /^image:\s*["']?(?<image>\S*\betcd\b\S*)/;
const RUN = /\b(?:docker|podman|nerdctl)\b.* run\b/;
/** "- ./data:/etcd-data", "-v kv:/data", "target: /data" */
const MOUNTS =
  /(?:^-\s+|\s-v[= ]?|--volume[= ])["']?[\w./~${}-]+:(?<path>\/[\w./-]+)|\b(?:target|dst|destination)[:=]\s*(?<target>\/[\w./-]+)/gm;
const DATA_DIR = /(?:--data-dir|ETCD_DATA_DIR)["']?[=: ,]+["']?(?<path>\/[\w./-]+)/;
const BITNAMI = '/bitnami/etcd';

/** "kv:" above the keys of a service in a compose file, and not "volumes:" above a list. */
const isService = ({ raw }: LogLine, below?: LogLine): boolean =>
  /^[\w.-]+:$/.test(raw) && below?.raw.startsWith('-') === false;

/** Rows about one container: from its name, or the image before, to the next name or image, or a command with the rows that it goes on in. */
function findRows(lines: readonly LogLine[]): readonly LogLine[] {
  const rows = lines.toSorted((a, b) => (a.row ?? 0) - (b.row ?? 0));
  const isImage = ({ raw }: LogLine): boolean => /^image:/.test(raw);
  const at = rows.findIndex(({ raw }) => IMAGE.test(raw));
  if (at >= 0) {
    const next = rows.findIndex((line, index) => index > at && isImage(line));
    const start = rows.findLastIndex(
      (line, index) => index < at && (isImage(line) || isService(line, rows[index + 1])),
    );
    if (next < 0) return rows.slice(start + 1);
    const end = rows.findLastIndex((line, index) => index > at && index < next && isService(line, rows[index + 1]));
    return rows.slice(start + 1, end < 0 ? next : end);
  }
  const command = findCommand(rows, RUN);
  return /\betcd\b/.test(command.text) ? command.rows : [];
}

const isOfContainer = (lines: readonly LogLine[]): boolean => findRows(lines).length > 0;

/** etcd's data in a container that has no volume for it: it is gone with the container. */
export const detectDataInContainer: Rule = inText(({ lines }) => {
  const complaint = lines.find(({ isProse, raw }) => isProse === true && GONE.test(raw));
  const rows = findRows(lines);
  if (complaint === undefined || rows.length === 0) return [];
  const text = rows.map(({ raw }) => raw.replace(/\\$/, '')).join('\n');
  const mounted = [...text.matchAll(MOUNTS)].flatMap(({ groups }) => groups?.path ?? groups?.target ?? []);
  const folder = DATA_DIR.exec(text)?.groups?.path ?? (text.includes('bitnami') ? BITNAMI : undefined);
  const isKept = folder !== undefined && mounted.some((path) => `${folder}/`.startsWith(`${path.replace(/\/$/, '')}/`));
  const volume = mounted[0];
  if (isKept) return [];
  return {
    text: [
      volume === undefined
        ? t`The container of etcd has no volume.`
        : t`The container has a volume at ${volume}, but etcd’s data is at ${folder ?? t`its default place, outside of it`}.`,
      quoteLine(complaint),
    ],
    values: { folder: volume ?? folder ?? '/etcd-data' },
  };
});

const ANY_DATA_DIR = /(?:--data-dir|ETCD_DATA_DIR|^data-dir)["']?[=: ]+["']?(?<path>[^\s"']+)/;
const EMPTIED = /^\/(?:tmp|run|var\/run|dev\/shm)(?:\/|$)/;

/** "etcd --name new" as a typed command or in a list of processes, without a folder of its own. */
const STARTED = /(?:^|[\s/])etcd2?(?:\.exe)? .*?--?name[= ]["']?(?<name>[\w.-]+)/;
const FOLDER = /(?<![\w./-])(?<name>[\w-][\w.-]*)\.etcd\b/g;

/** Without --data-dir the folder is called after the member: with another name etcd begins with an empty one. */
export const detectRenamedFolder: Rule = inText(({ lines }) => {
  const complaint = lines.find(({ isProse, raw }) => isProse === true && GONE.test(raw));
  const started = lines.find(({ raw }) => STARTED.test(raw));
  const name = STARTED.exec(started?.raw ?? '')?.groups?.name;
  const folders = unique(
    lines.flatMap(({ raw }) => [...raw.matchAll(FOLDER)].flatMap(({ groups }) => groups?.name ?? [])),
  );
  const former = folders.find((each) => each !== name);
  if (complaint === undefined || name === undefined || former === undefined) return [];
  if (lines.some(({ raw }) => ANY_DATA_DIR.test(raw))) return [];
  return {
    title: t`The data is still there: etcd has another name now, and so uses another folder`,
    text: t`There is a folder ${former}.etcd, and etcd was started with the name ${name}, which makes it use ${name}.etcd.`,
    words: [
      t`Without --data-dir etcd keeps its data in a folder NAME.etcd, where it is started. Stop it, and copy ${former}.etcd to be safe.`,
      t`Then start it with --name ${former} as before, or with --data-dir and the whole path of ${former}.etcd. What was written since is in the new folder.`,
    ],
    commands: [`ls -la ${former}.etcd/member`],
  };
});

/** Data in a folder that is emptied at boot, or that depends on where etcd was started. */
export const detectVolatileData: Rule = inText(({ lines }) => {
  const complaint = lines.find(({ isProse, raw }) => isProse === true && GONE.test(raw));
  if (complaint === undefined || isOfContainer(lines)) return [];
  const shown = lines.find(({ raw, isProse }) => isProse !== true && ANY_DATA_DIR.test(raw));
  const path = ANY_DATA_DIR.exec(shown?.raw ?? '')?.groups?.path;
  const folder = lines.flatMap(({ raw }) => /^WorkingDirectory=-?(\S+)$/.exec(raw)?.[1] ?? [])[0];
  const isRelative = path !== undefined && !/^(?:\/|[A-Z]:|\$\{?\w+\}?$)/i.test(path);
  const isEmptied = EMPTIED.test(path ?? '') || (isRelative && EMPTIED.test(folder ?? ''));
  if (shown === undefined || path === undefined || (!isRelative && !isEmptied)) return [];
  return {
    title: isEmptied
      ? t`etcd’s data is in a folder that the system empties when it starts`
      : t`etcd’s data folder depends on where etcd is started, and it was started elsewhere`,
    text: [quoteLine(shown), quoteLine(complaint)],
    words: [
      t`Look for a folder "member" of the former data, and copy it before you start anything there. What was in /tmp or /run is gone after a reboot: then only a snapshot or another member has the data.`,
      t`Set --data-dir to a whole path that stays, such as /var/lib/etcd.`,
    ],
    commands: ['sudo find / -xdev -type d -path "*/member/snap" 2>/dev/null', ({ settings }) => settings],
  };
});

const DIALS =
  /\b(?:curl|wget|etcdctl|telnet|nc)\b.*?\b(?<address>172\.(?:1[7-9]|2\d|3[01])\.0\.\d{1,3})\b[: ](?<port>2379|4001)\b/;
const SILENT =
  /^curl: \((?:7|28)\).*(?:timed? ?out|No route|Operation)|^Error: .*deadline exceeded|^wget: .*timed out/i;

/** A client dials the address that a container has inside Docker’s network, and gets no answer. The error that follows names no address. */
export const detectContainerAddress: Rule = inText(({ lines }) => {
  const index = lines.findIndex(({ raw }) => DIALS.test(raw));
  const { address = '', port = '' } = DIALS.exec(lines[index]?.raw ?? '')?.groups ?? {};
  const failed = lines.slice(index + 1, index + 3).find(({ raw }) => SILENT.test(raw));
  if (index < 0 || failed === undefined) return [];
  return {
    title: t`{remote} is an address inside Docker’s network, which this client does not reach`,
    text: quoteLine(failed),
    lines: [failed],
    values: { remote: address, port },
    words: t`Only the host of the container reaches that address, and on macOS and Windows not even that one. Publish the port (-p {port}:{port}) and dial localhost on that host, or its own address from others. etcd has to listen on 0.0.0.0 for that.`,
    commands: ['docker port CONTAINER', 'curl http://localhost:{port}/version'],
  };
});

/** With the official images, which add no listen URL. */
const RUNS_ETCD = /\b(?:docker|podman|nerdctl)\b.* (?:run|create)\b.*\betcd\b/;
const PUBLISHES = /(?:\s(?:-p|--publish)[= ]?|^-\s+)["']?(?:[\d.]+:)?(?:\d+:)?(?<port>2379|4001)\b|\s-P\s/;
const COMPOSE_IMAGE = /^image:\s*\S*\betcd\b/;
/** Bitnami's start script sets all interfaces, and a client inside the container needs no port. */
const IS_OPEN =
  /listen[-_]client[-_]urls["']?[= :"'[]{1,4}(?!https?:\/\/(?:127\.|localhost|\[::1\])[^,\s"']*(?:[\s"']|$))|\bbitnami\b|--net(?:work)?[= ]host|network_mode:\s*["']?host|\s-(?:bind-)?addr[= ]|serving .{0,80} (?:0\.0\.0\.0|\[::\]):\d/i;
const IS_INSIDE = /\bexec\b.{0,200}\betcdctl\b/;
const FAILS =
  /\b(?:error|fail(?:s|ed|ure|ing)?|refused|reset|unreachable|unhealthy|unavailable|timed? ?out|exceeded|can ?not|can't|could ?n[o']t|unable|Empty reply|does ?n[o']t (?:work|answer|respond|connect))\b/i;
/** The port was reached, or the container did not start. */
const IS_OTHER =
  /x509|\btls: |certificate|etcdserver: |Error response from daemon|already (?:allocated|in use)|: 1\d\d: |\b40\d\b|not found/i;
/** Nothing but the missing connection makes these. */
const IS_CONNECTION =
  /refused|reset|unreachable|not reachable|unavailable|timed? ?out|deadline exceeded|Empty reply|cannot sync|connection failed/i;

function findPublished(lines: readonly LogLine[]): readonly LogLine[] | undefined {
  const typed = findCommand(lines, /\b(?:docker|podman|nerdctl)\b.* (?:run|create)\b/);
  if (RUNS_ETCD.test(typed.text) && PUBLISHES.test(typed.text)) return typed.rows;
  const rows = lines.filter(({ raw }) => COMPOSE_IMAGE.test(raw) || /^-\s+["']?(?:\d+:)?2379\b/.test(raw));
  return rows.some(({ raw }) => COMPOSE_IMAGE.test(raw)) && rows.length > 1 ? rows : undefined;
}

/** By default etcd listens on 127.0.0.1, which in a container is the container alone. So every client outside fails, in any words. */
export const detectContainerLoopback: Rule = inText(({ lines }) => {
  const published = findPublished(lines);
  if (published === undefined || lines.some(({ raw, level }) => level === 'fatal' || IS_OPEN.test(raw))) return [];
  const isFailure = (line: LogLine): boolean =>
    line.program !== 'etcd' && !published.includes(line) && FAILS.test(line.raw) && !IS_OTHER.test(line.raw);
  const all = lines.filter(isFailure);
  // A client inside the container needs no port. curl and others fail outside.
  const failures = lines.some(({ raw }) => IS_INSIDE.test(raw)) ? all.filter(({ raw }) => /^curl: \(/.test(raw)) : all;
  const unconnected = failures.filter(({ raw }) => IS_CONNECTION.test(raw));
  const failed = unconnected[0] ?? failures[0];
  if (failed === undefined) return [];
  return {
    title: t`In its container etcd listens on 127.0.0.1 alone, so the published port does not reach it`,
    text: [t`The port is published, but etcd listens on 127.0.0.1 in its container.`, quoteLine(failed)],
    lines: unconnected,
    words: t`Start etcd with --listen-client-urls=http://0.0.0.0:2379 (https with TLS), and --advertise-client-urls with the address that clients dial. Both are needed.`,
  };
});

/** A name without a dot, as containers have it. */
const NOT_FOUND =
  /\b(?:lookup |resolve (?:host(?:name)? )?['"]?|resolve host: |lookup address )(?!localhost\b)(?<name>[a-z][\w-]{0,62})(?=['":, ]|$)(?![.\w]*\.\w).{0,80}(?:no such host|server misbehaving|not known|not found|temporary failure|$)/i;
const IS_DEFAULT = /\b(?:docker|podman) run\b|(?<![\d.])172\.17\.0\.\d/;
const HAS_NETWORK =
  /--net(?:work)?\b|\bnetwork(?:s|_mode)?:|\bdocker[- ]compose\b|\bcompose\.ya?ml\b|\b(?:overlay|kubectl|kubelet|swarm)\b|\bdocker network\b/i;

/** Containers that look for each other by name in Docker's default network, which has no names. */
export function findDefaultBridge({ lines }: Evidence): Measured | [] {
  const failed = lines.filter(({ raw, isProse }) => isProse !== true && NOT_FOUND.test(raw));
  const [first] = failed;
  const shown = lines.find(({ raw }) => IS_DEFAULT.test(raw));
  if (first === undefined || shown === undefined || lines.some(({ raw }) => HAS_NETWORK.test(raw))) return [];
  return {
    id: 'name-unknown',
    title: t`In Docker’s default network containers do not find each other by name`,
    text: [quoteLine(first), quoteLine(shown)],
    lines: failed,
    values: { name: NOT_FOUND.exec(first.raw)?.groups?.name ?? '' },
    words: [
      t`Make a network of your own: there each container answers to its name. Connect the containers that run to it, and start new ones with --network etcd-network --name {name}.`,
      t`Containers on several machines need an overlay network (Swarm), or --network host and the addresses of the machines.`,
    ],
    commands: [
      'sudo docker network create etcd-network',
      'sudo docker network connect etcd-network {name}',
      'sudo docker network inspect etcd-network',
    ],
  };
}
