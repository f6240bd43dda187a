/**
 * Inspects a host over SSH in two calls: its facts with what starts etcd, and the files, data and logs that its settings
 * name.
 */

import { posix } from 'node:path';
import { asWizardError, getErrorCode, WizardError } from '../../base/errors.ts';
import type { FactQuestions } from '../../base/facts.ts';
import { t } from '../../base/language.ts';
import { CONFIGURATIONS, readClusterName } from '../../etcd/render.ts';
import { parseDiscovery } from '../../hosts/discovery/discovery.ts';
import { type EtcdInstance, getSetting, parsePort } from '../../hosts/discovery/instances.ts';
import type { Discovery } from '../../hosts/discovery/types.ts';
import { type HostReport, inspectHost } from '../../hosts/facts.ts';
import { parseFactReport } from '../../hosts/facts-lines.ts';
import BOOT from '../../hosts/scripts/boot.sh';
import { scriptThenInput } from '../../hosts/scripts/boot.ts';
import { DOCTOR_FILES_SCRIPT } from '../../hosts/scripts/doctor-files.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { Evidence, LogLine, MemberEvidence } from '../evidence.ts';
import { listFileUsers } from './file-users.ts';
import {
  buildDataDir,
  buildKeyFile,
  buildPublicFile,
  FileReport,
  listNamesakes,
  listNearbyFiles,
} from './host-files.ts';
import { listLoggedPeers, parseLogs } from './host-logs.ts';
import { chooseMembers, type MemberSearch } from './host-members.ts';
import {
  encodeQuestions,
  getTestUser,
  type HostQuestion,
  listAutoTlsFiles,
  listFiles,
  listOwnLogs,
  listQuestions,
  locateSetting,
  type MemberFile,
} from './host-questions.ts';
import { DEFAULT_QUESTIONS } from './lookups.ts';
import { describeManualStart } from './manual-start.ts';
import { buildMemberEvidence, describeOther } from './member-evidence.ts';
import { readNextStart } from './next-start.ts';
import { chooseOwnUrl } from './own-urls.ts';
import { findPastedMember, markAsPasted, type PastedText } from './pasted-member.ts';
import { findSettingPlaces } from './setting-places.ts';

export interface HostTarget {
  /** Member name, or host:port if unknown. Lines and gaps carry it. */
  name: string;
  /** Select the member among several etcd instances on a host. */
  clientUrl?: string;
  peerUrl?: string;
  /** Questions of a profile's plan (plan/questions), so that `facts` suffice for planning. */
  questions?: Partial<FactQuestions>;
  /** Also gathers what a manual fix can use. */
  needsResources?: boolean;
  /** May have the settings of an etcd that is started by hand. */
  pasted?: PastedText | undefined;
  /** Also inspects the other members of its cluster on this host. */
  search?: MemberSearch | undefined;
}

export interface HostEvidence {
  member: MemberEvidence;
  lines: LogLine[];
  gaps: Evidence['gaps'];
  /** Where the member logs. */
  logs?: HostQuestion[];
  /** The other members of its cluster on this host. */
  fellows?: HostEvidence[];
  /** One instance of each cluster on this host, the member's first. */
  clusters?: string[];
  /** Every etcd of this host. */
  instances?: readonly EtcdInstance[];
}

const FILES_TIMEOUT_MS = 30_000;

/**
 * Inspects one host, as root if possible. Read-only. Failed checks are in `gaps`; an unreachable host yields a member
 * without facts.
 * @throws WizardError only `interrupted`
 */
