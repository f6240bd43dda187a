/**
 * Recognizes "blank" hosts of a saved cluster: those with neither the member's configuration nor its certificates nor
 * its data, because they were reinstalled or never set up.
 */

import type { Profile } from '../../profile/schema.ts';
import { getLayout } from '../../runtimes/index.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { getMemberList } from '../queries.ts';

function isBlank({ name, facts, files, sample, notRunning }: MemberEvidence, profile: Profile): boolean {
  if (facts === undefined || facts.privilege === 'none' || sample?.memberId !== undefined) return false;
  const { dataDir, walDir, trust, certificates } = getLayout(profile, { name, init: facts.init });
  const certificatePaths = [...Object.values(trust), ...Object.values(certificates).map(({ cert }) => cert)];
  const folders = [dataDir, walDir].flatMap((path) => (path === undefined ? [] : (facts.dataDirs[path] ?? [])));
  return (
    // A masked unit was disabled on purpose, so the host is not new.
    notRunning?.said !== 'masked' &&
    folders.length > 0 &&
    folders.every(({ hasWal, unreadable }) => !hasWal && !unreadable) &&
    certificatePaths.every((path) => facts.files[path] === undefined) &&
    Object.keys(files).length === 0
  );
}

/** Whether any member responds, or has data on its host. */
export const hasAnyMember = ({ members }: Evidence): boolean =>
  members.some(({ sample, dataDir }) => sample?.reachable === true || dataDir?.hasWal === true);

/**
 * Drops the etcd evidence of blank hosts, and sets `isReinstalled` if their member has run before. An etcd on such a
 * host is the one that its package installed, so its unit, settings and log say nothing about the member.
 * @param wasBuilt this computer has seen the cluster run; used only if no member returned a member list
 */
export function markBlankHosts(evidence: Evidence, profile: Profile, wasBuilt: boolean): Evidence {
  const blankNames = evidence.members.flatMap((member) => (isBlank(member, profile) ? member.name : []));
  if (blankNames.length === 0) return evidence;
  const memberList = getMemberList(evidence);
  const dropEtcdEvidence = (member: MemberEvidence): MemberEvidence => {
    const { name, host, clientUrl, peerUrl, facts, addresses, clock, sample } = member;
    // A member publishes its client URLs at its first start.
    const hasRun =
      memberList.length > 0 ? memberList.some((each) => each.name === name && each.clientUrls.length > 0) : wasBuilt;
    const hostEvidence = { name, host, clientUrl, peerUrl, facts, addresses, clock, sample };
    return { ...hostEvidence, settings: [], unknownSettings: [], files: {}, ...(hasRun && { isReinstalled: true }) };
  };
  const isFromOtherHost = ({ host = '' }: { host?: string }) => !blankNames.includes(host);
  const { members, lines, gaps, sinceHealthy } = evidence;
  return {
    ...evidence,
    members: members.map((member) => (blankNames.includes(member.name) ? dropEtcdEvidence(member) : member)),
    lines: lines.filter(isFromOtherHost),
    gaps: gaps.filter(isFromOtherHost),
    sinceHealthy: sinceHealthy && { ...sinceHealthy, changes: sinceHealthy.changes.filter(isFromOtherHost) },
  };
}
