/** `doctor --client`: reads a client's own settings, and tests its connection to etcd with them. */

import { posix, resolve } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import { cleanLine } from '../../../base/clean.ts';
import { asWizardError, WizardError } from '../../../base/errors.ts';
import { parseInterruptibly } from '../../../base/interruption.ts';
import { t } from '../../../base/language.ts';
import { MAX_COUNT } from '../../../base/limits.ts';
import { quote } from '../../../base/quote.ts';
import { CATALOGUE } from '../../../doctor/catalogue.ts';
import { compareWithPaste } from '../../../doctor/client/compare-paste.ts';
import { diagnoseClient } from '../../../doctor/client/diagnose-client.ts';
import type { ClientShell, ClientTest } from '../../../doctor/client/evidence.ts';
import { isContainerName, isPastedCommand } from '../../../doctor/client/failure.ts';
import type { ClientFixes } from '../../../doctor/client/fixes.ts';
import { addSudo, findScript } from '../../../doctor/client/pasted-command.ts';
import { findPastedShell } from '../../../doctor/client/pasted-shell.ts';
import type { ClientChange, ClientConfig } from '../../../doctor/client/types.ts';
import { EMPTY_EVIDENCE } from '../../../doctor/diagnose-symptom.ts';
import { getUrlHost } from '../../../doctor/gather/addresses.ts';
import { resolveShell } from '../../../doctor/gather/client-check/context.ts';
import type { ClientHost } from '../../../doctor/gather/client-check/host.ts';
import { testClient } from '../../../doctor/gather/client-check/index.ts';
import { listFixes } from '../../../doctor/gather/client-check/list-fixes.ts';
import { createLocalHost } from '../../../doctor/gather/client-check/local-host.ts';
import { Prober } from '../../../doctor/gather/client-check/prober.ts';
import { readClient } from '../../../doctor/gather/client-check/read-client.ts';
import { HostScripts, openRemoteHost } from '../../../doctor/gather/client-check/remote-host.ts';
import { describeStale, findUnitReload, inspectProcess } from '../../../doctor/gather/client-check/running.ts';
import { tryFixes } from '../../../doctor/gather/client-check/try-fixes.ts';
import type { Inspection } from '../../../doctor/inspection.ts';
import { isMemberSettings } from '../../../doctor/log/member-settings.ts';
import { THIS_COMPUTER } from '../../../doctor/progress.ts';
import { CHECK_HOST } from '../../../doctor/report/next-step.ts';
import { diagnoseProgram } from '../../../features/handoff/connect/doctor.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import type { ConnectHost } from '../../../hosts/connect.ts';
import { createLocalTransport } from '../../../hosts/local.ts';
import { listOwnAddresses } from '../../../hosts/own-addresses.ts';
import { createHostTimeout } from '../../../hosts/prompt-clock.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { openProfile } from '../../../profile/store.ts';
import { buildConnectOptions, withTransports } from '../../../runner/connect-options.ts';
import { isMemberServing } from '../../../runner/saved-target.ts';
import { ClusterState } from '../../../state/cluster.ts';
import { expandHome } from '../../../state/paths.ts';
import { type InspectOptions, toConnectHost } from '../inspect/inspect.ts';
import { findClusterByCa, findSavedCluster } from './client-cluster.ts';
import { CHECK_COPY, readLocalConfig, refuseFile } from './config-text.ts';

export interface ClientTarget {
  /** The client's configuration, on its host. */
  file?: string | undefined;
  /** In place of a file: a pasted configuration or command line. */
  text?: string | undefined;
  /** Where the client runs. Default: this computer. */
  ssh?: string | ConnectHost | undefined;
  /** Default: the saved cluster with the client's endpoints, if there is one. */
  profile?: string | undefined;
  /** Files that were just installed from a saved cluster. The client's settings do not point to them yet. */
  changeForInstalledFiles?: ClientChange | undefined;
  /** The user and folder with which the client is started. Default: what a shell prompt in `text` shows. */
  shell?: ClientShell | undefined;
}

