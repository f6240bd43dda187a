/** Hosts that are off, have moved or were reinstalled, and what the user can decide about them. */

import { getQuorum } from '../../etcd/members.ts';
import type { Recovery } from '../../plan/recovery.ts';
import type { DialEvidence, Evidence, MemberEvidence } from '../evidence.ts';
import { isRefused, NO_ANSWER_CODE } from './dials.ts';
import { evaluateQuorum } from './quorum.ts';

export const isUnanswered = ({ stage, code = '' }: DialEvidence): boolean =>
  stage === 'tcp' && NO_ANSWER_CODE.test(code);

/** A name that does not resolve says nothing about its host. */
function failsEveryDial({ dials }: Evidence, name: string, fails: (dial: DialEvidence) => boolean): boolean {
  const own = dials.filter(({ to }) => to === name);
  return own.some(fails) && own.every((dial) => fails(dial) || dial.stage === 'dns');
}

/** SSH to a withheld host is never tried, so only its etcd ports show whether it is there. */
const lacksSsh = (sshError: MemberEvidence['sshError']): boolean =>
  sshError === 'connect' || sshError === 'host-withheld';

/** Neither SSH nor any port of etcd responds, to this computer or to another member. */
export const listOffHosts = (evidence: Evidence): string[] =>
  evidence.members.flatMap(({ name, sshError }) => {
    const isSilent = failsEveryDial(evidence, name, isUnanswered);
    return lacksSsh(sshError) && isSilent ? name : [];
  });

/** SSH fails, and etcd could not be tried: members may have names that only their hosts resolve. */
export function listUndialedHosts(evidence: Evidence): string[] {
  if (evidence.source !== 'profile' || evidence.isNotSetUp) return [];
  return evidence.members.flatMap(({ name, sshError }) =>
    lacksSsh(sshError) && failsEveryDial(evidence, name, ({ stage }) => stage === 'dns') ? name : [],
  );
}

/** Also hosts whose address refuses SSH and etcd alike: another device may have it now. */
export const listAbsentHosts = (evidence: Evidence): string[] =>
  evidence.members.flatMap(({ name, sshError }) => {
    const isClosed = failsEveryDial(evidence, name, (dial) => isRefused(dial) || isUnanswered(dial));
    return (lacksSsh(sshError) && isClosed) || listUndialedHosts(evidence).includes(name) ? name : [];
  });

/** A fix leaves such a host out. */
export const isSkipped = ({ sshError, isReinstalled }: MemberEvidence): boolean =>
  isReinstalled === true ||
  ['connect', 'host-withheld', 'host-key-changed', 'host-key-revoked'].includes(sshError ?? '');

/** Members start only with a majority, and hosts that have swapped addresses stop every run. */
export function canRepair({ members }: Evidence): boolean {
  if (members.some(({ answersAs }) => answersAs !== undefined)) return false;
  const present = members.filter((member) => !isSkipped(member) || member.sample?.quorumRead);
  return present.length >= getQuorum(members.length) || present.length === members.length;
}

/** An unreachable host comes first: it may have the data. */
export function findLostHosts(evidence: Evidence): Recovery | undefined {
  const { members, isNotSetUp } = evidence;
  if (isNotSetUp) return undefined;
  const off = listAbsentHosts(evidence);
  const blank = members.flatMap(({ name, isReinstalled }) => (isReinstalled ? name : []));
  const { hasQuorum } = evaluateQuorum(evidence);
  const describe = (problem: Recovery['problem'], hosts: string[]): Recovery => ({
    problem,
    hosts,
    others: hosts.length === members.length ? 'none' : hasQuorum ? 'quorum' : 'no-quorum',
  });
  const found = members.flatMap(({ name, newAddress }) => (newAddress ? [[name, newAddress]] : []));
  const moved = members.flatMap(({ name, answersAs, newAddress }) => ((answersAs ?? newAddress) ? name : []));
  if (found.length > 0) return { ...describe('moved', [...moved, ...off]), addresses: Object.fromEntries(found) };
  if (off.length > 0) return describe('unreachable', off);
  // Members that are only stopped can still form a quorum, and a host that was not inspected may have the data.
  const isInspected = members.every(({ sshError }) => sshError === undefined);
  const isDecided = hasQuorum || (isInspected && members.length - blank.length < getQuorum(members.length));
  return blank.length > 0 && isDecided ? describe('reinstalled', blank) : undefined;
}

/** A host can only join a cluster that has a quorum. */
export function findReturned(evidence: Evidence): Recovery | undefined {
  const { returnedHosts: addresses } = evidence;
  if (addresses === undefined || !evaluateQuorum(evidence).hasQuorum) return undefined;
  return { problem: 'returned', hosts: Object.keys(addresses), others: 'quorum', addresses };
}

export interface RescueDecision {
  /** `may-form-quorum`: enough members are left for a quorum, so a rescue would give up writes for nothing. */
  verdict: 'has-quorum' | 'may-form-quorum' | 'needed';
  /** The members that serve, or else those that answer or may have the data. */
  members: string[];
}

/** Whether a cluster needs a rescue. A member that only another member's host can reach counts like any other. */
export function decideOnRescue(evidence: Evidence): RescueDecision {
  const absent = listAbsentHosts(evidence);
  const left = evidence.members.filter(({ name, isReinstalled }) => !isReinstalled && !absent.includes(name));
  const reportsHealth = (name: string) =>
    evidence.dials.some(({ to, stage, etcd }) => to === name && stage === 'ok' && etcd?.health?.healthy === true);
  const serving = left.flatMap(({ name, sample }) => (sample?.quorumRead || reportsHealth(name) ? name : []));
  if (serving.length > 0) return { verdict: 'has-quorum', members: serving };
  const isEnough = left.length >= getQuorum(evidence.members.length);
  return { verdict: isEnough ? 'may-form-quorum' : 'needed', members: left.map(({ name }) => name) };
}

/** @returns the unreachable hosts, if the others are too few for a quorum and one of them may have the data */
export function listHostsToGiveUp(evidence: Evidence): string[] {
  const lost = findLostHosts(evidence);
  if (lost?.problem !== 'unreachable' || lost.others !== 'no-quorum') return [];
  const { verdict, members } = decideOnRescue(evidence);
  return verdict === 'needed' && members.length > 0 ? lost.hosts : [];
}
