/** `shell`: a shell with everything that etcdctl needs for one cluster. */
import { execFile, spawn } from 'node:child_process';
import { delimiter } from 'node:path';
import { asWizardError, EXIT, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { listMembers } from '../../etcd/members.ts';
import { createEventPrinter } from '../../frontends/event-printer.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { openProfile } from '../../profile/store.ts';
import { findEtcdctl } from '../../sandbox/etcdctl.ts';
import { findBundle } from '../handoff/check.ts';

/** @returns 0, whatever the last command in the shell returned. @throws WizardError without a client certificate or etcdctl */
export async function openShell(io: CommandIo, name: string, { client }: { client?: string }): Promise<number> {
  const { profile } = await openProfile(io, name);
  const bundle = await findBundle(io, profile, quote(name), 'etcdctl', { client, format: 'env', check: false });
  if (bundle.credentials === undefined)
    throw new WizardError('state', t`etcdctl needs a client certificate.`, { why: bundle.why, next: bundle.next });
  const endpoints = listMembers(profile).map(({ clientUrl }) => clientUrl);
  await openEtcdctlShell(io, { name: profile.name, endpoints, files: bundle.files });
  return EXIT.ok;
}

/** @throws WizardError without etcdctl */
export async function openEtcdctlShell(
  io: CommandIo,
  cluster: { name: string; endpoints: readonly string[]; files: { ca: string; cert: string; key: string } },
): Promise<void> {
  const { PATH: path = '' } = io.environment;
  const folder = await findEtcdctl({
    cacheDir: io.paths.cache,
    path,
    emit: createEventPrinter(io),
    signal: io.signal,
  }).catch((thrown: unknown) => {
    const { message, why } = asWizardError(thrown);
    throw new WizardError('install', t`etcdctl is not installed on this computer and could not be downloaded.`, {
      why: [message, why].filter(Boolean).join(' '),
      next: [
        t`Install it, then run the same command again:`,
        process.platform === 'darwin' ? 'brew install etcd' : 'sudo apt-get install etcd-client',
      ],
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
  const api = (await speaksVersion2(environment)) ? { ETCDCTL_API: '3' } : {};
  if (io.interactive)
    for (const line of [
      t`etcdctl is set up for ${cluster.name} in this shell:`,
      '  etcdctl member list -w table',
      '  etcdctl put greeting hello',
      '  etcdctl get greeting',
      t`Type "exit" to leave.`,
    ])
      io.err(line);
  await runShell(io, { ...environment, ...api });
}

/** As etcdctl 3.3 does without ETCDCTL_API; 3.6 warns of that variable. */
const speaksVersion2 = (env: NodeJS.ProcessEnv): Promise<boolean> =>
  new Promise((resolve) => {
    execFile('etcdctl', ['version'], { env, timeout: 10_000 }, (_error, stdout) =>
      resolve(!/API version: 3/i.test(stdout)),
    );
  });

function runShell({ environment }: CommandIo, env: NodeJS.ProcessEnv): Promise<void> {
  const [program = '/bin/sh', ...args] =
    process.platform === 'win32'
      ? [environment.COMSPEC ?? 'cmd.exe']
      : environment.SHELL === undefined
        ? ['/bin/sh']
        : [environment.SHELL];
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { env, stdio: 'inherit' });
    child.on('error', (cause) =>
      reject(new WizardError('usage', t`The shell ${program} could not be started.`, { why: cause.message, cause })),
    );
    child.on('close', () => resolve());
  });
}
