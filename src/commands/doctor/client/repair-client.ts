/**
 * Repairs a failing client: its files, its settings and its restart. It runs the same rounds as the repair of a cluster
 * without a profile (`repair.ts`), and logs in to members only if it needs them.
 */

import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { pause } from '../../../base/parallel.ts';
import type { ClientTest } from '../../../doctor/client/evidence.ts';
import { isContainerName } from '../../../doctor/client/failure.ts';
import { isAcceptable } from '../../../doctor/client/find-files.ts';
import type { ClientFix, ClientFixes } from '../../../doctor/client/fixes.ts';
import { holdsKey } from '../../../doctor/client/identity.ts';
import {
  adviseRestart,
  chooseLoading,
  explainNoRestart,
  formatRestart,
  formatStart,
} from '../../../doctor/client/restart.ts';
import { getUrlHost } from '../../../doctor/gather/addresses.ts';
import { inspectTargets } from '../../../doctor/gather/client-check/write-targets.ts';
import { CLIENT } from '../../../doctor/queries.ts';
import { isRepairable } from '../../../doctor/repair/plan/causes.ts';
import type { FailingClient } from '../../../doctor/repair/plan/failing.ts';
import type { Repair } from '../../../doctor/repair/plan/repair.ts';
import { command, head, type ReportSection, text } from '../../../doctor/report/sections.ts';
import { decideVerdict } from '../../../doctor/verdict.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { formatLogin } from '../../../hosts/service-commands.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { repeatCommand } from '../dialog/next.ts';
import type { InspectOptions } from '../inspect/inspect.ts';
import { findOtherLogins } from '../inspect/other-members.ts';
import type { EndpointOptions } from '../options.ts';
import { repairEndpoints } from '../repair/repair.ts';
import type { ClientUnderRepair, RepairJob, RepairResult } from '../repair/repair-job.ts';
import { explainNoRepair } from '../repair/repair-notes.ts';
import { type ClientInspection, type ClientTarget, inspectOver, withClientHost } from './client.ts';
import { formatClientArguments, formatClientLogin } from './client-command.ts';
import { describeKeyOwner, describeLeftEdits, dropLeftFixes, listLeftFixes } from './left-edits.ts';

export interface ClientRepairResult extends Pick<RepairResult, 'outcome' | 'notes' | 'undoId'> {
  before: ClientInspection;
  after: ClientInspection;
  /** No fault is left, and nothing shows that the running program fails. That does not prove that its settings work. */
  isResolved: boolean;
}

export type ClientRepairJob = Omit<RepairJob, 'onDiagnosis'> & {
  onDiagnosis?(inspection: ClientInspection): Promise<void>;
};

/** A kubelet looks at its manifests every 20 seconds, and an API server takes as long to start. */
const CONNECT_WAIT_MS = 90_000;
const POLL_MS = 2_000;
const MAX_LOGINS = 8;
const LOOPBACK = /^(?:localhost$|127\.|::1$)/;

/** @param given `ssh` has the logins of members @throws as `inspectClient` and `repairEndpoints` */
export function repairClient(
  io: CommandIo,
  target: ClientTarget,
  given: EndpointOptions,
  options: InspectOptions,
  job: ClientRepairJob,
): Promise<ClientRepairResult> {
  return withClientHost(io, target, options, async (transport) => {
    const client = new TestedClient(io, transport, target, options);
    const before = await client.inspect();
    await job.onDiagnosis?.(before);
    const fixes = await client.findFixes();
    if (fixes === undefined)
      return { outcome: 'nothing', notes: [], undoId: undefined, ...evaluateOutcome(before, before) };

    const start = toRepairOptions(target, given, fixes);
    const { onDiagnosis: _, ...hooks } = job;
    const members = await findMembers(fixes, start, { transport, target, job });
    let result = await repairEndpoints(io, members.given, options, hooks, client);
    const otherLogins = fixes.memberFaults.length > 0 ? findOtherLogins(result.before, result.given) : undefined;
    if (otherLogins !== undefined && result.outcome === 'nothing') {
      const withOtherLogins = { ...result.given, ssh: [...result.given.ssh, ...otherLogins.logins] };
      if (await job.confirm?.([t`The fault is on a member.`], t`Log in to ${otherLogins.label} too?`))
        result = await repairEndpoints(io, withOtherLogins, options, hooks, client);
      else members.hint = offerLogins(withOtherLogins);
    }
    const { outcome, undoId } = result;
    const hasRun = outcome === 'repaired' || outcome === 'failed';
    const wasRestarted =
      outcome === 'repaired' && result.given.restart === true && chooseLoading(fixes.test) !== undefined;
    const after = hasRun ? await client.waitForProgram(wasRestarted) : before;
    const end = evaluateOutcome(before, after);
    const hint = end.isResolved || outcome === 'declined' ? [] : members.hint;
    // If nothing has run, the hint to add logins comes first, because it may make the other notes obsolete.
    const notes = [
      ...(hasRun ? [...result.notes, ...hint] : [...hint, ...result.notes]),
      ...(hasRun ? describeEnd(before, after) : []),
    ];
    if (outcome === 'nothing' && !end.isResolved && notes.length === 0 && describeLeftEdits(after) === undefined)
      notes.push(text(explainNoRepair(result.before.diagnosis)));
    // Scripts read the edits from the findings.
    const diagnosis = io.flags.json ? after.diagnosis : dropLeftFixes(after.diagnosis, client.manualFixes);
    return { outcome, undoId, ...end, after: { ...after, diagnosis }, notes };
  });
}

