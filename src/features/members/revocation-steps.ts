/** Fits a revocation into the removal of a member, when the others cannot simply restart afterward. Pure. */

import { t } from '../../base/language.ts';
import { buildFilesAction } from '../../plan/host-actions.ts';
import { REPLACEMENT_ROUND } from '../../plan/replacements.ts';
import { lacksListSetting, planRevocationList } from '../../plan/revocation.ts';
import { getRound, isStart } from '../../plan/rounds.ts';
import type { Action, FileChange } from '../../plan/types.ts';
import { type ClusterView, type HostView, inspectFile } from '../../plan/view.ts';
import { getLayout } from '../../runtimes/index.ts';

/**
 * If some members are down, the others get only the revocation list, where that needs no restart. The next replay
 * updates and restarts all of them.
 */
export function keepRevocations(cluster: ClusterView, actions: readonly Action[]): Action[] {
  const newCertificates = actions.filter(({ host, round }) => host === 'controller' || round === REPLACEMENT_ROUND);
  if (lacksListSetting(cluster)) return newCertificates;
  const updates = cluster.hosts.flatMap((view) => buildListUpdate(view, planRevocationList(cluster, view)));
  return [...newCertificates, ...updates];
}

function buildListUpdate(view: HostView, files: FileChange[]): Action[] {
  const reasons = files.map(() => t`certificates were revoked`);
  return buildFilesAction(view, { files, reasons }).map((action) => ({ ...action, id: `${action.id}:revocations` }));
}

/**
 * Two members cannot restart without an outage, so they do it while the third one still votes. It needs its peer
 * certificate for that, which therefore goes on their list only after the removal.
 */
export function restartBeforeRemoval(cluster: ClusterView, actions: readonly Action[]): Action[] {
  const { allowed, profile } = cluster.input;
  const peerSerial = findLeavingPeerSerial(cluster);
  const restarted = cluster.hosts.filter(({ name }) => actions.some((each) => isStart(each) && each.host === name));
  const sparePeer = (file: FileChange): FileChange => {
    if (file.content.kind !== 'revocations') return file;
    const revoked = file.content.revoked.filter(({ member, serial }) =>
      peerSerial === undefined ? member !== allowed.leavingName : serial !== peerSerial,
    );
    return { ...file, content: { ...file.content, revoked } };
  };
  const reordered = actions.map((action): Action => {
    if (getRound(action) !== 1 || restarted.every(({ name }) => name !== action.host)) return action;
    const early = { ...action, round: -1 };
    return early.kind === 'files' ? { ...early, files: early.files.map(sparePeer) } : early;
  });
  // The removal ends the connections to the peer port. What the client port accepted until then needs another restart.
  const needsRestart = peerSerial === undefined || profile.ca.peers === 'same';
  const complete = (file: FileChange): FileChange => {
    if (file.content.kind !== 'revocations') return file;
    const { kind, revoked } = file.content;
    const content = { kind, revoked, ...(needsRestart && { closesConnections: true as const }) };
    return { ...file, content, change: 'replace', reason: t`certificates were revoked` };
  };
  const updates = restarted.flatMap((view) => buildListUpdate(view, planRevocationList(cluster, view).map(complete)));
  return [...reordered, ...updates];
}

function findLeavingPeerSerial({ input }: ClusterView): string | undefined {
  if (input.leavingHost === undefined) return undefined;
  const { host, facts } = input.leavingHost;
  const { peer } = getLayout(input.profile, { name: host.name, init: facts.init }).certificates;
  return inspectFile(input, facts.files[peer.cert])?.serial;
}
