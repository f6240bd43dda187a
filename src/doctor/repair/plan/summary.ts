/** What a repair changes, and what that takes away. */

import { formatList } from '../../../base/format.ts';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { unique } from '../../../base/unique.ts';
import { isSameCa, nameCertificate } from './certificates.ts';
import type { Cluster, MemberChange } from './change.ts';
import { editSettings } from './edit-settings.ts';
import { mayHaveQuorum, mayRestartEarly } from './restart-steps.ts';
import type { Step } from './task.ts';

export function summarize(
  members: readonly MemberChange[],
  own: MemberChange,
  steps: readonly Step[],
  cluster: Cluster,
): string[] {
  const words = [...groupBy(members, describeChange)]
    .filter(([text]) => text !== '')
    .map(([text, alike]) => t`On ${formatList(alike.map(({ member }) => member.name).toSorted())}: ${text}`);
  if (own.summary.length > 0) words.push(t`On this computer: ${own.summary.join(' ')}`);

  const shared = listSharedFiles(members);
  if (shared.length > 0) words.push(t`Other programs may also use ${formatList(shared)}.`);
  const affected = unique(steps.flatMap(({ host, restarts }) => (restarts ? host : [])));
  const isStopped = (host: string) => members.some(({ member }) => member.name === host && !member.process);
  const started = affected.filter(isStopped);
  const restarted = affected.filter((host) => !isStopped(host));
  if (started.length > 0) words.push(t`Start etcd on ${formatList(started)}.`);
  if (restarted.length > 0) words.push(t`Restart etcd on ${formatList(restarted)}.`);
  if (members.some(({ settings }) => settings.has('listen-client-urls')))
    words.push(t`Clients that use http will have to switch to https.`);
  if (restarted.length > 0 && members.length < 3)
    words.push(t`With fewer than three members, a restart interrupts the cluster.`);
  else if (mayRestartEarly(members) && mayHaveQuorum(members, cluster))
    words.push(t`The cluster may lose its quorum for a few seconds, until most members have loaded the CA.`);
  return [...words, ...describeMove(members, cluster)];
}

export const listSharedFiles = (changes: readonly MemberChange[]): string[] =>
  unique(
    changes.flatMap(({ installations }) =>
      installations.flatMap(({ target, isShared }) => (isShared ? target.path : [])),
    ),
  );

function describeChange({ member, summary, settings, registration }: MemberChange): string {
  const sentences = [...unique(summary), ...editSettings(member, settings).sentences];
  if (registration?.isToHttps)
    sentences.push(t`Move to https one member at a time: "member update" first, then its settings.`);
  else if (registration) sentences.push(t`Change its URL in the member list to ${registration.peerUrls.join(',')}.`);
  return sentences.join(' ');
}

function describeMove(members: readonly MemberChange[], cluster: Cluster): string[] {
  const { move } = cluster;
  if (move === undefined || members.every(({ installations }) => installations.length === 0)) return [];
  const name = nameCertificate(move.successor);
  const words = [
    t`The key of the cluster’s CA was not found, so the CA in ${move.successor.path} takes over. Any certificate from "${name}" will be accepted.`,
  ];
  if (changesServerCa(members, cluster))
    words.push(t`Clients that trust only the previous CA cannot connect until they get the new CA file.`);
  return words;
}

/** A member will present a certificate from the successor to its clients. */
export const changesServerCa = (members: readonly MemberChange[], { move }: Cluster): boolean =>
  members.some(({ presents: { client: [first] = [] } }) => first && move && isSameCa(first, move.successor));