export interface ClientInspection extends Inspection {
  next: string[];
  /** What a repair has to test, which may differ from what the user gave. */
  target: ClientTarget;
  /** A quick form of `listFixes`, enough to tell what a repair would do. Absent if no check fails. */
  fixPreview?: ClientFixes | undefined;
  /** One for each etcd connection in the configuration. */
  tests: ClientTest[];
  /** Finds all that a repair has to change. Call it while the host is connected. */
  listFixes(): Promise<ClientFixes | undefined>;
}

type TestRequest = ClientTarget & { pasted?: string | undefined };

/** Thrown if the user gave etcd's own settings instead of a client's. The caller then checks the members. */
export class MemberSettingsError extends WizardError {
  readonly #settings: string;

  constructor(settings: string) {
    super('bad-input', t`These are etcd’s own settings, not a client’s.`, { next: [CHECK_HOST] });
    this.#settings = settings;
  }

  /** The settings are no plain field, because they may hold secrets and errors get logged. */
  get settings(): string {
    return this.#settings;
  }
}

const hasTooManyEndpoints = (configs: readonly ClientConfig[]): boolean =>
  configs.flatMap(({ endpoints }) => endpoints).length > MAX_COUNT.clientEndpoints;

/**
 * @param pasted the error that the user came with, if nothing was changed since
 * @throws WizardError `bad-input` for a configuration that cannot be read or names no etcd; errors of SSH; `interrupted`
 */
export async function inspectClient(
  io: CommandIo,
  given: ClientTarget,
  options: InspectOptions,
  pasted?: string,
): Promise<ClientInspection> {
  const script = findScript(given.text ?? given.file ?? '');
  const shell = given.shell ?? findPastedShell(given.text ?? '');
  const target = script ? toScriptTarget(given, script) : { ...given, shell };
  const inspection = await withClientHost(io, target, options, (transport) =>
    inspectOver(io, transport, { ...target, pasted }, options),
  );
  // A program that still runs with older settings explains why its pasted error differs from the test.
  if (inspection.diagnosis.client?.process === 'stale') inspection.diagnosis.pastedError = undefined;
  return inspection;
}

/** A line such as `python app.py` stands for that script, which is in the folder where the line was typed. */
function toScriptTarget(given: ClientTarget, { file, hasSudo }: { file: string; hasSudo: boolean }): ClientTarget {
  const { folder } = given.shell ?? {};
  const isInFolder = folder !== undefined && !/^[/~]/.test(file);
  const shell = hasSudo ? { ...given.shell, hasSudo } : given.shell;
  return { ...given, text: undefined, file: isInFolder ? posix.join(folder, file) : file, shell };
}

/** Runs `work` with a connection to the client's host, which is this computer if there is no `ssh`. */
export function withClientHost<T>(
  io: CommandIo,
  { ssh }: ClientTarget,
  { signal, interaction, access, emit }: InspectOptions,
  work: (transport: Transport) => Promise<T>,
): Promise<T> {
  if (ssh === undefined) return work(createLocalTransport(THIS_COMPUTER));
  const remote = typeof ssh === 'string' ? toConnectHost(ssh) : ssh;
  emit({ host: remote.name, check: 'SSH', state: 'running' });
  return withTransports([remote], buildConnectOptions(io, interaction, signal, access), async (opened) => {
    const transport = opened.get(remote.name);
    if (transport === undefined || transport instanceof WizardError) throw transport;
    emit({ host: remote.name, check: 'SSH', state: 'done' });
    return work(transport);
  });
}

/** As {@link inspectClient}, over an open connection. */
export async function inspectOver(
  io: CommandIo,
  transport: Transport,
  target: TestRequest,
  options: InspectOptions,
): Promise<ClientInspection> {
  const { signal } = options;
  const { ssh, text } = target;
  if (ssh === undefined) {
    const scripts = new HostScripts(transport, signal);
    const file = target.file === undefined ? undefined : resolve(expandHome(target.file));
    const source = { file, text: text ?? (await readLocalConfig(file ?? '')) };
    const inspection = await testSettings(io, createLocalHost(io.environment, scripts), target, source, options);
    return checkRunningProgram(io, inspection, { scripts, hostNames: listOwnAddresses(), signal });
  }
  const remote = typeof ssh === 'string' ? toConnectHost(ssh) : ssh;
  const read = await openRemoteHost(transport, signal, text === undefined ? target.file : undefined);
  if (text === undefined && read.text === undefined) throw refuseFile(`${remote.name}:${read.path}`, read.refusal);
  const inspection = await testSettings(io, read.host, target, { file: read.path, text: text ?? read.text }, options);
  const hostNames = [remote.name, remote.address];
  return checkRunningProgram(io, inspection, { scripts: read.scripts, hostNames, signal });
}