/** The first options for `repairEndpoints`. With `isGuided`, empty endpoints mean none, not ETCDCTL_ENDPOINTS. */
export function toRepairOptions(target: ClientTarget, given: EndpointOptions, { test }: ClientFixes): EndpointOptions {
  const clientUrls = test.config.endpoints.map(({ url }) => url);
  return { ...given, endpoints: '', isGuided: true, clientArguments: formatClientArguments(target), clientUrls };
}

/** `before` and `after` are the same object if no step has run. */
function evaluateOutcome(before: ClientInspection, after: ClientInspection) {
  const hasServiceInUse = (after.tests[0]?.service?.state ?? 'unused') !== 'unused';
  const failedToConnect = before !== after && isDisconnected(after) && hasServiceInUse;
  const needsUnitReload = before !== after && after.diagnosis.client?.unitReload !== undefined;
  return { before, after, isResolved: decideVerdict(after).result !== 'fails' && !failedToConnect && !needsUnitReload };
}

/** True for a program that is `stopped` or `stale`. An `idle` one counts only if its kind always keeps a connection. */
function isDisconnected({ tests: [test], diagnosis: { client } }: ClientInspection): boolean {
  if (client?.process === undefined || client.process === 'connected') return false;
  return client.process !== 'idle' || test?.config.program.staysConnected === true;
}

const isStaticPod = (file = ''): boolean => file.includes('/manifests/');

/** Whether the program loads new files without a restart, and either runs or is started again by something. */
function connectsByItself({ tests: [test], diagnosis: { client } }: ClientInspection): boolean {
  if (test?.config.program.reload !== 'automatic') return false;
  return client?.process !== 'stopped' || test.service !== undefined || isStaticPod(test.file);
}

/** Whether all findings are merely `possible`, as while a repaired member's JSON gateway waits to reconnect. */
const hasOnlyGuesses = ({ diagnosis: { findings } }: ClientInspection): boolean =>
  findings.length > 0 && findings.every(({ certainty }) => certainty === 'possible');

/** Tells the user what the doctor saw of the program after the repair, and what is left to do. */
function describeEnd(before: ClientInspection, after: ClientInspection): ReportSection[] {
  const [test] = after.tests;
  const { findings, client } = after.diagnosis;
  if (test === undefined || client === undefined || findings.length > 0) return [];
  const { name, reload } = test.config.program;
  const { result, isServed: hasTestPassed } = decideVerdict(after);
  if (client.unitReload !== undefined)
    return [
      head('warn', t`systemd still has the previous unit. Reload it, then run the client again:`),
      command(client.unitReload),
    ];
  if (client.process === 'connected' && hasTestPassed) return [head('ok', t`${name} is connected to etcd.`)];
  if (client.process === 'connected')
    return [text(t`${name} reaches etcd. Check its log to see whether its requests succeed.`)];
  const hasNewKey = test.files.key !== undefined && test.files.key.path !== before.tests[0]?.files.key?.path;
  const owner = hasNewKey ? describeKeyOwner(test) : [];
  // For an unknown program, the report's heading already asks the user to run it.
  if (reload === 'rerun' && client.isGuessed && hasTestPassed) return owner;
  if (reload === 'rerun' && result === 'works') return [text(t`Run it again: its settings work now.`)];
  if (reload === 'rerun') return [...owner, text(t`Run it again to see whether it works.`)];
  if (test.service?.otherServices.length) return [text(adviseRestart(test))]; // Several services use the file.
  if (client.process === undefined)
    return [...owner, text(t`The doctor cannot see the running program. Restart it, so that it loads the changes.`)];
  if (!isDisconnected(after)) return [text(t`${name} has loaded the changes. It connects when it next needs etcd.`)];
  if (client.process === 'idle') return [head('warn', t`${name} has not connected to etcd yet. Check its log.`)];
  return describeStopped(test);
}