export async function gatherHost(
  transport: Transport,
  about: HostTarget,
  { signal }: { signal: AbortSignal },
): Promise<HostEvidence> {
  const { name, clientUrl, peerUrl, needsResources, search, questions = DEFAULT_QUESTIONS } = about;
  const member: MemberEvidence = {
    name,
    host: transport.label,
    ...(transport.login && { login: transport.login }),
    clientUrl,
    peerUrl,
    settings: [],
    unknownSettings: [],
    files: {},
    addresses: [],
  };
  const gaps: Evidence['gaps'] = [];
  const gap = (what: string) => void gaps.push({ host: name, what });
  try {
    const report = await inspect(transport, { ...questions, discover: true }, signal, gap);
    const { clock, addresses } = report.facts;
    member.facts = report.facts;
    member.addresses = addresses.map(({ address }) => address);
    member.clock = { skewMs: clock.skewMs, errorMs: clock.errorMs, synchronised: clock.synchronised };
    const onHost = parseDiscovery(report);
    const context = { transport, facts: report.facts, found: onHost, signal, gap };
    const pasted = about.pasted && (await findPastedMember(about.pasted, context));
    const found = pasted?.found ?? onHost;
    for (const path of found.denied) gap(t`reading ${path} requires root access`);
    const proxy = found.proxies.find(({ listen }) => parsePort(listen) === parsePort(clientUrl));
    const { members, all, clusters } = pasted
      ? { members: [{ etcd: pasted.etcd, target: about }], all: [pasted.etcd], clusters: [] }
      : chooseMembers(found, about, search && { ...search, addresses: member.addresses });
    const [masked] = found.masked;
    if (proxy) member.proxy = { pid: proxy.pid, words: proxy.words, endpoints: proxy.endpoints };
    else if (members.length === 0 && masked !== undefined)
      member.notRunning = { manager: `systemd: ${masked}`, said: 'masked' };
    if (member.proxy ?? member.notRunning) return { member, lines: [], gaps };
    const inspections: HostEvidence[] = [];
    for (const { etcd, target } of members) {
      const own = { ...member, name: target.name, clientUrl: target.clientUrl, peerUrl: target.peerUrl };
      if (members.length > 1) own.sharesHost = true;
      const others = all.filter((each) => each !== etcd);
      const instance = { etcd, others, found, needsResources, start: pasted?.start };
      inspections.push(await gatherMember(transport, own, instance, signal));
    }
    const [first, ...fellows] = inspections;
    if (first === undefined) {
      gap(
        all.length > 0
          ? t`no etcd with this name or address was found on this host, only ${all.map((each) => `${getSetting(each, 'name')} (${each.label})`).join(', ')}`
          : found.kubelet
            ? t`etcd is not running on this host, and no static pod manifest starts it`
            : t`etcd is not running on this host, and no service that starts it was found`,
      );
      if (all.length > 0) member.others = all.map(describeOther);
      if (all.length === 0 && transport.privilege !== 'none') member.isAbsent = true;
      const seen = await inspectFiles(transport, listQuestions({ found, others: [] }), signal);
      return { member, lines: collectLines(seen, name, false, gap), gaps };
    }
    const ofHost = gaps.map((each) => ({ ...each, host: first.member.name }));
    return { ...first, gaps: [...ofHost, ...first.gaps], fellows, clusters, instances: all };
  } catch (thrown) {
    // After the login, only sudo prompts. Without its password nothing was seen, as if the login had failed.
    if (getErrorCode(thrown) === 'no-terminal') {
      member.sshError = 'no-terminal';
      gap(t`sudo needs a password. Run this in a terminal, or add --sudo-password-file FILE`);
    } else gap(describeFailure(thrown));
    return { member, lines: [], gaps };
  }
}

/** @throws WizardError `interrupted` */
function describeFailure(thrown: unknown): string {
  const error = asWizardError(thrown);
  if (error.code === 'interrupted') throw error;
  return [error.message, error.why].filter(Boolean).join(': ');
}

interface Instance {
  etcd: EtcdInstance;
  others: readonly EtcdInstance[];
  found: Discovery;
  needsResources: boolean | undefined;
  /** Set if its settings come from a pasted text. */
  start: Parameters<typeof markAsPasted>[1] | undefined;
}

/** Adds an instance's settings, files and log to what is known of its host. */
async function gatherMember(
  transport: Transport,
  member: MemberEvidence,
  { etcd, others, found, needsResources, start }: Instance,
  signal: AbortSignal,
): Promise<HostEvidence> {
  const { name } = member;
  const gaps: Evidence['gaps'] = [];
  const gap = (what: string) => void gaps.push({ host: name, what });
  try {
    Object.assign(member, buildMemberEvidence(etcd, others), { nextStart: readNextStart(etcd, found) });
    member.clientUrl ??= chooseOwnUrl(member, 'client');
    member.peerUrl ??= chooseOwnUrl(member, 'peer');
    member.manualStart = describeManualStart(etcd, found.programs);
    const service = etcd.manager?.container?.compose;
    if (service && member.container && needsResources) {
      member.container.compose = (await import('./compose-files.ts')).readComposeFiles(service, found);
      const { readRecreation } = await import('./recreation.ts');
      member.container.compose.recreation = await readRecreation(transport, etcd, signal);
    }
    const read = () => inspectFiles(transport, listQuestions({ etcd, found, others, needsResources }), signal);
    let seen = await read();
    // A container's files are read through its process, and vanish if that crashes meanwhile. Then its mounts have them.
    if (etcd.container && etcd.process) {
      const { files } = buildFiles(etcd, seen, () => undefined);
      if (Object.values(files).some(({ exists }) => !exists)) seen = await read();
    }
    Object.assign(member, buildFiles(etcd, seen, gap));
    if (start) markAsPasted(member, start);
    if (needsResources)
      member.builtAs = CONFIGURATIONS.map((path) => readClusterName(found.findText(path)?.text ?? '')).find(Boolean);
    const reader = seen.testedUser === undefined ? undefined : getTestUser(etcd);
    if (needsResources) {
      const [places, users] = [findSettingPlaces(etcd, found), listFileUsers(seen, member)];
      member.resources = { ...readResources(seen), reader, places, users };
    }
    if (seen.missingUser !== undefined) gap(t`the etcd user "${seen.missingUser}" does not exist`);
    else if (getTestUser(etcd) !== undefined && seen.testedUser === undefined)
      gap(t`could not check whether the etcd user can read its files`);
    if (etcd.process?.isEnvironmentHidden) gap(t`reading the etcd process’s environment requires root access`);
    return { member, lines: collectLines(seen, name, etcd.process !== undefined, gap), gaps, logs: listOwnLogs(etcd) };
  } catch (thrown) {
    gap(describeFailure(thrown));
    return { member, lines: [], gaps };
  }
}

