/** Inspects all hosts in parallel, and returns one inspection for each member that was found on them. */

import { t } from '../../base/language.ts';
import { parsePort } from '../../hosts/discovery/instances.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { MemberEvidence } from '../evidence.ts';
import { getSettingValue } from '../queries.ts';
import { gatherEmbedded } from './embedded.ts';
import { gatherHost, type HostEvidence } from './host.ts';
import { buildQuestions } from './lookups.ts';
import type { GatherRequest, GatherTarget, RunCheck } from './request.ts';

/** @param transports by host; afterward, it has each member's connection under that member's name */
export async function gatherHosts(
  request: GatherRequest,
  transports: Map<string, Transport>,
  runCheck: RunCheck,
): Promise<HostEvidence[]> {
  const hosts = await Promise.all(
    [...transports].map(async ([name, transport]) => {
      const inspect = (instance?: string) => inspectHost({ ...request, instance }, name, transport, runCheck);
      return {
        name,
        transport,
        inspect,
        inspection: reuseEvidence(request, name) ?? (await inspect(request.instance)),
      };
    }),
  );
  const hasSharedHost = hosts.some(({ inspection }) => (inspection?.instances?.length ?? 0) > 1);
  if (request.source === 'endpoints' && (hasSharedHost || request.instance !== undefined))
    // Chooses the cluster that the user means on each host that runs several, and inspects again if necessary.
    await (await import('./shared-hosts.ts')).settleClusters(request, hosts, runCheck);
  const firstMembers = hosts.flatMap(({ inspection }) => inspection ?? []);
  const inspections: HostEvidence[] = [];
  for (const { name, transport, inspection } of hosts) {
    if (inspection === undefined) continue;
    // `fellows` are further members on the same host. They may be known already, if two logins lead to that host.
    const isNew = ({ member }: HostEvidence) =>
      ![...firstMembers, ...inspections].some((each) => isSameEtcd(each.member, member));
    const hostMembers = [inspection, ...(inspection.fellows ?? []).filter(isNew)];
    transports.delete(name);
    for (const { member } of hostMembers) transports.set(member.name, transport);
    inspections.push(...hostMembers);
  }
  return inspections;
}

async function inspectHost(
  request: GatherRequest,
  name: string,
  transport: Transport,
  runCheck: RunCheck,
): Promise<HostEvidence | undefined> {
  const target = request.members.find((member) => member.name === name) ?? { name };
  const questions = buildQuestions(request.members, request.questions?.get(name));
  // Only a member of a `try` cluster has a folder. It runs on this computer.
  const folder = request.folders?.get(name);
  if (folder !== undefined) return runCheck(name, t`settings, files and log`, () => gatherEmbedded(folder, target));
  // Resources are what a manual fix can use, such as nearby certificates and installed tools. Only a cluster without a
  // profile (the source `endpoints`) needs them.
  const needsResources = request.source === 'endpoints';
  // Its hosts are also searched for further members, which may be the given endpoints that have no host of their own.
  const endpoints = request.members.filter((each) => each.clientUrl && !request.hosts.has(each.name));
  const search = needsResources && transport.login ? { endpoints, instance: request.instance } : undefined;
  // Pasted text is assumed to come from the first host.
  const isFromHost = name === [...request.hosts.keys()][0];
  const pasted = request.pasted === undefined ? undefined : { text: request.pasted, isFromHost };
  const inspection = await runCheck(name, t`settings, files and log`, (until) =>
    gatherHost(transport, { ...target, questions, pasted, needsResources, search }, { signal: until }),
  );
  return inspection && transport.kind === 'local' ? ignoreForeignEtcd(inspection, target) : inspection;
}

const isSameEtcd = (one: MemberEvidence, other: MemberEvidence): boolean =>
  ['name', 'initial-advertise-peer-urls'].every((flag) => getSettingValue(one, flag) === getSettingValue(other, flag));

/**
 * Drops the inspection of this computer if its etcd does not use the endpoint's port. The endpoint is then a tunnel or
 * a forwarded port.
 */
function ignoreForeignEtcd(inspection: HostEvidence, { name, clientUrl = '' }: GatherTarget): HostEvidence {
  const usesPort = inspection.member.settings
    .filter(({ flag }) => /^(?:listen|advertise)-client-(?:http-)?urls$/.test(flag))
    .some(({ value }) => value.split(',').some((url) => parsePort(url) === parsePort(clientUrl)));
  // `proxy` is set if the port belongs to etcd's gateway or gRPC proxy, whose inspection is kept.
  if (usesPort || inspection.member.proxy !== undefined) return inspection;
  const member: MemberEvidence = { name, settings: [], unknownSettings: [], files: {}, addresses: [] };
  return { member, lines: [], gaps: [{ host: name, what: t`no etcd on this computer is configured for this port` }] };
}

/**
 * Returns the host's earlier inspection, unless the host has to be checked again: its login failed, or `before.hosts`
 * lists it. Evidence that depends on other instances is not reused either: that of a member that shares its host, of a
 * container with `routes` from its host, or of a run that found several `clusters` on a host.
 */
function reuseEvidence({ before, emit }: GatherRequest, name: string): HostEvidence | undefined {
  const member = before?.evidence.members.find((each) => each.name === name);
  if (before === undefined || member === undefined || member.sshError || before.hosts.includes(name)) return undefined;
  if (member.sharesHost || member.container?.routes || before.evidence.clusters) return undefined;
  emit({ host: name, check: 'unchanged', state: 'done' });
  return { member, lines: before.evidence.lines.filter(({ host }) => host === name), gaps: [] };
}
