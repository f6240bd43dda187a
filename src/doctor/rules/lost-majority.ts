/** An etcdctl of the old API lists an error for each endpoint: together they show how many members are left. Pure. */
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { formatMemberId, getQuorum } from '../../etcd/members.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { LogLine } from '../evidence.ts';
import { listFacts } from '../printed/later.ts';
import { onlyIf } from '../types.ts';
import { inText, type Rule } from './frame.ts';

const ERRORS = /error #\d+: (?<what>[^;]{1,400})/g;
const ADDRESS = /(?:https?:\/\/|dial tcp )(?<host>[\w.-]+|\[[\da-f:]+\]):\d+/;
const IS_DOWN = /connection refused|no route to host|i\/o timeout/;

export const detectLostMajority: Rule = ({ lines }) => {
  const errors = lines.flatMap(({ raw }) => [...raw.matchAll(ERRORS)].flatMap(({ groups }) => groups?.what ?? []));
  const find = (pattern: RegExp): string[] => [
    ...new Set(errors.filter((each) => pattern.test(each)).flatMap((each) => ADDRESS.exec(each)?.groups?.host ?? [])),
  ];
  const [leaderless, down] = [find(/has no leader/), find(IS_DOWN)];
  const total = leaderless.length + down.length;
  const needed = getQuorum(total);
  if (leaderless.length === 0 || down.length === 0 || leaderless.length >= needed) return [];
  return {
    hosts: down,
    text: t`${leaderless.length} of ${total} members run, and ${needed} are needed for a leader.`,
    lines: lines.filter(({ raw }) => /error #\d+: /.test(raw)),
    words: [
      t`Start etcd on ${formatList(down)} again: with ${needed} running members the cluster works. No data is lost.`,
      t`An even number of members tolerates no more failures than one less: use 3 or 5.`,
    ],
    commands: [({ status }) => status, ({ log }) => log()],
  };
};

const NO_LEADER = /request timed out|no leader|is starting a new election/;

/** Nothing listens where a peer should, and the member that says so has no leader. */
export const detectRefusingPeer: Rule = inText(({ lines }) => {
  const refused = lines.filter(
    ({ port, raw, remote }) => port === 'peer' && remote !== undefined && /connection refused/.test(raw),
  );
  const isStuck = lines.some(({ raw }) => NO_LEADER.test(raw));
  const hosts = [...new Set(refused.flatMap(({ remote }) => remote ?? []))];
  if (!isStuck || hosts.length === 0) return [];
  return {
    hosts,
    text: t`No program listens on the peer port of ${formatList(hosts)}, and without it there is no leader.`,
    lines: refused,
  };
});

/** etcd answered, and could not bring the change to more than half of its members. */
const STUCK =
  /error trying to (?:add|remove|update|promote) member \S{1,40}: (?:context deadline|client: etcd cluster is un)|etcdserver: request timed out/;
const CHANGES_MEMBERS =
  /\betcdctl\b.*\bmember (?:add|remove|update|promote)\b|trying to (?:add|remove|update|promote) member/;

/** With a member list the text shows which members are missing. */
export const detectStuckChange: Rule = inText(({ lines, members }) => {
  const stuck = lines.filter(({ raw, program }) => program !== 'etcd' && STUCK.test(raw));
  const isTyped = lines.some(({ raw }) => CHANGES_MEMBERS.test(raw));
  const hasReason = lines.some(({ raw }) => /x509|tls: |connection refused/.test(raw));
  if (stuck.length === 0 || !isTyped || hasReason || members.length > 0) return [];
  return {
    title: t`Without more than half of its members the cluster can neither add nor remove one`,
    text: stuck.slice(0, 2).map(quoteLine),
    lines: lines.filter(({ raw, program }) => program !== 'etcd' && (STUCK.test(raw) || /context deadline/.test(raw))),
    words: [
      t`A change of members needs the votes of more than half of them: 2 of 3, 3 of 5. Start etcd on the hosts that are down first. Then repeat the command.`,
      t`If they are gone for good, copy the data directory of one that is left before anything else: it may be the only copy. A cluster of one is then made of it, and the others join that as new members.`,
    ],
    commands: ['etcdctl endpoint status --cluster -w table'],
  };
});

const REFUSES = /not enough started members|unhealthy cluster/;

/** The list shows which member the cluster waits for. */
export const detectWaitedFor: Rule = inText(({ lines, printed = [] }) => {
  const refused = lines.filter(({ raw }) => REFUSES.test(raw));
  const list = listFacts(printed, 'memberList').at(-1)?.fact ?? [];
  const [member, ...others] = list.filter(({ name }) => name === '');
  if (refused.length === 0 || member === undefined || others.length > 0) return [];
  const url = member.peerUrls[0] ?? '';
  return {
    title: t`The cluster takes no further member before the one at {url} has started`,
    text: [
      t`The member list has ${url}, which was added and has never started.`,
      ...refused.slice(0, 1).map(quoteLine),
    ],
    values: { url },
    lines: refused,
    words: [
      t`Start etcd on that host with an empty data directory, --initial-cluster-state=existing and all members in --initial-cluster. Once it is healthy, repeat your command.`,
      t`If it will never run, take its entry out: it has no data, so nothing is lost.`,
    ],
    commands: [onlyIf('quorum', `etcdctl member remove ${formatMemberId(member.id)}`)],
  };
});

const ROW = /^(?:\| )?[0-9a-f]{8,16}(?:(?:,| \|) (?<state>started|unstarted)\b|: name=(?<name>\S*) peerURLs=)/;

/** A member list in the text has too few started members for a majority, and something timed out. */
export function hasLostQuorum(lines: readonly LogLine[]): boolean {
  const rows = lines.map(({ raw }) => ROW.exec(raw)).filter((row) => row !== null);
  const started = rows.filter(({ groups = {} }) => groups.state === 'started' || (groups.name ?? '') !== '').length;
  const isStuck = lines.some(({ raw }) => /deadline exceeded|timed out|no leader|unhealthy/.test(raw));
  return isStuck && started <= rows.length / 2;
}
