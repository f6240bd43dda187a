/** `doctor --watch`: follows the members' logs while the user runs a client, and says which client was rejected and why. */

import { cleanLine } from '../../base/clean.ts';
import { asWizardError, EXIT, WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { delayExit } from '../../base/interruption.ts';
import { t } from '../../base/language.ts';
import { nameProgram } from '../../base/program-name.ts';
import { quote } from '../../base/quote.ts';
import { getEtcdVersion } from '../../doctor/checks/settings.ts';
import { EMPTY_EVIDENCE } from '../../doctor/diagnose-symptom.ts';
import type { Evidence, MemberEvidence } from '../../doctor/evidence.ts';
import { listOwnAddresses } from '../../doctor/gather/addresses.ts';
import { followLogs } from '../../doctor/gather/follow-logs.ts';
import { gatherHost, type HostEvidence } from '../../doctor/gather/host.ts';
import { THIS_COMPUTER } from '../../doctor/progress.ts';
import { getSettingValue } from '../../doctor/queries.ts';
import { formatOrigin, type Rejection, RejectionLog, toFinding } from '../../doctor/rejections.ts';
import { command, head, type ReportSection, text } from '../../doctor/report/sections.ts';
import type { Diagnosis } from '../../doctor/types.ts';
import { decideVerdict } from '../../doctor/verdict.ts';
import { compareVersions } from '../../etcd/versions.ts';
import { listClientHosts } from '../../features/handoff/render/places.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { resolveAddresses } from '../../hosts/resolve.ts';
import { formatLogin } from '../../hosts/service-commands.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { Profile } from '../../profile/schema.ts';
import { assertAnyLogin } from './inspect/failed-logins.ts';
import {
  type InspectOptions,
  locateEndpoints,
  locateProfile,
  type MemberHosts,
  type OpenedHosts,
  withHosts,
} from './inspect/inspect.ts';
import type { EndpointOptions } from './options.ts';
import { formatDiagnosis } from './output/text.ts';

/**
 * How long the watch goes on after the first rejection, so that the client's tries on other members are included. Hosts
 * report every second.
 */
const GRACE_MS = 1500;
/** How many rejected clients the short answer shows. */
const MAX_SHOWN = 2;

/** A saved cluster, with `name` as the user typed it, or endpoints and SSH hosts. */
export type WatchTarget = { name: string; profile: Profile } | EndpointOptions;

export interface WatchOptions extends InspectOptions {
  /** The target comes from the command line instead of the guide. */
  hasFlags?: true;
  /** The logs of these members are being followed: the user can run the client. */
  onReady(members: readonly string[]): void;
  /** Reports a connection that does not end the watch, such as a hang-up. */
  onNote(text: string): void;
}

export interface WatchResult {
  diagnosis: Diagnosis;
  next: string[];
  members: string[];
  seconds: number;
  rejections: Rejection[];
  /** Members have rejected each other. */
  membersRejectEachOther: boolean;
  /** SSH login of the first rejected client's host, if it is known. */
  login?: string;
}

/**
 * Ends at the first rejection of a client, after `options.timeout` seconds, or when the signal aborts.
 * @throws WizardError `remote` if no log is readable; `interrupted` before the watch has begun
 */
export async function watchClients(io: CommandIo, target: WatchTarget, options: WatchOptions): Promise<WatchResult> {
  const located =
    'profile' in target
      ? locateProfile(target.profile)
      : await locateEndpoints(io, { ...target, isGuided: !options.hasFlags });
  const knownHosts = 'profile' in target ? listClientHosts(target.profile) : located.hosts;
  const addresses = await Promise.all(
    knownHosts.map(async ({ address, name }) => (await resolveAddresses(address)).map((each) => [each, name] as const)),
  );
  const observation = await withHosts(io, located, options, async (opened) => {
    if (!('profile' in target)) assertAnyLogin(opened);
    const { sources, evidence } = await findLogs(located, opened, options);
    const ownAddresses = listOwnAddresses().map((address) => [address, THIS_COMPUTER] as const);
    const log = new RejectionLog({ evidence, names: new Map([...ownAddresses, ...addresses.flat()]) });
    const watched = await follow(sources, log, evidence.gaps, options);
    const gaps = evidence.gaps.map(({ host, what }) => cleanLine(`${host}: ${what}`));
    if (watched.members.length > 0 && log.list().length === 0 && evidence.members.some(hidesHangUps))
      gaps.push(t`clients that hang up during the handshake (this etcd logs them only with --log-level=debug)`);
    if (watched.members.length > 0)
      return { ...watched, gaps, rejections: log.list(), membersRejectEachOther: log.membersRejectEachOther };
    if (options.signal.aborted) throw new WizardError('interrupted', 'Interrupted.');
    throw new WizardError('remote', t`Cannot read any member’s log.`, {
      why: gaps.join(' ') || t`The logs are read over SSH: add --ssh USER@HOST for each member.`,
      next: [formatCheck(target)],
    });
  });
  const { gaps, ...result } = observation;
  const [firstRejection] = observation.rejections;
  const host = knownHosts.find(({ name }) => name === firstRejection?.name);
  const isHere = firstRejection?.name === THIS_COMPUTER || located.here.has(firstRejection?.name ?? '');
  let login: string | undefined;
  if (firstRejection !== undefined && !isHere) login = host ? formatLogin(host) : firstRejection.address;
  const testCommand =
    login === undefined ? 'etcd-wizard doctor --client FILE' : `etcd-wizard doctor --ssh ${quote(login)}`;
  return {
    ...result,
    login,
    diagnosis: {
      findings: observation.rejections.map(toFinding),
      harmless: [],
      unknown: { lines: [], gather: [] },
      gaps,
    },
    next: [observation.membersRejectEachOther && firstRejection === undefined ? formatCheck(target) : testCommand],
  };
}

/** From 3.5.20 on, etcd logs a hang-up during the handshake only at debug level (server/embed/config_logging.go). */
const hidesHangUps = (member: MemberEvidence): boolean =>
  compareVersions(getEtcdVersion(member) ?? '0.0.0', '3.5.20') >= 0 && getSettingValue(member, 'log-level') !== 'debug';

const formatCheck = (target: WatchTarget): string =>
  'profile' in target
    ? `etcd-wizard doctor ${quote(target.name)}`
    : [
        'etcd-wizard doctor',
        ...(target.endpoints ? [`--endpoints ${quote(target.endpoints)}`] : []),
        ...target.ssh.map((each) => `--ssh ${quote(each)}`),
      ].join(' ');

type LogSource = HostEvidence & { transport: Transport };

/** Finds each member's log. It dials no member, because they would log those connections as rejected. */
async function findLogs(
  { members }: MemberHosts,
  opened: OpenedHosts,
  { signal }: InspectOptions,
): Promise<{ sources: LogSource[]; evidence: Evidence }> {
  const gaps: Evidence['gaps'] = [];
  const inspectedHosts = await Promise.all(
    [...opened].map(async ([name, transport]) => {
      if (transport instanceof WizardError) {
        gaps.push({ host: name, what: t`no SSH connection: ${transport.message}` });
        return [];
      }
      const inspectedHost = await gatherHost(transport, members.find((each) => each.name === name) ?? { name }, {
        signal,
      });
      if (inspectedHost.member.facts === undefined) gaps.push(...inspectedHost.gaps);
      else if (inspectedHost.member.process === undefined) gaps.push({ host: name, what: t`etcd is not running` });
      return { ...inspectedHost, transport };
    }),
  );
  const all = inspectedHosts.flat();
  const found = { members: all.map(({ member }) => member), lines: all.flatMap(({ lines }) => lines) };
  return {
    sources: all.filter(({ member }) => member.process !== undefined),
    evidence: { source: 'endpoints', at: Date.now(), ...found, dials: [], lookups: [], gaps },
  };
}

/** @returns the members whose logs were followed, and for how long */
async function follow(
  sources: readonly LogSource[],
  log: RejectionLog,
  gaps: Evidence['gaps'],
  { signal: given, timeout, onReady, onNote }: WatchOptions,
): Promise<{ members: string[]; seconds: number }> {
  const end = new AbortController();
  const signal = AbortSignal.any([given, end.signal]);
  const timers: NodeJS.Timeout[] = [];
  // setTimeout accepts at most 2^31 - 1 ms.
  const endIn = (ms: number) => timers.push(setTimeout(() => end.abort(), Math.min(ms, 2 ** 31 - 1)));
  const members: string[] = [];
  const pendingSources = new Set(sources);
  let startedAt = Date.now();
  // The time limit starts once every log is being followed, or has failed.
  const markStarted = (source: LogSource) => {
    if (!pendingSources.delete(source) || pendingSources.size > 0 || members.length === 0 || signal.aborted) return;
    startedAt = Date.now();
    endIn(timeout * 1000);
    onReady(members.sort());
  };
  const followOne = async (source: LogSource) => {
    const { name } = source.member;
    try {
      await followLogs(source.transport, {
        name,
        logs: source.logs ?? [],
        // The host's own time limit. The margin covers the wait for the other hosts.
        seconds: Math.ceil(timeout) + 30,
        signal,
        onReady() {
          members.push(name);
          markStarted(source);
        },
        onLine(line) {
          const rejection = log.add(line);
          // Only the first occurrence of a rejection counts. A vague one, a mere hang-up, does not end the watch.
          if (rejection?.count !== 1) return;
          if (rejection.reason.isVague) onNote(t`${formatOrigin(rejection)} connected to ${name} and hung up.`);
          else endIn(GRACE_MS);
        },
      });
      if (!members.includes(name)) gaps.push({ host: name, what: t`etcd’s log was not found or requires root access` });
    } catch (thrown) {
      if (!signal.aborted) gaps.push({ host: name, what: asWizardError(thrown).message });
    }
    markStarted(source);
  };
  await Promise.all(sources.map(followOne));
  for (const timer of timers) clearTimeout(timer);
  return { members, seconds: Math.round((Date.now() - startedAt) / 1000) };
}

/** Describes the result of the watch. The next step is left out, because the app offers it as a key. */
export function describeWatch(
  { diagnosis, members, seconds, membersRejectEachOther }: WatchResult,
  full: boolean,
): ReportSection[] {
  const { findings, gaps } = diagnosis;
  const shown = full ? findings : findings.slice(0, MAX_SHOWN);
  const silence = [
    head('unknown', t`${formatList(members)} rejected no clients in ${seconds} s`),
    text(
      t`If your client failed during that time, it never reached the TLS handshake (wrong address or port, firewall, unreadable files) or failed in a way that etcd does not log.`,
    ),
  ];
  const notes = [
    ...(shown.length < findings.length ? [t`… and ${findings.length - shown.length} more`] : []),
    ...(membersRejectEachOther
      ? [t`Members are also rejecting each other or their own gateway: the cluster itself has a problem.`]
      : []),
    ...gaps.map((gap) => t`Not watched: ${gap}`),
  ];
  return [
    ...(findings.length === 0 ? silence : []),
    ...shown.flatMap(({ title, evidence, explanation }) => [
      head('bad', title),
      ...[...evidence, explanation].map((each) => text(each)),
    ]),
    ...notes.map((each) => text(each, undefined, true)),
  ];
}

function describeNextStep({ login, membersRejectEachOther, rejections }: WatchResult): string {
  if (login !== undefined) return t`Next, find its config file and test it:`;
  if (rejections.length > 0) return t`Next, test its config file (add --ssh HOST if it is remote):`;
  if (membersRejectEachOther) return t`Next, check the cluster:`;
  // The user may have come from that test, which would only lead here again.
  return t`If its config file was already tested, the doctor does not know the cause. If not, test it:`;
}

/** @returns 0 no client was rejected, 5 one was */
export async function runWatch(io: CommandIo, target: WatchTarget, options: InspectOptions): Promise<number> {
  // Ctrl-C only ends the watching. The report follows.
  using _ = delayExit(t`the last lines of the logs`);
  const result = await watchClients(io, target, {
    ...options,
    hasFlags: true,
    onReady: (members) =>
      io.err(t`Run your client now. Watching ${formatList(members)} for ${options.timeout} s (Ctrl-C to stop).`),
    onNote: (note) => io.err(note),
  });
  // The terminal has echoed "^C".
  if (options.signal.aborted && io.stderr.isTTY) io.err('');
  const { diagnosis, next, members, seconds, rejections } = result;
  const verdict = decideVerdict({ evidence: EMPTY_EVIDENCE, diagnosis, hasOtherFault: result.membersRejectEachOther });
  if (io.flags.json) {
    const rejected = rejections.map(({ reason, ...rest }) => ({ id: reason.id, ...rest }));
    io.out(
      formatJsonLine({ ...diagnosis, verdict, matrices: [], next, watch: { members, seconds, rejections: rejected } }),
    );
  } else {
    const step = [text(describeNextStep(result)), ...next.map((each) => command(nameProgram(each, io.environment)))];
    const width = io.stdout.isTTY ? Math.min(io.stdout.columns ?? 80, 110) - 1 : undefined;
    for (const line of formatDiagnosis([...describeWatch(result, io.flags.verbose), ...step], [], width))
      io.out(line, 'as-is');
  }
  return verdict.result === 'fails' ? EXIT.findings : EXIT.ok;
}
