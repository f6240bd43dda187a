/** Applies the check of the next start to an inspected member. */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { findListed } from '../../etcd/members.ts';
import {
  type Expectations,
  findStartProblems,
  isStop,
  type StartProblem,
  sortProblems,
} from '../../etcd/next-start/compare.ts';
import type { ExpectedStart } from '../../etcd/next-start/describe.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { describeService } from '../fix/service.ts';
import { getMemberList, getSettingUrls, isReachableAt } from '../queries.ts';
import { findMissingDisks } from './data-disk.ts';

/** The problems with which no run may start the member. */
export const listStartProblems = (evidence: Evidence, member: MemberEvidence): StartProblem[] =>
  checkNextStart(evidence, member).filter(isStop);

export const listStartWarnings = (evidence: Evidence, member: MemberEvidence): StartProblem[] =>
  checkNextStart(evidence, member).filter((problem) => !isStop(problem));

export function checkNextStart(evidence: Evidence, member: MemberEvidence): StartProblem[] {
  const { nextStart, process, sample } = member;
  if (nextStart === undefined) return [];
  const { next, copies = [], running } = nextStart;
  const version = process?.version ?? sample?.version;
  const others = process ? [] : evidence.members.map((each) => ({ version: each.process?.version }));
  const expectations = {
    running: running && { ...running, ...(running.settings ? {} : observeSettings(evidence, member)), version },
    planned: [...others, ...(process ? [] : readLastStart(evidence, member))],
    data: describeData(evidence, member),
    isAlone: isAlone(evidence),
  };
  return sortProblems([next, ...copies].flatMap((each) => findStartProblems(each, expectations)));
}

/** What forbids a printed start. A setting that etcd refuses does not, since that is what a printed fix corrects. */
export const findHarm = (problems: readonly StartProblem[]): string | undefined =>
  problems.find((each) => each.isOfUser || (isStop(each) && each.kind !== 'refused'))?.text;

/** @returns a further sentence, or '' if an edit of the named file is all that it takes */
export function adviseOnStart(
  { variable, isOnlyRunning }: StartProblem,
  member: MemberEvidence,
  evidence: Evidence,
): string {
  const { name } = member;
  if (variable !== undefined)
    return t`On ${name}, run "sudo systemctl unset-environment ${variable}", and remove it from DefaultEnvironment= in system.conf if it is there.`;
  const { reload, restart } = describeService(member);
  if (!isOnlyRunning || restart === '') return '';
  const harm = findHarm(checkNextStart(evidence, member).filter((each) => !each.isOnlyRunning));
  if (harm !== undefined) return harm;
  const command = reload === '' ? restart : `${reload} && ${restart}`;
  return t`Make sure that nothing on ${name} sets it anymore. Only then, run "${command}" there.`;
}

/** A reboot does the same as a restart, so the report names the worst problem of each running member. */
export const warnOfNextStarts = (evidence: Evidence): string[] =>
  evidence.members.flatMap((member) => {
    const first = checkNextStart(evidence, member).find(({ kind }) => kind !== 'unknown');
    // Other findings explain why a stopped member does not start.
    if (first === undefined || (member.process === undefined && first.kind !== 'membership')) return [];
    const advice = isStop(first)
      ? t`Correct that before etcd or its host restarts.`
      : t`If you did not intend that, correct it before etcd or its host restarts.`;
    return cleanLine(`${member.name}: ${first.text} ${advice} ${adviseOnStart(first, member, evidence)}`.trimEnd());
  });

export const isAlone = (evidence: Evidence): boolean =>
  evidence.members.length === 1 && listKnownMembers(evidence).length === 1;

/** Without a client certificate, the peer ports, the data or the logs may still list them. */
function listKnownMembers(evidence: Evidence): readonly unknown[] {
  const lists = [
    getMemberList(evidence),
    ...evidence.dials.map(({ etcd }) => etcd?.members ?? []),
    evidence.storedMembers ?? [],
    ...evidence.members.map(({ resources }) => resources?.peers ?? []),
  ];
  return lists.find(({ length }) => length > 0) ?? [];
}

export function describeData(evidence: Evidence, member: MemberEvidence): Expectations['data'] {
  const { dataDir } = member;
  if (dataDir === undefined) return undefined;
  const { path, hasWal, isNotInUse } = dataDir;
  if (findMissingDisks(member)?.isInUse === false) return { state: 'unmounted', path };
  // A member publishes its client URLs once it has joined.
  const hasJoined = (findListed(getMemberList(evidence), member)?.clientUrls.length ?? 0) > 0;
  if (hasWal) return isNotInUse && { state: 'replaced', path };
  return isNotInUse || hasJoined ? { state: 'lost', path } : undefined;
}

/** What a member shows of its settings, if its configuration file has changed since it read it. */
function observeSettings(evidence: Evidence, member: MemberEvidence): ExpectedStart {
  const { sample, process, facts } = member;
  const listed = getMemberList(evidence).find(({ id }) => id === sample?.memberId);
  const settings: Record<string, string> = {};
  if (listed) Object.assign(settings, { name: listed.name, 'advertise-client-urls': listed.clientUrls.join(',') });

  const listeners = facts?.listeners.filter(({ pid }) => pid === process?.pid) ?? [];
  for (const port of ['client', 'peer'] as const) {
    const dial = evidence.dials.find((each) => each.to === member.name && each.port === port && each.chain.length > 0);
    const flag = `listen-${port}-urls`;
    const isServed = (url: { scheme: string; host: string; port: string }): boolean =>
      listeners.some(({ address, port }) => String(port) === url.port && isReachableAt(address, url.host));
    const urls = getSettingUrls(member, flag).filter(({ host }) => host !== 'localhost');
    const isMoved = listeners.length > 0 && !urls.every(isServed);
    if (dial && (isMoved || urls.every(({ scheme }) => scheme === 'http'))) settings[flag] = dial.url;
    const prefix = port === 'peer' ? 'peer-' : '';
    // A trusted CA alone makes etcd ask for a certificate.
    if (dial?.asksCertificate && member.files[`${port}-ca`] === undefined)
      settings[`${prefix}client-cert-auth`] = 'true';
  }
  return { settings, isPartial: true };
}

/** The data directory of a stopped member, as its log names it. */
function readLastStart({ lines }: Evidence, { name, container }: MemberEvidence): ExpectedStart[] {
  const start = lines.findLast(({ host, fields }) => host === name && fields['member-initialized'] === 'true');
  const path = start?.fields['data-dir'];
  return path?.startsWith('/') && container === undefined ? [{ settings: { 'data-dir': path }, isPartial: true }] : [];
}
