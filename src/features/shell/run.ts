/** `shell`: a shell with everything that etcdctl needs for one cluster. */

import { execFile, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { delimiter } from 'node:path';
import { asWizardError, EXIT, WizardError } from '../../base/errors.ts';
import { delayExit } from '../../base/interruption.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { findNewestPatch } from '../../etcd/release-table.ts';
import { compareVersions, getMinorVersion, parseUpstreamVersion } from '../../etcd/versions.ts';
import { createEventPrinter } from '../../frontends/event-printer.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Resolved } from '../../plan/controller-state.ts';
import { RELEASES_URL } from '../../profile/releases.ts';
import { openProfile } from '../../profile/store.ts';
import type { ReleaseSource } from '../../sandbox/archive.ts';
import { findEtcdctl } from '../../sandbox/etcdctl.ts';
import { adviseOnInstalling } from '../../sandbox/install-advice.ts';
import { ClusterState } from '../../state/cluster.ts';
import { findBundle } from '../handoff/check.ts';
import { listUsableEndpoints } from './endpoints.ts';

/**
 * @param command a program and its arguments, to run in place of the shell
 * @returns the exit code of the command or of a piped shell; 0 after a shell on a terminal, whatever was typed last
 * @throws WizardError without a client certificate or etcdctl
 */
export async function openShell(
  io: CommandIo,
  name: string,
  { client, command = [] }: { client?: string; command?: readonly string[] },
): Promise<number> {
  const { profile } = await openProfile(io, name);
  const bundle = await findBundle(io, profile, quote(name), 'etcdctl', { client, format: 'env', check: false });
  if (bundle.credentials === undefined)
    throw new WizardError('state', t`etcdctl needs a client certificate.`, { why: bundle.why, next: bundle.next });
  const state = await new ClusterState(io.paths.state, profile.name).read();
  const endpoints = await listUsableEndpoints(profile, state);
  const { versions = {}, archives } = state.resolved ?? {};
  const cluster = {
    name: profile.name,
    endpoints,
    files: bundle.files,
    versions: profile.hosts.flatMap((host) => versions[host.name] ?? profile.etcd.version ?? []),
    archives,
  };
  return openEtcdctlShell(io, cluster, command);
}

interface ShellCluster {
  name: string;
  endpoints: readonly string[];
  files: { ca: string; cert: string; key: string };
  /** The members' etcd versions, as far as they are known. */
  versions: readonly string[];
  /** The release archives from which the hosts got etcd. Absent or empty if they use packages. */
  archives?: Resolved['archives'];
}

/** Chooses the etcd release to download etcdctl from: that of the newest member. Undefined means the default. */
function findRelease({ versions, archives = {} }: ShellCluster): ReleaseSource | undefined {
  const version = versions
    .flatMap((each) => parseUpstreamVersion(each) ?? [])
    .sort(compareVersions)
    .at(-1);
  // The default etcdctl has all commands of 3.4.
  if (version === undefined || compareVersions(version, '3.5.0') < 0) return undefined;
  // Hosts that run an archive got exactly this release, so a mirror has it too. A package's older patch may be missing
  // there.
  if (Object.keys(archives).length > 0) return { baseUrl: RELEASES_URL, version };
  return { baseUrl: RELEASES_URL, version: findNewestPatch(getMinorVersion(version) ?? '') ?? version };
}

/** @throws WizardError without etcdctl */
export async function openEtcdctlShell(
  io: CommandIo,
  cluster: ShellCluster,
  command: readonly string[] = [],
): Promise<number> {
  const { PATH: path = '' } = io.environment;
  // The folder to add to PATH; undefined if etcdctl is on it already.
  const folder = await findEtcdctl({
    cacheDir: io.paths.cache,
    path,
    release: findRelease(cluster),
    archives: cluster.archives,
    emit: createEventPrinter(io),
    signal: io.signal,
  }).catch((thrown: unknown) => {
    const { message, why } = asWizardError(thrown);
    throw new WizardError('install', t`etcdctl is not installed on this computer and could not be downloaded.`, {
      why: [message, why].filter(Boolean).join(' '),
      next: adviseOnInstalling('etcdctl'),
      cause: thrown,
    });
  });
  const { ca, cert, key } = cluster.files;
  const environment = {
    ...io.environment,
    ...(folder !== undefined && { PATH: [folder, path].filter(Boolean).join(delimiter) }),
    ETCDCTL_ENDPOINTS: cluster.endpoints.join(','),
    ETCDCTL_CACERT: ca,
    ETCDCTL_CERT: cert,
    ETCDCTL_KEY: key,
  };
  const apiVariable = (await speaksVersion2(environment)) ? { ETCDCTL_API: '3' } : {};
  const isTyped = command.length === 0 && io.stdin.isTTY === true;
  if (isTyped)
    for (const line of [
      t`etcdctl is set up for ${cluster.name} in this shell:`,
      '  etcdctl member list -w table',
      '  etcdctl put greeting hello',
      '  etcdctl get greeting',
      t`Type "exit" to leave.`,
    ])
      io.err(line);
  const [program = findShell(io), ...args] = command;
  const code = await runProgram(program, args, { ...environment, ...apiVariable });
  return isTyped ? EXIT.ok : code;
}

/**
 * etcdctl 3.3 uses the v2 API unless ETCDCTL_API is 3. The variable is set only if needed, because etcdctl 3.6 warns about it.
 */
const speaksVersion2 = (env: NodeJS.ProcessEnv): Promise<boolean> =>
  new Promise((resolve) => {
    execFile('etcdctl', ['version'], { env, timeout: 10_000 }, (_error, stdout) =>
      resolve(!/API version: 3/i.test(stdout)),
    );
  });

const findShell = ({ environment }: CommandIo): string =>
  process.platform === 'win32' ? (environment.COMSPEC ?? 'cmd.exe') : (environment.SHELL ?? '/bin/sh');

/** @returns the exit code as a shell reports it */
async function runProgram(program: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  using _ = delayExit(program);
  const child = spawn(program, args, { env, stdio: 'inherit' });
  // Ctrl-C reaches the child from the terminal, but the SIGTERM of `timeout --foreground` or `kill` does not.
  const passOn = (signal: NodeJS.Signals) => void child.kill(signal);
  process.on('SIGTERM', passOn);
  return await new Promise<number>((resolve, reject) => {
    child.on('error', (cause) =>
      reject(new WizardError('usage', t`${program} could not be started.`, { why: cause.message, cause })),
    );
    child.on('close', (code, signal) =>
      resolve(signal === null ? (code ?? EXIT.failed) : 128 + constants.signals[signal]),
    );
  }).finally(() => process.off('SIGTERM', passOn));
}
