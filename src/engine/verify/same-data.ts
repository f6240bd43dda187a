/** Compares the members of a saved cluster with their state before a start, and says what to do about a difference. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import {
  COMPARISON,
  type Difference,
  describeReturn,
  hasOtherData,
  listDifferences,
  type MemberState,
} from '../../etcd/member-state.ts';
import { formatOnHost, toRootCommands } from '../../hosts/service-commands.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { Profile } from '../../profile/schema.ts';
import type { BeforeRestart } from '../../state/before-restart.ts';
import { findServiceManager } from '../apply/member-service.ts';
import type { ConvergeOptions } from '../options.ts';

type Run = Pick<ConvergeOptions, 'profile' | 'profileName' | 'embedded'>;

/** @returns a command that shows how the host starts etcd, including files that etcd-wizard did not write */
export function showDefinition(profile: Profile, transport: Transport | undefined): string[] {
  const host = profile.hosts.find(({ name }) => name === transport?.host);
  if (host === undefined || transport === undefined) return [];
  const { definition } = findServiceManager(profile)(transport);
  return [formatOnHost(host, toRootCommands(transport, [definition]), transport)];
}

/** @param outcome what the run has done about it */
export function createDifferenceError(
  { profile, profileName, embedded }: Run,
  { host, transport }: { host: string; transport: Transport | undefined },
  differences: readonly Difference[],
  outcome: string,
): WizardError {
  const name = quote(profileName);
  // An embedded cluster runs on this computer, without a unit or manifest.
  const definition = embedded ? [] : showDefinition(profile, transport);
  const next: string[] = [];
  if (hasOtherData(differences)) {
    // Other members still have the data, unless the revision fell: it comes from a quorum read, so it is the whole
    // cluster's.
    const isDataOnOtherMembers = profile.hosts.length > 1 && differences.every(({ kind }) => kind !== 'revision');
    next.push(
      t`Find what gives etcd another data directory or empties it, and remove that:`,
      ...definition,
      t`If the data directory is intact, the next start brings the data back. If it is not:`,
      isDataOnOtherMembers
        ? `etcd-wizard member replace ${name} ${quote(host)}`
        : `etcd-wizard snapshot restore ${name} FILE`,
    );
  } else {
    // Only the member list differs, as after a start with force-new-cluster.
    next.push(
      t`Find what starts etcd with force-new-cluster, and remove that:`,
      ...definition,
      t`Then see how to get the members back:`,
      `etcd-wizard plan ${name}`,
    );
  }
  const why = [...differences.map(({ text }) => text), outcome].join(' ');
  return new WizardError('proof', describeReturn(host, differences), { host, step: COMPARISON, why, next });
}

/** For members that could not be compared right after their start. @throws WizardError `proof` */
export function assertSameData(
  run: Run,
  transports: ReadonlyMap<string, Transport>,
  before: BeforeRestart,
  states: readonly MemberState[],
): void {
  for (const state of states) {
    const differences = listDifferences(before, state);
    if (differences.length === 0) continue;
    const member = { host: state.name, transport: transports.get(state.name) };
    throw createDifferenceError(run, member, differences, t`Clients can use the wrong data until you stop etcd.`);
  }
}
