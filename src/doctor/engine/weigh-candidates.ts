/** What a pasted text shows of a client's connection: it rules out candidates of a symptom, supports them, or decides. */

import { t } from '../../base/language.ts';
import type { CauseId } from '../causes/ids.ts';
import type { Cause, Family, Remedy, RuleMatch } from '../causes/types.ts';
import { ANSWER } from '../checks/client-tls.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { findProgram } from '../log/client-program.ts';
import { hasCa, hasCertificate, readTypedCommands } from '../log/typed-command.ts';
import { isReachableAt, memoize, parseUrl, splitList, type UrlParts } from '../queries.ts';
import { findCause } from './finding.ts';

type Subject =
  | 'client port dialled'
  | 'dialled with TLS'
  | 'served with TLS'
  | 'certificate required'
  | 'certificate given'
  | 'CA required'
  | 'CA given';
/** `text` is the evidence for it. */
type Shown = Partial<Record<Subject, { holds: boolean; text?: string }>> & { target?: string };

/** Causes in which one thing is missing while the others are present. */
const LACKS: Readonly<Partial<Record<CauseId, readonly [lacking: Subject, ...needed: Subject[]]>>> = {
  'client-dials-peer-port': ['client port dialled'],
  'http-to-tls-port': ['dialled with TLS', 'served with TLS'],
  'tls-to-http-port': ['served with TLS', 'dialled with TLS'],
  'client-without-certificate': ['certificate given', 'dialled with TLS', 'certificate required'],
  'client-without-ca': ['CA given', 'dialled with TLS', 'CA required'],
};
/** What a symptom shows by itself. */
const SHOWN_BY: Readonly<Partial<Record<RuleMatch['id'], readonly Subject[]>>> = {
  'unknown-authority': ['dialled with TLS', 'CA required'],
  'client-certificate-refused': ['certificate required'],
  'certificate-required': ['certificate required'],
};
/** Causes about certificates. */
const TLS_FAMILIES: readonly Family[] = ['name', 'trust', 'dates', 'usage'];