/**
 * Checks the running program: it may still use the files from before a change or a CA rotation, although its settings
 * work. So it is checked only if the tests found no fault.
 */
async function checkRunningProgram(
  io: CommandIo,
  inspection: ClientInspection,
  { scripts, hostNames, signal }: { scripts: HostScripts; hostNames: readonly string[]; signal: AbortSignal },
): Promise<ClientInspection> {
  const { diagnosis } = inspection;
  const [test] = inspection.tests;
  if (test === undefined || diagnosis.client === undefined || diagnosis.findings.length > 0) return inspection;
  const { transport } = scripts;
  const isOnRemoteHost = test.host !== undefined;
  // Processes are inspected through /proc, which this computer has only if it runs Linux.
  const processState = isOnRemoteHost || process.platform === 'linux' ? await inspectProcess(scripts, test) : undefined;
  if (processState !== undefined) diagnosis.client.process = processState;
  const rotationDiagnosis =
    test.cluster && (await diagnoseRotation(io, test.cluster.name, { test, transport, names: hostNames, signal }));
  const { findings = [], gaps = [] } = rotationDiagnosis ?? {};
  if (findings.length === 0 && processState === 'stale') findings.push(describeStale(test));
  const unitReload = await findUnitReload(transport, test, signal);
  if (unitReload !== undefined) {
    diagnosis.client.unitReload = unitReload;
    gaps.push(t`The unit that systemd has loaded, which is older than its files. Run: ${unitReload}`);
  }
  if (findings.length + gaps.length === 0) return inspection;
  const client = { ...diagnosis.client, verdict: findings.length > 0 ? 'fails' : 'unchecked' } as const;
  return { ...inspection, next: [], diagnosis: { ...diagnosis, findings, gaps: [...diagnosis.gaps, ...gaps], client } };
}

async function diagnoseRotation(
  io: CommandIo,
  name: string,
  {
    test,
    transport,
    names,
    signal,
  }: { test: ClientTest; transport: Transport; names: readonly string[]; signal: AbortSignal },
) {
  const { profile } = await openProfile(io, name);
  const cluster = { profile, state: new ClusterState(io.paths.state, profile.name), signal };
  return diagnoseProgram(cluster, transport, { names, caFile: test.files.ca?.path });
}

