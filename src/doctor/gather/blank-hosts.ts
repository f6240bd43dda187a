/** Finds the hosts of a saved cluster that have neither its configuration nor its certificates nor its data. */

import type { Profile } from '../../profile/schema.ts';
import { getLayout } from '../../runtimes/index.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { getMemberList } from '../queries.ts';

function isBlank({ name, facts, files, sample, notRunning }: MemberEvidence, profile: Profile): boolean {
  if (facts === undefined || facts.privilege === 'none' || sample?.memberId !== undefined) return false;
  const { dataDir, walDir, trust, certificates } = getLayout(profile, { name, init: facts.init });
  const paths = [...Object.values(trust), ...Object.values(certificates).map(({ cert }) => cert)];
  const folders = [dataDir, walDir].flatMap((path) => (path === undefined ? [] : (facts.dataDirs[path] ?? [])));
  return (
    notRunning?.said !== 'masked' &&
    folders.length > 0 &&
    folders.every(({ hasWal, unreadable }) => !hasWal && !unreadable) &&
    paths.every((path) => facts.files[path] === undefined) &&
    Object.keys(files).length === 0
  );
}

/** Whether any host shows that a member has run there. */
export const hasAnyMember = ({ members }: Evidence): boolean =>
  members.some(({ sample, dataDir }) => sample?.reachable === true || dataDir?.hasWal === true);

/**
 * An etcd on such a host is the one that its package installed, so its unit, settings and log say nothing about the member.
 * @param wasBuilt this computer has seen the cluster run; the members' own list outranks it
 */
export function markBlankHosts(evidence: Evidence, profile: Profile, wasBuilt: boolean): Evidence {
  const blank = evidence.members.flatMap((member) => (isBlank(member, profile) ? member.name : []));
  if (blank.length === 0) return evidence;
  const listed = getMemberList(evidence);
  const clear = (member: MemberEvidence): MemberEvidence => {
    const { name, host, clientUrl, peerUrl, facts, addresses, clock, sample } = member;
    const hasRun =
      listed.length > 0 ? listed.some((each) => each.name === name && each.clientUrls.length > 0) : wasBuilt;
    const kept = { name, host, clientUrl, peerUrl, facts, addresses, clock, sample };
    return { ...kept, settings: [], unknownSettings: [], files: {}, ...(hasRun && { isReinstalled: true }) };
  };
  const isOfOthers = ({ host = '' }: { host?: string }) => !blank.includes(host);
  const { members, lines, gaps, sinceHealthy } = evidence;
  return {
    ...evidence,
    members: members.map((member) => (blank.includes(member.name) ? clear(member) : member)),
    lines: lines.filter(isOfOthers),
    gaps: gaps.filter(isOfOthers),
    sinceHealthy: sinceHealthy && { ...sinceHealthy, changes: sinceHealthy.changes.filter(isOfOthers) },
  };
}
