/** What was observed of each member of the cluster, also of those that the user has not named. */

import { cleanLine } from '../base/clean.ts';
import { t } from '../base/language.ts';
import { hasFailingGateway } from './dial-answers.ts';
import type { Evidence, MemberEvidence } from './evidence.ts';
import { isSizeUnknown } from './membership.ts';
import { hasNoEtcd } from './queries.ts';
import { listLeftOut } from './unchecked-members.ts';

/** Each member's name is in exactly one list. */
export interface Observations {
  /** A request succeeded: from this computer, or from a member's host with that host's files. */
  serving: string[];
  /** A request was made and not served, or etcd does not run. */
  failing: string[];
  /** They have a quorum, but denied every read. */
  denying: string[];
  unseen: string[];
  /** There may be more members than these. */
  isSizeUnknown: boolean;
}

export function summarizeObservations(evidence: Evidence): Observations {
  const results = new Map<string, boolean | undefined>();
  const leftOut = listLeftOut(evidence);
  for (const { name } of leftOut) {
    const state = evidence.otherMembers?.find((each) => each.name === name)?.state ?? 'unseen';
    results.set(name, state === 'unseen' ? undefined : state === 'serving');
  }
  for (const member of evidence.members.filter((each) => !hasNoEtcd(each))) {
    // An endpoint or a failed login may be known only by its address.
    const { name } = leftOut.find(({ given }) => given === member) ?? member;
    results.set(name, serves(member) ?? results.get(name));
  }
  const list = (result: boolean | undefined) => [...results.keys()].filter((name) => results.get(name) === result);
  const [serving, denying] = isAlwaysDenied(evidence) ? [[], list(true)] : [list(true), []];
  return { serving, denying, failing: list(false), unseen: list(undefined), isSizeUnknown: isSizeUnknown(evidence) };
}

/** All members have the same users, so one successful read speaks for those that deny another certificate. */
function isAlwaysDenied({ members, otherMembers = [] }: Evidence): boolean {
  const samples = [...members, ...otherMembers].flatMap(({ sample }) => (sample?.healthy ? sample : []));
  const answers = members.flatMap(({ hostAnswers }) => (hostAnswers?.servesGrpc ? hostAnswers : []));
  const denials = [...samples.map(({ denied }) => denied !== undefined), ...answers.map(({ isDenied }) => isDenied)];
  return denials.length > 0 && denials.every(Boolean);
}

/** Only an etcd with authentication denies a request. */
export const hasDeniedRequest = ({ members, otherMembers = [] }: Evidence): boolean =>
  members.some(({ hostAnswers }) => hostAnswers?.isDenied) ||
  [...members, ...otherMembers].some(({ sample }) => sample?.denied !== undefined);

function serves({ sample, hostAnswers, notRunning }: MemberEvidence): boolean | undefined {
  return sample?.healthy ?? hostAnswers?.servesGrpc ?? (notRunning === undefined ? undefined : false);
}

/** The report shows these if no finding explains the failure. */
export const warnOfFailedRequests = ({ members, otherMembers = [] }: Evidence): string[] =>
  [...members.flatMap(describeFailure), ...otherMembers.flatMap(({ said }) => said ?? [])].map(cleanLine);

function describeFailure({ name, hostAnswers }: MemberEvidence): string[] {
  if (hostAnswers === undefined) return [];
  if (!hostAnswers.servesGrpc) return [t`${name} answers, but is not healthy: ${hostAnswers.complaint ?? ''}`];
  if (!hasFailingGateway(hostAnswers)) return [];
  return [
    t`${name} serves gRPC, but not JSON requests. After a repair, its gateway can take two minutes to reconnect.`,
  ];
}

/** A sentence for each serving member that cannot reach another one. */
export const describeCutLinks = ({ members, otherMembers = [] }: Evidence): string[] =>
  [...members, ...otherMembers].flatMap(({ name, cannotReach }) =>
    cannotReach ? cleanLine(t`${name} cannot reach the peer port of ${cannotReach.join(', ')}.`) : [],
  );
