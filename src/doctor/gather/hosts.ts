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
  const hasChoice = hosts.some(({ inspection }) => (inspection?.instances?.length ?? 0) > 1);
  if (request.source === 'endpoints' && (hasChoice || request.instance !== undefined))
    await (await import('./shared-hosts.ts')).settleClusters(request, hosts, runCheck);
  const firstMembers = hosts.flatMap(({ inspection }) => inspection ?? []);
  const inspections: HostEvidence[] = [];
  for (const { name, transport, inspection } of hosts) {
    if (inspection === undefined) continue;
    // Two logins may lead to the same host.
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
  const about = request.members.find((member) => member.name === name) ?? { name };
  const questions = buildQuestions(request.members, request.questions?.get(name));
  const folder = request.folders?.get(name);
  if (folder !== undefined) return runCheck(name, t`settings, files and log`, () => gatherEmbedded(folder, about));
  const needsResources = request.source === 'endpoints';
  const endpoints = request.members.filter((each) => each.clientUrl && !request.hosts.has(each.name));
  const search = needsResources && transport.login ? { endpoints, instance: request.instance } : undefined;
  // Pasted text is assumed to come from the first host.
  const isFromHost = name === [...request.hosts.keys()][0];
  const pasted = request.pasted === undefined ? undefined : { text: request.pasted, isFromHost };
  const inspection = await runCheck(name, t`settings, files and log`, (until) =>
    gatherHost(transport, { ...about, questions, pasted, needsResources, search }, { signal: until }),
  );
  return inspection && transport.kind === 'local' ? ignoreForeignEtcd(inspection, about) : inspection;
}

const isSameEtcd = (one: MemberEvidence, other: MemberEvidence): boolean =>
  ['name', 'initial-advertise-peer-urls'].every((flag) => getSettingValue(one, flag) === getSettingValue(other, flag));

/**
 * Drops the inspection of this computer if its etcd does not use the endpoint's port. The endpoint is then a tunnel or
 * a forwarded port.
 */
function ignoreForeignEtcd(inspection: HostEvidence, { name, clientUrl = '' }: GatherTarget): HostEvidence {
  const listens = inspection.member.settings
    .filter(({ flag }) => /^(?:listen|advertise)-client-(?:http-)?urls$/.test(flag))
    .some(({ value }) => value.split(',').some((url) => parsePort(url) === parsePort(clientUrl)));
  if (listens || inspection.member.proxy !== undefined) return inspection;
  const member: MemberEvidence = { name, settings: [], unknownSettings: [], files: {}, addresses: [] };
  return { member, lines: [], gaps: [{ host: name, what: t`no etcd on this computer is configured for this port` }] };
}

/**
 * Returns the host's earlier inspection, unless the host has to be checked again, or its evidence depends on other
 * instances or containers.
 */
function reuseEvidence({ before, emit }: GatherRequest, name: string): HostEvidence | undefined {
  const member = before?.evidence.members.find((each) => each.name === name);
  if (before === undefined || member === undefined || member.sshError || before.hosts.includes(name)) return undefined;
  if (member.sharesHost || member.container?.routes || before.evidence.clusters) return undefined;
  emit({ host: name, check: 'unchanged', state: 'done' });
  return { member, lines: before.evidence.lines.filter(({ host }) => host === name), gaps: [] };
}
