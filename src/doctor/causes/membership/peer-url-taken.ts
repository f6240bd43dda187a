import { t } from '../../../base/language.ts';
import { normalizeUrl } from '../../../etcd/members.ts';
import { listMemberLists } from '../../checks/member-lists.ts';
import type { Cause, Check } from '../types.ts';

const ADDS = /\bmember add (?<name>[\w.-]+) (?:--peer-urls[= ])?["']?(?<url>https?:\/\/[^\s"',]+)/;

/** "member add" with the address of a listed member. The text does not show whether that member still runs. */
const detectTakenUrl: Check = (evidence) => {
  const refused = evidence.lines.filter(({ raw }) => /Peer URLs already exists|membership: peerURL exists/.test(raw));
  const typed = evidence.lines.map(({ raw }) => ADDS.exec(raw)?.groups).findLast((each) => each !== undefined);
  const listed = listMemberLists(evidence).flatMap(({ members }) => members);
  const holder = listed.findLast(({ url }) => url === normalizeUrl(typed?.url ?? ''));
  if (refused.length === 0 || holder === undefined || typed === undefined) return [];
  const name = holder.name || t`a member that has not started yet`;
  const isSame = holder.name === '' || holder.name === typed.name;
  return {
    text: t`The member list has ${holder.url} already: for ${holder.id === undefined ? name : `${name} (${holder.id})`}.`,
    lines: refused,
    instructions: isSame
      ? [
          t`It was added before: do not add it again. Start it with --initial-cluster-state=existing and all members in --initial-cluster.`,
        ]
      : [
          t`If ${name} runs, the new member needs an address of its own: correct --peer-urls.`,
          t`If ${name} is the same host as it was before, its entry has to go first. Make sure that the other members work, remove only that one, then add the host again.`,
        ],
    commands: ['etcdctl endpoint health --cluster'],
  };
};

export const peerUrlTaken: Cause = {
  id: 'peer-url-taken',
  family: 'membership',
  title: t`Another entry of the member list has this peer URL already`,
  explanation: t`Each member has an address of its own. An entry stays in the list until it is removed, also if its host is gone or was set up anew.`,
  checks: [detectTakenUrl],
  instructions: t`Compare the member list with the hosts that run.`,
  commands: ['etcdctl member list -w table'],
};
