/** Puts what the verification of access has seen into a few lines. Pure. */

import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../../../base/format.ts';
import { groupBy } from '../../../base/group.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { type PreflightFinding, warn } from '../../../plan/finding.ts';
import type { Plan } from '../../../plan/types.ts';
import type { ConvergeOptions } from '../../options.ts';
import { appliesWholeProfile } from '../../undone.ts';
import type { Party } from './party.ts';
import type { Fault } from './probe.ts';

export interface Failure {
  party: Party;
  member: string;
  fault: Fault;
}

/** Names of parties, by what was seen of them. */
export interface Observations {
  working: string[];
  limited: string[];
  refused: string[];
  untried: string[];
}

const MAX_NAMES = 3;

function abbreviate(allNames: readonly string[]): string {
  const names = uniq(allNames);
  if (names.length <= MAX_NAMES + 1) return formatList(names);
  return formatList([...names.slice(0, MAX_NAMES), t`${names.length - MAX_NAMES} more`]);
}

export function formatObservations({ working, limited, refused, untried }: Observations): string[] {
  return [
    ...(working.length > 0 ? [t`Access verified: ${abbreviate(working)}.`] : []),
    ...(limited.length > 0 ? [t`Limits verified: ${abbreviate(limited)}.`] : []),
    ...(refused.length > 0 ? [t`Now refused: ${abbreviate(refused)}.`] : []),
    ...(untried.length > 0 ? [t`Access not tested: ${abbreviate(untried)}.`] : []),
  ];
}

const DESCRIPTIONS: Record<Fault, (parties: string) => string> = {
  kept: (parties) => t`Still accepted: ${parties}.`,
  connected: (parties) => t`Open connections still work: ${parties}.`,
  refused: (parties) => t`The certificate is refused: ${parties}.`,
  login: (parties) => t`The password is refused: ${parties}.`,
  denied: (parties) => t`Cannot read its keys: ${parties}.`,
  'too-wide': (parties) => t`Can read more than the profile allows: ${parties}.`,
  'json-leak': (parties) => t`Can read more than the profile allows, over the JSON API: ${parties}.`,
  'peer-port': (parties) => t`Accepted on the peer port: ${parties}.`,
  unanswered: (parties) => t`Access could not be verified, because a member did not answer: ${parties}.`,
};

function listRemedy({ operation, profileName }: ConvergeOptions, fault: Fault, parties: readonly Party[]): string[] {
  const profileArg = quote(profileName);
  if (fault === 'connected') return [t`To close them:`, `etcd-wizard restart ${profileArg}`];
  const ownRemedy = parties.find(({ remedy }) => remedy !== undefined)?.remedy;
  if (ownRemedy && (fault === 'refused' || fault === 'login')) return ownRemedy;
  // A member's gateway keeps the name of its former certificate until the member restarts.
  if (fault === 'json-leak' && appliesWholeProfile(operation))
    return [t`Restart the members:`, `etcd-wizard restart ${profileArg}`];
  // A replay that has failed the verification would only fail it again.
  if (appliesWholeProfile(operation) && fault !== 'unanswered')
    return [t`Find the cause:`, `etcd-wizard doctor ${profileArg}`];
  return [t`To finish it:`, `etcd-wizard replay ${profileArg}`];
}

/** One finding for each kind of fault. Each makes the run exit with 4. */
export function describeFailures(
  options: ConvergeOptions,
  plan: Plan,
  failures: readonly Failure[],
): PreflightFinding[] {
  return [...groupBy(failures, ({ fault }) => fault)].map(([fault, group]) => {
    const parties = group.map(({ party }) => party);
    const members = uniq(group.map(({ member }) => member)).sort();
    return warn(`access-${fault}`, members, {
      what: DESCRIPTIONS[fault](abbreviate(parties.map(({ name }) => name))),
      why: t`Tested on ${formatList(members)}.`,
      // The finding about an unfinished revocation names the command that closes them.
      remedy: fault === 'connected' && plan.revocation === 'unfinished' ? [] : listRemedy(options, fault, parties),
      isUndone: true,
    });
  });
}
