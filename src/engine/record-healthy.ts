/** Records the hosts' state after a verified run, as a baseline for the doctor. */

import type { HostFacts } from '../base/facts.ts';
import { listMembers } from '../etcd/members.ts';
import { announceFacts, gatherFacts } from '../hosts/facts.ts';
import type { Transport } from '../hosts/transport.ts';
import { listFactQuestions } from '../plan/questions.ts';
import { describeHost } from '../state/describe-host.ts';
import type { ConvergeOptions } from './options.ts';

/** Tells the transports that {@link readChangedHosts} follows, so that it can share a sudo call with the step before it. */
export function announceReading(transports: ReadonlyMap<string, Transport>): void {
  for (const transport of transports.values()) announceFacts(transport);
}

/** Gathers facts again after a run has changed the hosts. Leaves out hosts that fail. */
export async function readChangedHosts(
  { profile, state, embedded, jobs, signal }: ConvergeOptions,
  transports: ReadonlyMap<string, Transport>,
): Promise<HostFacts[]> {
  if (embedded) return [];
  const { adopted } = await state.read();
  const questions = listFactQuestions(profile, undefined, { adopted, issued: {} }, jobs);
  const read = async ([name, transport]: [string, Transport]) => {
    const { files = [], secrets = [], dataDirs = [], names = [], services = [] } = questions.get(name) ?? {};
    // A host that cannot be read is left out, because the run itself has succeeded.
    return gatherFacts(transport, { files, secrets, dataDirs, names, services }, { signal }).catch(() => []);
  };
  return (await Promise.all([...transports].map(read))).flat();
}

/** Saves the baseline. Hosts that were down or skipped keep their earlier entries. An embedded (local) cluster has none. */
export async function recordHealthy(options: ConvergeOptions, facts: readonly HostFacts[]): Promise<void> {
  const { profile, state, embedded, operation, jobs = [], now } = options;
  if (embedded || facts.length === 0) return;
  for (const job of jobs) await job.recordResult?.(options, facts);
  const { absentMembers = [] } = operation.allowed;
  const at = now();
  const earlierRecord = absentMembers.length > 0 ? await state.lastHealthy.read() : undefined;
  const keptEntries = Object.entries(earlierRecord?.hosts ?? {}).filter(([name]) => absentMembers.includes(name));
  await state.lastHealthy.save({
    healthyAt: at,
    members: Object.fromEntries(listMembers(profile).map(({ name, peerUrl }) => [name, peerUrl])),
    hosts: Object.fromEntries([...keptEntries, ...facts.map((each) => [each.host, describeHost(each, at)] as const)]),
  });
}
