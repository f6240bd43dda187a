/** Cause: "member add" is refusalLines because the member list already has that peer URL. */

import { t } from '../../../base/language.ts';
import { normalizeUrl } from '../../../etcd/members.ts';
import { listMemberLists } from '../../checks/member-lists.ts';
import type { Cause, Check } from '../types.ts';

const ADD_COMMAND = /\bmember add (?<name>[\w.-]+) (?:--peer-urls[= ])?["']?(?<url>https?:\/\/[^\s"',]+)/;

/** "member add" with the address of a listed member. The text does not show whether that member still runs. */
const detectTakenUrl: Check = (evidence) => {
  const refusalLines = evidence.lines.filter(({ raw }) =>
    /Peer URLs already exists|membership: peerURL exists/.test(raw),
  );
  const addCommand = evidence.lines
    .map(({ raw }) => ADD_COMMAND.exec(raw)?.groups)
    .findLast((each) => each !== undefined);
  const listed = listMemberLists(evidence).flatMap(({ members }) => members);
  // The listed member that already has the URL. Its name is empty if it has never started.
  const holder = listed.findLast(({ url }) => url === normalizeUrl(addCommand?.url ?? ''));
  if (refusalLines.length === 0 || holder === undefined || addCommand === undefined) return [];
  const name = holder.name || t`a member that has not started yet`;
  const isSameMember = holder.name === '' || holder.name === addCommand.name;
  return {
    text: t`The member list already has ${holder.url}, assigned to ${holder.id === undefined ? name : `${name} (${holder.id})`}.`,
    lines: refusalLines,
    instructions: isSameMember
      ? [
          t`The member was already added: do not add it again. Start it with --initial-cluster-state=existing and all members in --initial-cluster.`,
        ]
      : [
          t`If ${name} is running, the new member needs its own address: correct --peer-urls.`,
          t`If ${name} is an old entry for the same host, it must be removed first. Make sure the other members are healthy, remove only that entry, then add the host again.`,
        ],
    commands: ['etcdctl endpoint health --cluster'],
  };
};

export const peerUrlTaken: Cause = {
  id: 'peer-url-taken',
  family: 'membership',
  title: t`Another entry in the member list already uses this peer URL`,
  explanation: t`Each member needs its own address. An entry stays in the list until it is removed, even if its host is gone or was reinstalled.`,
  checks: [detectTakenUrl],
  instructions: t`Compare the member list with the running hosts.`,
  commands: ['etcdctl member list -w table'],
};