function describeStopped(test: ClientTest): ReportSection[] {
  const { config, file, service } = test;
  const { name } = config.program;
  const restart = formatRestart(test);
  if (restart !== undefined)
    return [head('warn', t`${name} is not running. Start it, and check its log if it fails:`), command(restart)];
  if (service !== undefined)
    return [
      head('warn', t`${service.name} uses this file, and is stopped.`),
      { ...command(formatStart(service, file)), item: t`To start it:` },
    ];
  if (isStaticPod(file))
    return [head('warn', t`${name} is not running yet. The kubelet starts it again within five minutes.`)];
  const reason = explainNoRestart(test);
  return [
    head('warn', t`No running ${name} was found that uses this file.`),
    ...(reason === undefined ? [] : [text(t`No service uses it either, so nothing was restarted.`)]),
  ];
}

/** The failing client during a repair. It keeps the latest test, and repeats it after steps have run. */
export class TestedClient implements ClientUnderRepair {
  readonly transport: Transport;
  /** The SSH login of the client's host; empty for this computer. */
  readonly login: string;
  /** The fixes that the user has to make by hand. The notes show their edits. */
  manualFixes: ClientFix[] = [];
  protected readonly changeForInstalledFiles: ClientTarget['changeForInstalledFiles'];
  readonly #inspect: () => Promise<ClientInspection>;
  readonly #signal: AbortSignal;
  #latest: ClientInspection | undefined;
  #fixes: Promise<ClientFixes | undefined> | undefined;
  /** Steps of the repair have run. */
  #hasRunSteps = false;

  constructor(io: CommandIo, transport: Transport, target: ClientTarget, options: InspectOptions) {
    this.transport = transport;
    this.login = formatClientLogin(target) ?? '';
    this.changeForInstalledFiles = target.changeForInstalledFiles;
    this.#signal = options.signal;
    this.#inspect = () => inspectOver(io, transport, target, options);
  }

  async inspect(): Promise<ClientInspection> {
    this.#fixes = undefined;
    this.#latest = await this.#inspect();
    return this.#latest;
  }

  /** A program with working files may still need a restart: it has new files, or is `stale` (runs with old ones). */
  async findFixes(): Promise<ClientFixes | undefined> {
    const latest = this.#latest ?? (await this.inspect());
    const [test] = latest.tests;
    const hasNewFiles = this.changeForInstalledFiles !== undefined && latest.diagnosis.findings.length === 0;
    if (test && (hasNewFiles || latest.diagnosis.client?.process === 'stale'))
      return this.#hasRunSteps ? undefined : requireRestart(test);
    this.#fixes ??= latest.listFixes();
    return this.#fixes;
  }

