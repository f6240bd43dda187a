import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { normalizeUrl } from '../../../etcd/members.ts';
import { BEFORE_NEXT } from '../../../etcd/versions.ts';
import { type ListedMember, listMemberLists, type MemberList } from '../../checks/member-lists.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence, LogLine } from '../../evidence.ts';
import { memoize } from '../../queries.ts';
import { type Cause, type Check, DOWN } from '../types.ts';

/** Members that etcd reads from its own data at a start. */
interface StoredMember extends ListedMember {
  line: LogLine;
  /** Missing in the older store (API v2), which 3.5 uses. */
  isInNewStoreOnly: boolean;
}

const STRUCT =
  /\{ID:(?<id>[0-9a-f]{8,16}) RaftAttributes:\{PeerURLs:\[(?<url>[^\s\]]*)[^}]*\} Attributes:\{Name:(?<name>\S*)/;

const listStoredMembers = memoize(({ lines }: Evidence): StoredMember[] =>
  lines.flatMap((line): StoredMember | [] => {
    const { message, fields } = line;
    if (/member only in v3store/.test(message)) {
      const { id = '', url = '', name = '' } = STRUCT.exec(`${fields.member ?? ''} ${message}`)?.groups ?? {};
      return id === '' ? [] : { id, name, url: normalizeUrl(url), line, isInNewStoreOnly: true };
    }
    if (message !== 'recovered/added member from store') return [];
    const url = /https?:\/\/[^\s"\\\],]+/.exec(fields['recovered-remote-peer-urls'] ?? '')?.[0] ?? '';
    const id = fields['recovered-remote-peer-id'] ?? '';
    return id === '' ? [] : { id, name: '', url: normalizeUrl(url), line, isInNewStoreOnly: false };
  }),
);

/** Two entries of one list with the same address, which etcd never allows. */
const findTwins = ({ members }: Pick<MemberList, 'members'>): ListedMember[] =>
  members.filter(({ id, url }) => url !== '' && members.some((each) => each.url === url && each.id !== id));

/** A member that dials itself has a second entry with its own address. */
const dialsItself = ({ fields }: LogLine): boolean =>
  fields['local-member-id'] !== undefined &&
  [fields['remote-peer-id'], fields['remote-peer-id-from']].includes(fields['local-member-id']);

/**
 * 3.5 reads members from the older of two stores, and 3.6 from the newer one, which in old clusters still has removed
 * members. A newly added member is also only in the newer store, but then no other entry has its address.
 */
const detectReturnedMembers: Check = (evidence) => {
  const { lines } = evidence;
  const stored = listStoredMembers(evidence);
  const known = [
    ...listMemberLists(evidence).flatMap(({ members }) => members),
    ...stored.filter((each) => !each.isInNewStoreOnly),
  ];
  const logged = lines.flatMap(({ fields }) => [fields['local-member-id'], fields['remote-peer-id']]);
  const returned = stored.filter(
    ({ id, url, isInNewStoreOnly }) =>
      isInNewStoreOnly && known.some((each) => each.url === url && each.id !== id && logged.includes(each.id)),
  );
  const twins = listMemberLists(evidence).flatMap(findTwins);
  if (returned.length === 0 && twins.length === 0) return [];
  const own = returned.map(({ line }) => line);
  const names = unique([...returned, ...twins].map(({ name, url }) => name || url));
  return {
    text: [
      returned.length > 0
        ? t`etcd 3.6 found members again that were removed: ${formatList(returned.map(({ id, name, url }) => `${id} (${name || url})`))}. Members with these addresses run under other IDs.`
        : t`The member list has ${formatList(unique(twins.map(({ url }) => url)))} more than once, under different IDs (${formatList(names)}).`,
      ...own.slice(0, 1).map(quoteLine),
    ],
    hosts: unique(own.flatMap(({ host }) => host ?? [])),
    lines: [...own, ...lines.filter(dialsItself)],
    values: { release: BEFORE_NEXT['3.5'] },
  };
};

export const removedMembersReturn: Cause = {
  id: 'removed-members-return',
  family: 'membership',
  title: t`Members that were removed long ago are back since the upgrade to etcd 3.6`,
  explanation: t`etcd keeps its member list twice. Up to 3.5 the older copy counts, from 3.6 on the newer one, and in clusters of some age that one still has members that were removed. They count for the quorum again, with the names and addresses of members that run. 3.5.26 and later put the newer copy right.`,
  checks: [detectReturnedMembers],
  suggestedBy: { upgraded: 3 },
  leadsTo: [...DOWN, 'cluster-id-mismatch', 'member-removed', 'member-not-started'],
  instructions: [
    t`Upgrade no further member now, and remove none: the names are those of members that run.`,
    t`While at least one member still has 3.5: start 3.5 again where 3.6 runs, with the same data, and bring all members to {release} or later. It takes the old entries out by itself.`,
    t`Once all are healthy and "member list" is right, upgrade to 3.6, one member after another.`,
    t`If all members have 3.6 already: only IDs that no running member has may be removed. "endpoint status" shows those of the running ones.`,
  ],
  commands: ['etcdctl member list -w table', 'etcdctl endpoint status --cluster -w table'],
  approach: t`Pause the upgrade, remove no running member, and clear the outdated entries.`,
};
