/** Finds the members that are up, because only their refusal shows anything. */

import { listMembers } from '../../../etcd/members.ts';
import { dialFrom } from '../../../health/link.ts';
import { sampleLinks, withLinks } from '../../../health/wait.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { readMemberAccess } from '../../../state/cluster.ts';
import type { ConvergeOptions } from '../../options.ts';
import type { Target } from './probe.ts';

/** @returns the members that answer this computer's own client over TLS, and the names of those that should but do not */
export async function findTargets(
  { profile, state, operation, signal }: ConvergeOptions,
  transports: ReadonlyMap<string, Transport>,
): Promise<{ targets: Target[]; silent: string[] }> {
  const members = listMembers(profile).filter(({ name }) => !operation.allowed.absentMembers?.includes(name));
  const access = await readMemberAccess(profile, state);
  if (access === undefined) return { targets: [], silent: members.map(({ name }) => name) };
  const { credentials } = access;
  const caPem = `${credentials.caPem}\n${(await state.cas.read('peer'))?.certificatePem ?? ''}`;
  const samples = await withLinks({ members, credentials, transports }, (links) => sampleLinks(links, signal));
  const targets: Target[] = [];
  const silent: string[] = [];
  for (const [index, { name, clientUrl, peerUrl }] of members.entries()) {
    const sample = samples[index];
    const transport = transports.get(name);
    const isViaSsh = sample?.viaSsh || transport?.isOnlyRouteTo?.(clientUrl);
    const dial = transport && isViaSsh ? dialFrom(transport, clientUrl) : undefined;
    if (sample?.tls !== 'verified' || sample.failedAt !== undefined) silent.push(name);
    // A learner serves no logins.
    else if (!sample.isLearner) targets.push({ name, clientUrl, peerUrl, caPem, dial });
  }
  return { targets, silent };
}