/** URLs that a client was given, or that it names in its answer. */
const DIALLED =
  /(?:\bendpoints?["']?[=: [(]{1,4}["']?|ETCDCTL_ENDPOINTS=["']?|\betcd-servers[= ]|\/registry \[Request to server |list of machines from |^--\d{4}-\d\d-\d\d [\d:]{8}-- +)(https?:\/\/[^\s,"')\]]{1,260})|(https?:\/\/[^\s,"']{1,260}) is (?:un)?healthy/g;
const SERVES_TLS = /serving client (?:requests|traffic) securely/;
const SERVES_PLAIN = /serving insecure client requests|serving client traffic insecurely/;
/** A port with TLS refuses plain HTTP at once. */
const AWAITS_PLAIN = /http:\/\/.{0,400}Read timed out/;
/** etcd's settings as flags, variables or YAML, also without the command that they belong to. */
const SERVED = ['listen', 'advertise'].map(
  (kind) => new RegExp(`\\b(?:ETCD_)?${kind}[-_]client[-_]urls["']?[=: ]+["']?(https?:[^\\s"']{1,1000})`, 'i'),
);
const CERTIFICATE = /(?:\bETCD_|--|^\s*)cert[-_]file["']?[=: ]+["']?([^\s"']{1,300})/i;
const REQUIRES_CERTIFICATE =
  /(?:\bETCD_|--|^\s*)(?:client[-_]cert[-_]auth(?!["']?[=: ]+["']?false)|trusted[-_]ca[-_]file)\b/i;

const listDialled = (lines: readonly LogLine[]): UrlParts[] =>
  lines
    .filter(({ program }) => program !== 'etcd')
    .flatMap(({ raw }) => [...raw.matchAll(DIALLED)])
    .flatMap(([, given, answered]) => parseUrl(given ?? answered ?? '') ?? []);

/** Several URLs with different schemes show nothing. */
function compareSchemes(urls: readonly UrlParts[], text: (url: string) => string): Shown[Subject] {
  const [first, ...others] = urls;
  if (first === undefined || others.some(({ scheme }) => scheme !== first.scheme)) return undefined;
  return { holds: first.scheme === 'https', text: text(first.url) };
}

function findServed({ lines, clientSettings }: Evidence, dialled: readonly UrlParts[]): Shown[Subject] {
  const ofServer = lines.filter(({ raw }) => !raw.includes('etcdctl'));
  const find = (pattern: RegExp): string[] => ofServer.flatMap(({ raw }) => pattern.exec(raw)?.[1] ?? []);
  const urls = SERVED.map((pattern) => find(pattern).flatMap(splitList)).find(({ length }) => length > 0) ?? [];
  const all = urls.flatMap((url) => parseUrl(url) ?? []);
  const there = all.filter(({ host, port }) =>
    dialled.some((each) => each.port === port && isReachableAt(host, each.host)),
  );
  if (all.length > 0) return compareSchemes(there.length > 0 ? there : all, (url) => t`etcd serves clients on ${url}.`);
  const certificate = find(CERTIFICATE).find((path) => path !== clientSettings?.certificate);
  if (certificate !== undefined) return { holds: true, text: t`etcd has a server certificate: ${certificate}.` };
  const logged = lines.find(({ raw }) => SERVES_TLS.test(raw) || SERVES_PLAIN.test(raw) || AWAITS_PLAIN.test(raw));
  return logged && { holds: SERVES_TLS.test(logged.raw), text: logged.message };
}

function showDialled(dialled: readonly UrlParts[]): Shown {
  const [first] = dialled;
  if (first === undefined) return {};
  const describe = (url: string): string => t`The client connects to ${url}.`;
  const scheme = compareSchemes(dialled, describe);
  return {
    target: first.url,
    'client port dialled': { holds: dialled.some(({ port }) => port !== '2380'), text: describe(first.url) },
    ...(scheme && { 'dialled with TLS': scheme }),
  };
}

/** Members ask each other for these paths. */
const PEER_PORT = /(?::|\bport[= ])2380\b(?!\/(?:raft|members|version))/;

/** A client of etcd may also fail at the API server, a kubelet or an image registry. */
const OTHER_SERVER = /:(?:6443|10250|443)\b|\bkubelet\b|\bpull\b/;

/** The address in the error itself. */
function showFailed({ id, lines = [] }: Pick<RuleMatch, 'id' | 'lines'>): Shown {
  const { 'client port dialled': _, ...dialled } = showDialled(
    lines.flatMap(({ target = '' }) => (/^https?:/.test(target) && parseUrl(target)) || []),
  );
  const isPeerPort = lines.length > 0 && lines.every(({ raw }) => PEER_PORT.test(raw) && !/\b2379\b/.test(raw));
  const subjects = lines.every(({ raw }) => OTHER_SERVER.test(raw)) ? [] : (SHOWN_BY[id] ?? []);
  return {
    ...dialled,
    ...(isPeerPort && { 'client port dialled': { holds: false, text: t`The client connects to port 2380.` } }),
    ...Object.fromEntries(subjects.map((subject) => [subject, { holds: true }])),
  };
}

function showCommands({ lines, program }: Evidence): Shown {
  const { isReachedWithCa, lacksCertificate } = readTypedCommands(lines);
  const isGiven = hasCertificate(lines);
  const isTool = findProgram(program)?.isTool === true;
  const ca = isReachedWithCa || !isTool ? undefined : hasCa(lines);
  return {
    ...((isGiven || lacksCertificate) && {
      'certificate given': { holds: isGiven, text: t`The client has no certificate configured.` },
    }),
    ...(ca !== undefined && { 'CA given': { holds: ca, text: t`The client has no CA file configured.` } }),
    ...(isReachedWithCa && { 'CA given': { holds: false, text: t`curl gets a response when it uses the CA.` } }),
  };
}

/** A setting that has no effect shows what the user meant to set up. */
function showSettings({ clientSettings, program }: Evidence): Shown {
  if (clientSettings === undefined || program === undefined) return {};
  const { urls, ca, certificate, verifies, ignored } = clientSettings;
  const { name } = program;
  const describe = (role: string, missing: string): string =>
    ignored[role] === undefined ? missing : t`${name} ignores "${ignored[role]}" in this location.`;
  const file = ca ?? certificate;
  return {
    ...showDialled(urls.flatMap((url) => parseUrl(url) ?? [])),
    'CA given': { holds: ca !== undefined || !verifies, text: describe('ca', t`${name} has no CA file for etcd.`) },
    'certificate given': {
      holds: certificate !== undefined,
      text: describe('certificate', t`${name} has no client certificate for etcd.`),
    },
    ...(ignored.ca !== undefined && { 'CA required': { holds: true } }),
    ...(ignored.certificate !== undefined && { 'certificate required': { holds: true } }),
    ...((file ?? ignored.scheme) !== undefined &&
      urls.every((url) => url.startsWith('http:')) && {
        'served with TLS': { holds: true, text: describe('scheme', t`${name} uses ${file} only with https.`) },
      }),
  };
}

const readShown = memoize((evidence: Evidence): Shown => {
  const { lines } = evidence;
  const dialled = listDialled(lines);
  const served = findServed(evidence, dialled);
  const isRequired = lines.some(({ raw }) => !raw.includes('etcdctl') && REQUIRES_CERTIFICATE.test(raw));
  return {
    ...showDialled(dialled),
    ...showCommands(evidence),
    ...showSettings(evidence),
    ...(served && { 'served with TLS': served }),
    ...(isRequired && {
      'certificate required': { holds: true, text: t`etcd requires client certificates.` },
    }),
  };
});

export interface Weight {
  /** ruled out: the text contradicts the cause. decided: it shows all of its conditions. */
  verdict: 'ruled out' | 'open' | 'supported' | 'decided';
  evidence: string[];
  /** Of the fix. */
  values?: Record<string, string>;
  title?: string;
  remedy?: Remedy;
}

/**
 * Measured connections say more than a text: only pasted lines are weighed.
 * @param symptom the client's error that the cause would explain
 */
export function weighCandidate(
  { id, family, suggestedByClient }: Pick<Cause, 'id' | 'family' | 'suggestedByClient'>,
  evidence: Evidence,
  symptom?: Pick<RuleMatch, 'id' | 'lines'>,
): Weight {
  if (evidence.source !== 'lines') return { verdict: 'open', evidence: [] };
  const shown = { ...(symptom && showFailed(symptom)), ...readShown(evidence) };
  const [lacking, ...needed] = LACKS[id] ?? [];
  const present = lacking === undefined && TLS_FAMILIES.includes(family) ? ['dialled with TLS' as const] : needed;
  const lack = lacking && shown[lacking];
  if (lack?.holds === true || present.some((each) => shown[each]?.holds === false))
    return { verdict: 'ruled out', evidence: [] };
  const isDecided = lack !== undefined && present.every((each) => shown[each] !== undefined);
  const suspicion = isDecided ? undefined : suggestedByClient?.(evidence);
  if (suspicion !== undefined) return { ...suspicion, verdict: 'supported', evidence: [suspicion.evidence] };
  if (lack === undefined) return { verdict: 'open', evidence: [] };
  return {
    verdict: isDecided ? 'decided' : 'supported',
    evidence: [lack, ...present.map((each) => shown[each])].flatMap((each) => each?.text ?? []),
    ...(shown.target !== undefined && { values: { target: shown.target } }),
  };
}

/** What a client's configuration shows without an error: likely where it contradicts itself, possible where it lacks a file. */
export function weighSettings(evidence: Evidence, causes: readonly Cause[]): RuleMatch[] {
  const { clientSettings, program, lines } = evidence;
  if (clientSettings === undefined || findProgram(program)?.isTool || lines.some(({ raw }) => ANSWER.test(raw)))
    return [];
  const found = Object.keys(LACKS)
    .flatMap((id) => findCause(causes, id) ?? [])
    .flatMap((cause): RuleMatch[] => {
      const { id } = cause;
      const { verdict, ...shown } = weighCandidate(cause, evidence);
      const isOpen = verdict === 'supported' && id.startsWith('client-without');
      if (verdict !== 'decided' && !isOpen) return [];
      return [{ ...shown, id, certainty: isOpen ? 'possible' : 'likely', hosts: [] }];
    });
  const likely = found.filter(({ certainty }) => certainty === 'likely');
  return likely.length > 0 ? likely : found;
}