/** Continues without root access if it is refused. */
async function inspect(
  transport: Transport,
  questions: Partial<FactQuestions>,
  signal: AbortSignal,
  gap: (what: string) => void,
): Promise<HostReport> {
  const report = await inspectHost(transport, questions, { signal }).catch((thrown: unknown) => {
    if (asWizardError(thrown).code !== 'privilege') throw thrown;
    transport.privilege = 'none';
    return inspectHost(transport, questions, { signal });
  });
  // sudo on this machine would prompt for a password; there is no prompt here.
  if (transport.kind === 'local' && report.facts.privilege === 'sudo-password') transport.privilege = 'none';
  if (transport.privilege === 'none') gap(t`no root access: keys, data and most of etcd’s files were not checked`);
  return report;
}

/** @throws WizardError `remote` if the script did not finish */
export async function inspectFiles(
  transport: Transport,
  questions: readonly HostQuestion[],
  signal: AbortSignal,
): Promise<FileReport> {
  const label = t`inspect etcd’s files and logs`;
  const { stdout, stderr } = await transport.exec(BOOT, {
    input: scriptThenInput(DOCTOR_FILES_SCRIPT, encodeQuestions(questions)),
    privileged: transport.privilege !== 'none',
    timeoutMs: FILES_TIMEOUT_MS,
    signal,
    label,
  });
  const { records, complete } = parseFactReport(stdout.toString());
  if (complete) return new FileReport(records);
  throw new WizardError('remote', t`The host inspection ended early`, {
    host: transport.host,
    step: label,
    why: stderr.toString().trim().split('\n').at(-1),
  });
}

function buildFiles(
  etcd: EtcdInstance,
  seen: FileReport,
  gap: (what: string) => void,
): Pick<MemberEvidence, 'files' | 'autoTlsFiles' | 'dataDir'> {
  const build = ({ role, place: { path, inside, from }, secret }: MemberFile) => {
    const file = (secret ? buildKeyFile : buildPublicFile)(seen, path);
    return [role, inside === undefined ? file : { ...file, inside: { path: inside, mounted: from !== undefined } }];
  };
  const generated = listAutoTlsFiles(etcd).map(build);
  const files = {
    files: Object.fromEntries(listFiles(etcd).map(build)),
    ...(generated.length > 0 && { autoTlsFiles: Object.fromEntries(generated) }),
  };
  const [folder, wal] = ['data-dir', 'wal-dir'].map((flag) => locateSetting(etcd, flag)?.path);
  const unseen = [folder, wal].find(
    (path) => path !== undefined && (seen.has('hidden', path) || seen.has('unreadable', path)),
  );
  if (folder === undefined || unseen !== undefined) {
    gap(t`etcd’s data was not checked${unseen === undefined ? '' : t`: ${unseen} is unreadable`}`);
    return files;
  }
  const dataDir = buildDataDir(seen, folder);
  const hasWal = dataDir.hasWal || (wal !== undefined && buildDataDir(seen, wal).hasWal);
  const realPaths = [folder, wal].flatMap((path) => (path ? seen.all('realpath', path) : [])).map(toRealPath);
  return { ...files, dataDir: { ...dataDir, hasWal, realPaths, ...locateInnerData(etcd) } };
}

function toRealPath([path = '']: readonly string[]): string {
  return posix.resolve('/', path);
}

/** Data that is not mounted is in the container's uppermost layer. */
function locateInnerData(etcd: EtcdInstance): { hostPath?: string } {
  const { inside, from } = locateSetting(etcd, 'data-dir') ?? {};
  if (inside === undefined || from !== undefined) return {};
  const [layer] = etcd.manager?.container?.layers ?? [];
  return { hostPath: layer === undefined ? '' : layer + inside };
}

const readResources = (seen: FileReport) => ({
  peers: listLoggedPeers(seen.memberEntries),
  nearby: listNearbyFiles(seen),
  namesakes: listNamesakes(seen),
  tools: Object.fromEntries(seen.list('tool').flatMap(([name = '', path]) => (path ? [[name, path]] : []))),
});

function collectLines(seen: FileReport, name: string, running: boolean, gap: (what: string) => void): LogLine[] {
  const { lines, broken } = parseLogs(seen.logs, name, running);
  for (const log of broken) gap(t`could not decompress the log ${log}`);
  return lines;
}
