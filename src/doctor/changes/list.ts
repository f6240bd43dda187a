/** Records the state of a healthy cluster, and later lists what has changed since that record. */

import { cleanTexts } from '../../base/clean.ts';
import type { HostFacts } from '../../base/facts.ts';
import { describeHost, describeSettings } from '../../state/describe-host.ts';
import type { HealthyCluster, HealthyHost } from '../../state/last-healthy.ts';
import type { Evidence, MemberEvidence, SinceHealthy } from '../evidence.ts';
import { getMemberList, hasKnownSettings } from '../queries.ts';
import { compareHost, compareMembers } from './compare.ts';
import { markTakeover } from './kubeadm-takeover.ts';

/** @param pathsInUse the files and folders on which each member depends, by member name */
export function listChanges(
  before: HealthyCluster,
  { members, at }: Evidence,
  pathsInUse: ReadonlyMap<string, ReadonlySet<string>>,
): SinceHealthy {
  const hostChanges = members.flatMap((member) => {
    const { name, facts } = member;
    const hostBefore = before.hosts[name];
    if (facts === undefined || hostBefore === undefined) return [];
    const record = describePresent(member, facts, at);
    const changes = compareHost(name, hostBefore, {
      record,
      skewMs: facts.clock.skewMs,
      pathsInUse: pathsInUse.get(name) ?? new Set(),
      changedAt: (path) => facts.files[path]?.changedAt,
    });
    return markTakeover(changes, hostBefore, record);
  });
  return {
    at: before.healthyAt,
    changes: [...hostChanges, ...compareMembers(before.members, getMemberList({ members }))],
  };
}

/** Uses the settings of the next start, because a stopped member has no effective ones. */
function describePresent(member: MemberEvidence, facts: HostFacts, at: number): HealthyHost {
  const { settings: _, ...record } = describeHost(facts, at);
  const settings = member.settings.map((each) => ({ ...each, value: each.onDisk?.value ?? each.value }));
  return {
    ...record,
    ...(hasKnownSettings(member) && { settings: describeSettings(settings) }),
    versions: { ...record.versions, ...(facts.etcd && { etcd: facts.etcd.version }) },
  };
}

/** @returns undefined unless everything was checked and works */
export function recordHealthy(evidence: Evidence, before: HealthyCluster | undefined): HealthyCluster | undefined {
  const { members, dials, at } = evidence;
  const list = getMemberList(evidence);
  const isHealthy =
    members.every(({ sample }) => sample?.healthy === true) &&
    // Attempts without a certificate do not count: members are right to refuse them.
    dials.every(({ certificate, stage }) => certificate === 'none' || stage === 'ok');
  if (!isHealthy || list.length === 0) return undefined;
  // A host that could not be inspected as root keeps its earlier record.
  const hosts = members.flatMap(({ name, facts }) =>
    facts === undefined || facts.privilege === 'none'
      ? []
      : [[name, keepLastWorkingFiles(describeHost(facts, at), facts, before?.hosts[name])] as const],
  );
  return {
    healthyAt: at,
    members: cleanTexts(Object.fromEntries(list.map(({ name, peerUrls: [url = ''] }) => [name, url]))),
    hosts: { ...before?.hosts, ...Object.fromEntries(hosts) },
  };
}

/**
 * Keeps the earlier record of each settings file that changed after the member started. The running member has not read
 * it, so it may still break the next start. Certificates are exempt: etcd reads them at each handshake.
 */
function keepLastWorkingFiles(now: HealthyHost, facts: HostFacts, before: HealthyHost | undefined): HealthyHost {
  const started = Math.max(0, ...facts.etcdProcesses.map(({ startedAt = 0 }) => startedAt));
  const files = Object.entries(now.files).map(([path, file]) => {
    const { changedAt = 0, content = '' } = facts.files[path] ?? {};
    const isUnread = changedAt > started && content !== '' && !content.includes('-----BEGIN ');
    return [path, (isUnread ? before?.files[path] : undefined) ?? file] as const;
  });
  return { ...now, files: Object.fromEntries(files) };
}