/** Parses the settings, tests each etcd connection in them, and tries the possible fixes in memory. */
async function testSettings(
  io: CommandIo,
  host: ClientHost,
  { pasted, ...given }: TestRequest,
  { file, text = '' }: Pick<ClientTarget, 'file' | 'text'>,
  options: InspectOptions,
): Promise<ClientInspection> {
  const { profile, ssh, changeForInstalledFiles } = given;
  if (await parseInterruptibly(text.length, () => isMemberSettings(text, file))) throw new MemberSettingsError(text);
  // The variables of this computer say nothing about another host.
  const environment = host.name === undefined ? io.environment : {};
  const shell = given.shell && (await resolveShell(host, given.shell));
  const readOptions = { fileName: file, environment, shell };
  const { configs, problem, texts } = await readClient(host, text, readOptions);
  const input = cleanLine(problem?.file ?? file ?? t`the input`);
  const tooLarge = { why: problem?.message, next: [CHECK_COPY] };
  if (problem?.line === 0) throw new WizardError('bad-input', t`Cannot read ${input}.`, tooLarge);
  if (problem !== undefined)
    throw new WizardError('bad-input', t`Line ${problem.line} of ${input} is not usable.`, { why: problem.message });
  const tooMany = t`Found more than ${MAX_COUNT.clientEndpoints} etcd endpoints in ${input}.`;
  if (hasTooManyEndpoints(configs)) throw new WizardError('bad-input', tooMany, tooLarge);
  const cluster = await findSavedCluster(io, configs, profile);
  const check = { host: host.name ?? THIS_COMPUTER, check: t`client files and connections` };
  const timeoutSignal = createHostTimeout(options.timeout * 1000);
  const signal = AbortSignal.any([options.signal, timeoutSignal]);
  if (configs.length > 0) options.emit({ ...check, state: 'running' });
  const explainFailure = (thrown: unknown): never => {
    if (options.signal.aborted) throw new WizardError('interrupted', 'Interrupted.', { cause: thrown });
    if (!timeoutSignal.aborted) throw asWizardError(thrown);
    throw new WizardError('timeout', t`The client check did not finish within ${options.timeout} s.`, {
      cause: thrown,
    });
  };
  const askFromThisComputer =
    cluster && (async (url: string) => isMemberServing(io, (await openProfile(io, cluster.name)).profile, url));
  const prober = new Prober(host, signal, askFromThisComputer);
  const pendingTests = configs.map((config) => testClient({ host, config, file, shell, cluster, signal, prober }));
  const tests = await Promise.all(pendingTests).catch(explainFailure);
  const [first, ...others] = tests;
  if (first === undefined)
    throw new WizardError('bad-input', t`No etcd endpoint was found in ${input}.`, {
      why: t`--client expects the client’s configuration file or command line, not its log.`,
      next: [
        'etcd-wizard doctor --explain-file client.log',
        'etcd-wizard doctor --endpoints https://10.0.11.1:2379 --cacert ca.pem --cert client.pem --key client-key.pem',
      ],
    });
  const pastedError = pasted === undefined ? undefined : compareWithPaste(pasted, tests);
  for (const test of tests) {
    test.cluster ??= await findClusterByCa(io, test);
    if (isPastedCommand(test) && host.getSudo('root') === 'sudo ') test.sudoEdits = addSudo(text);
    // Guard: without a terminal, a guessed account gets no access to files if the test contradicts the pasted error.
    test.isAccountInDoubt = !io.interactive && pastedError === 'different' && test.account.isAssumed;
  }
  // Parses the settings again with some files' texts replaced, to try a fix in memory.
  const reread = async (overrides: ReadonlyMap<string, string>) => {
    const read = await readClient(host, overrides.get(file ?? '') ?? text, { ...readOptions, overrides });
    return hasTooManyEndpoints(read.configs) ? [] : read.configs;
  };
  const originals = new Map([...texts, [file ?? '', text]]);
  const request = { host, tests, texts: originals, reread, signal, installed: changeForInstalledFiles };
  const trials = await tryFixes(request).catch(explainFailure);
  const fixPreview = await listFixes({ ...request, isPreview: true }).catch(explainFailure);
  options.emit({ ...check, state: 'done' });
  const diagnosis = diagnoseClient([first, ...others], CATALOGUE.causes, trials);
  const hosts = uniq(first.config.endpoints.map(({ url }) => findMemberLogin(url, ssh, first)));
  const watchTarget = first.cluster ? quote(first.cluster.name) : hosts.map((each) => `--ssh ${quote(each)}`).join(' ');
  // If the test finds no fault, the next step is to watch the members' logs while the real client runs.
  const next =
    diagnosis.findings.length === 0 && watchTarget !== '' ? [`etcd-wizard doctor ${watchTarget} --watch`] : [];
  return {
    evidence: { ...EMPTY_EVIDENCE, source: 'endpoints', at: Date.now() },
    diagnosis: { ...diagnosis, pastedError },
    next,
    target: given,
    tests,
    fixPreview,
    // A preview has a trial only if its list of fixes is already complete.
    listFixes: async () => (fixPreview?.trial ? fixPreview : listFixes({ ...request, signal: options.signal })),
  };
}

function isHiddenName(url: string, { isInContainer, config, probes }: ClientTest): boolean {
  const isUnknownToHost = probes.some(({ endpoint, port }) => endpoint.url === url && port.stage === 'dns');
  return isInContainer && (isUnknownToHost || isContainerName(config, getUrlHost(url)));
}

/** The SSH host of an endpoint's member. For a remote client, loopback and container names mean the client's host. */
function findMemberLogin(url: string, ssh: ClientTarget['ssh'], test: ClientTest): string {
  const host = isHiddenName(url, test) ? 'localhost' : getUrlHost(url);
  if (ssh === undefined || !/^(?:localhost$|127\.|\[?::1\]?$)/.test(host)) return host;
  return typeof ssh === 'string' ? ssh : ssh.address;
}
