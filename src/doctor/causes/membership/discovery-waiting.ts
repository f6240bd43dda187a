/** Cause: etcd serves no clients because it still waits for other members to register with the discovery service. */

import { formatCount } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import type { LogLine } from '../../evidence.ts';
import { memoizeByLog } from '../../log/whole-text.ts';
import { listFacts } from '../../printed/later.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS } from '../types.ts';

const WAITING_MESSAGE = /found (?<found>\d+) peer\(s\), waiting for (?<missing>\d+) more/;
/** The same message since 3.4, with the numbers in log fields. The second form is that of v3 discovery. */
const WAITING_MESSAGE_SINCE_34 =
  /^(?:found peers from discovery server; waiting for more|waiting for peers from discovery service)$/;
const DISCOVERY_COMPLETE =
  /found \d+ needed peer|found all needed peers|ready to serve client requests|became leader|elected leader/;
const DISCOVERY_FAILED = /discovery: |discovery failed|discovery token|registered with discovery/;
const CLIENT_FAILURE = /deadline exceeded|timed? ?out|connection refused|cluster is unavailable|etcd cluster is un/i;

/** A discovery URL, which ends with a hexadecimal token. */
const SERVICE_URL = /https?:\/\/[^\s"'(),;]*?\/[0-9a-f]{16,64}\b/;

const findDiscoveryUrl = memoizeByLog((lines) => {
  const discoveryLines = lines.filter(({ raw }) => /discovery/i.test(raw));
  return discoveryLines.flatMap(({ raw }) => SERVICE_URL.exec(raw)?.[0] ?? [])[0];
});

interface Waiting {
  line: LogLine;
  /** How many members have registered, and how many have yet to. */
  found: number;
  missing: number;
}

function readWaiting(line: LogLine): Waiting | undefined {
  const { message, fields } = line;
  const groups = WAITING_MESSAGE.exec(message)?.groups;
  if (groups !== undefined) return { line, found: Number(groups.found), missing: Number(groups.missing) };
  if (!WAITING_MESSAGE_SINCE_34.test(message)) return undefined;
  const found = Number(fields['found-peers']);
  // v2 discovery logs the number of missing members, v3 discovery the size of the cluster.
  const missing = Number(fields['needed-peers'] ?? Number(fields.clusterSize) - found);
  return Number.isNaN(found + missing) || missing < 1 ? undefined : { line, found, missing };
}

/** A member that waits for others to register has not failed, but serves no clients yet. */
const detectDiscoveryWait: Check = ({ lines, printed = [] }) => {
  const lastWait = lines.flatMap((line) => readWaiting(line) ?? []).at(-1);
  if (lastWait === undefined) return [];
  const laterLines = lines.slice(lines.indexOf(lastWait.line) + 1).filter(({ host }) => host === lastWait.line.host);
  const isOver = laterLines.some(
    ({ message, error }) => DISCOVERY_COMPLETE.test(message) || DISCOVERY_FAILED.test(`${message} ${error}`),
  );
  // A pasted member list shows that the cluster has formed.
  if (isOver || listFacts(printed, 'memberList').length > 0) return [];
  const { found, missing, line } = lastWait;
  const size = found + missing;
  const url = findDiscoveryUrl(lines);
  return {
    title: t`etcd is not serving clients: waiting for ${formatCount(missing, 'member')} to register with the discovery service`,
    text: t`${found} of ${size} members have registered: the discovery URL was created for ${size}. etcd is waiting for ${missing} more.`,
    certainty: line.isLoggedByEtcd ? 'proved' : 'likely',
    hosts: line.host === undefined ? [] : [line.host],
    values: { size: String(size), missing: String(missing), ...(url !== undefined && { url }) },
    // The wait also explains the errors of clients.
    lines: [
      ...lines.filter((each) => readWaiting(each) !== undefined),
      ...lines.filter(({ raw, program }) => program !== 'etcd' && CLIENT_FAILURE.test(raw)),
    ],
  };
};

export const discoveryWaiting: Cause = {
  id: 'discovery-waiting',
  family: 'membership',
  title: t`etcd is not serving clients: waiting for more members to register with the discovery service`,
  explanation: t`A discovery URL is created for a fixed number of members. Each member registers at first start, and the cluster forms only when all have registered. This is not a failure: ports and certificates are fine, and etcdctl times out because etcd is not serving yet.`,
  checks: [detectDiscoveryWait],
  leadsTo: [...DOWNTIME_EFFECTS, 'silent-port', 'listens-elsewhere'],
  instructions: [
    t`Start etcd on the missing hosts ({missing}) with the same discovery URL.`,
    t`If you want fewer than {size} members, create a new URL with the right size and start all members with it. No member has data yet, so nothing is lost. If you list all members in --initial-cluster, no discovery service is needed.`,
  ],
};