  async test(isChanged: boolean): Promise<FailingClient | undefined> {
    this.#hasRunSteps ||= isChanged;
    if (isChanged) await this.inspect();
    const fixes = await this.findFixes();
    if (fixes === undefined) return undefined;
    const isOfSavedCluster = fixes.test.cluster !== undefined;
    const memberFaults = isOfSavedCluster ? [] : fixes.memberFaults.filter(({ id }) => isRepairable(id));
    const host = this.#describeHost(fixes);
    if (host.name === CLIENT) return { ...fixes, memberFaults, host, writers: undefined };
    return { ...fixes, memberFaults, host, ...(await inspectTargets(this.transport, fixes, this.#signal)) };
  }

  onPlan(repair: Repair): void {
    this.manualFixes = listLeftFixes(repair);
  }

  /** The user's own files on this computer need neither root nor a shell; CLIENT stands for them. */
  #describeHost({ test }: ClientFixes): FailingClient['host'] {
    const { host: name, label, login, privilege = 'sudo' } = this.transport;
    if (this.login !== '') return { name, host: label, login, facts: { privilege } };
    if (test.place.loginHome !== undefined) return { name: CLIENT };
    return { name, host: label, facts: { privilege, isThisComputer: true } };
  }

  /** Repeats the test until the program has connected and no guesses are left, or the time is up. */
  async waitForProgram(wasRestarted: boolean): Promise<ClientInspection> {
    const end = Date.now() + CONNECT_WAIT_MS;
    let latest = this.#latest ?? (await this.inspect());
    const expectsConnection = wasRestarted || connectsByItself(latest);
    while (((expectsConnection && isDisconnected(latest)) || hasOnlyGuesses(latest)) && Date.now() < end) {
      await pause(POLL_MS, this.#signal);
      latest = await this.inspect();
    }
    return latest;
  }
}

/** The fixes for a client whose settings work, and that only has to be restarted. */
export const requireRestart = (test: ClientTest): ClientFixes => ({
  test,
  fixes: [],
  memberFaults: [],
  isEditable: false,
  isStale: true,
});

/**
 * Whether the members' list of revoked certificates could prove the client's identity, which saves a question to the
 * user.
 */
const needsRevocations = ({ fixes }: ClientFixes): boolean =>
  fixes.some(({ test, probe, needs }) => {
    const { certificate } = test.files;
    if (!needs.certificate || needs.isAnonymous || certificate === undefined || probe === undefined) return false;
    return isAcceptable(certificate, probe) && holdsKey(test);
  });

/**
 * Whether the repair needs logins to the members. They have the CA's certificate, often its key, and the revocation
 * list.
 */
function needsMembers(all: ClientFixes, { caKey = [] }: EndpointOptions): boolean {
  const { test, fixes, memberFaults } = all;
  if (test.cluster !== undefined) return false; // A saved cluster provides these itself.
  if (memberFaults.some(({ id }) => isRepairable(id)) || needsRevocations(all)) return true;
  const cas = [...Object.values(test.files), ...test.nearby]
    .flatMap(({ certificates }) => certificates)
    .filter(({ isCa }) => isCa);
  const issuers = test.probes.flatMap(({ port }) => port.acceptableCas ?? []);
  const hasCaKeyNearby = cas.some(
    (ca) => issuers.includes(ca.subject) && test.nearby.some(({ key }) => key?.publicKey === ca.publicKey),
  );
  return caKey.length === 0 && fixes.some(({ needs }) => needs.ca || (needs.certificate && !hasCaKeyNearby));
}

interface MemberSearch {
  transport: Transport;
  target: ClientTarget;
  job: Pick<RepairJob, 'confirm'>;
}

/**
 * Adds the members that the repair needs to the options. Any host but the client's own needs the user's consent.
 * @returns in `hint`, how to add the logins later if the user has not agreed
 */
async function findMembers(fixes: ClientFixes, given: EndpointOptions, { transport, target, job }: MemberSearch) {
  const noHint: ReportSection[] = [];
  const resolvableProbes = fixes.test.probes.filter(({ port }) => port.stage !== 'dns');
  const urls = resolvableProbes.map(({ endpoint }) => endpoint.url);
  const hosts = uniq(urls.map(getUrlHost)).slice(0, MAX_LOGINS);
  const login = formatClientLogin(target);
  const isClientHost = (host: string) =>
    LOOPBACK.test(host) || host === transport.login?.address || isContainerName(fixes.test.config, host);
  const isNeeded = needsMembers(fixes, given);
  if (given.ssh.length > 0) return { given, hint: noHint };
  if (hosts.some(isClientHost)) {
    // A member is on the client's own host, so it needs no consent, and on this computer no login either.
    const clientHostOptions =
      login === undefined
        ? { endpoints: urls.filter((url) => isClientHost(getUrlHost(url))).join(',') }
        : { ssh: [login] };
    const issuesCertificate = login !== undefined && fixes.fixes.some(({ needs }) => needs.certificate);
    return { given: isNeeded || issuesCertificate ? { ...given, ...clientHostOptions } : given, hint: noHint };
  }
  if (!isNeeded || hosts.length === 0) return { given, hint: noHint };
  // The members get the client's user and port. A label such as "pi@host:22" has the user if the login names none.
  const { user = /^(.+)@/.exec(login ? transport.label : '')?.[1], port } = transport.login?.ssh ?? {};
  const withMemberLogins = { ...given, ssh: hosts.map((address) => formatLogin({ address, ssh: { user, port } })) };
  const isAgreed = await job.confirm?.([explainLogins(fixes)], t`Log in to ${formatList(withMemberLogins.ssh)}?`);
  return isAgreed ? { given: withMemberLogins, hint: noHint } : { given, hint: offerLogins(withMemberLogins) };
}

function explainLogins(fixes: ClientFixes): string {
  if (fixes.memberFaults.length > 0) return t`The fault is on a member.`;
  if (needsRevocations(fixes)) return t`Only the members know whether the client’s certificate was revoked.`;
  return t`The repair needs etcd’s CA, which the members have.`;
}

const offerLogins = (given: EndpointOptions): ReportSection[] => [
  text(t`The repair needs logins to the members:`),
  command(repeatCommand({ ...given, fix: true })),
];
