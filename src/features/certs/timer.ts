/** `certs renew --timer`: schedules certificate renewal on this computer. */

import { isAbsolute, resolve } from 'node:path';
import { cleanLine } from '../../base/clean.ts';
import { asWizardError, EXIT, WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { openOwnCa } from '../../ca/own.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createInteraction } from '../../frontends/run.ts';
import { hasOwnAuthority } from '../../profile/authority.ts';
import { isPath, type LoadedProfile, openProfile } from '../../profile/store.ts';
import { confirmAction, reportDeclined } from '../../runner/confirm.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { loadSecretFiles } from '../../runner/converge.ts';
import { probeAuthority } from '../../runner/probe-authority.ts';
import { ClusterState } from '../../state/cluster.ts';
import { readCertificateTable } from './list.ts';
import type { TimerJob } from './render/renewal-timer.ts';
import { findScheduler } from './scheduler.ts';
import { type TextfileOptions, updateTextfile } from './textfile.ts';

/** Shows what is written, and asks. @returns 0, also if declined. @throws WizardError if it could not work without prompts */
export async function setUpTimer(
  io: CommandIo,
  name: string,
  { remove = false, ...access }: TextfileOptions & { remove?: boolean },
): Promise<number> {
  if (remove) {
    const cluster = (await openProfile(io, name)).profile.name;
    const isRemoved = await removeTimer(io, cluster);
    if (io.flags.json) io.out(formatJsonLine({ timer: isRemoved ? 'removed' : 'absent' }));
    else io.err(describeRemoval(isRemoved, cluster));
    return EXIT.ok;
  }
  const { scheduler, job, unreachable } = await prepareTimer(io, name, access);
  const { cluster } = job;
  const preview = [
    t`This computer will check the certificates of ${cluster} every few hours and renew any that are due.`,
    ...scheduler.preview(job),
    ...(unreachable.length > 0
      ? [t`Could not reach ${formatList(unreachable)} to verify that renewal works without prompts.`]
      : []),
  ];
  if (!io.flags.json) for (const line of preview) io.err(cleanLine(line));
  if (!(await confirmAction(io, t`Set up this timer?`))) return reportDeclined(io);
  await scheduler.install(job);
  await updateTextfile(io, name, access);
  if (io.flags.json) io.out(formatJsonLine({ timer: 'installed', scheduler: scheduler.kind }));
  else
    for (const line of [t`Done.`, ...scheduler.advise(cluster), t`To remove it:`, `  ${job.removal}`])
      io.err(cleanLine(line));
  return EXIT.ok;
}

/** For a user who chose it in the wizard. Never rejects. @returns lines for the summary of the first run */
export async function setUpChosenTimer(io: CommandIo, name: string, access: AccessOptions = {}): Promise<string[]> {
  try {
    const { scheduler, job } = await prepareTimer(io, name, access);
    await scheduler.install(job);
    return [t`This computer now renews the certificates automatically. To turn this off:`, `  ${job.removal}`];
  } catch (thrown) {
    const { message, next } = asWizardError(thrown);
    return [
      t`This computer cannot renew the certificates automatically yet: ${message}`,
      ...next.map((line) => `  ${line}`),
      t`To set it up later:`,
      `  etcd-wizard certs renew ${quote(name)} --timer`,
    ].map(cleanLine);
  }
}

export const describeRemoval = (isRemoved: boolean, cluster: string): string =>
  isRemoved ? t`This computer no longer renews certificates for ${cluster}.` : t`There is no timer for ${cluster}.`;

/** @returns false if there was none */
export const removeTimer = async (io: Pick<CommandIo, 'environment' | 'signal'>, cluster: string): Promise<boolean> =>
  (await (await findScheduler(io))?.remove(cluster)) ?? false;

async function prepareTimer(io: CommandIo, name: string, access: TextfileOptions) {
  const scheduler = await findScheduler(io);
  if (scheduler === undefined)
    throw new WizardError('unsupported', t`This computer has neither systemd user services nor cron.`, {
      next: [t`Use another scheduler to run this several times a day:`, `etcd-wizard certs renew ${quote(name)} --due`],
    });
  const loaded = await openProfile(io, name);
  const unreachable = await checkUnattended(io, name, loaded, access, scheduler.sshAgent);
  assertWholePaths(loaded.profile);
  return { scheduler, unreachable, job: createJob(io, name, loaded.profile.name, access) };
}

/** @throws WizardError for files that only a run in the current folder finds */
function assertWholePaths({ ca: { existing, vault }, hosts }: LoadedProfile['profile']): void {
  const local = existing?.host === undefined ? existing : undefined;
  const keys = hosts.map(({ ssh }) => ssh.identityFile);
  const paths = new Set([local?.certFile, local?.keyFile, local?.chainFile, vault?.caFile, ...keys]);
  // ssh reads "%d" as the home folder.
  const relative = [...paths].flatMap((path) =>
    path === undefined || isAbsolute(path) || /^[~%]/.test(path) ? [] : path,
  );
  if (relative.length > 0)
    throw new WizardError('bad-profile', t`The timer would not find ${formatList(relative)}.`, {
      why: t`Relative paths depend on the current directory, and the timer runs in a different one.`,
      next: [t`Use absolute paths in the profile:`, ...relative.map((path) => `  ${resolve(path)}`)],
    });
}

/** Uses the same program and files, whichever scheduler starts it. */
function createJob(io: CommandIo, name: string, cluster: string, access: TextfileOptions): TimerJob {
  const files = {
    '--sudo-password-file': access.sudoPasswordFile,
    '--ssh-password-file': access.sshPasswordFile,
    '--ca-passphrase-file': access.caPassphraseFile,
    '--vault-credentials': access.vaultCredentials,
    '--textfile': access.textfile,
  };
  const profile = isPath(name) ? resolve(name) : name;
  const needed = /^(XDG_(CONFIG|STATE|CACHE)_HOME|VAULT_(ADDR|CACERT|NAMESPACE))$/;
  return {
    cluster,
    command: [
      ...io.program,
      ...['certs', 'renew', profile, '--due'],
      ...Object.entries(files).flatMap(([flag, file]) => (file === undefined ? [] : [flag, resolve(file)])),
    ],
    environment: Object.fromEntries(
      Object.entries(io.environment).flatMap(([key, value]) => (value && needed.test(key) ? [[key, value]] : [])),
    ),
    removal: `etcd-wizard certs renew ${quote(profile)} --timer --remove`,
  };
}

/**
 * Connects to the hosts and the CA as the timer will: without prompts, and without secrets and the SSH agent of this shell.
 * @returns hosts that do not answer now
 * @throws WizardError `no-terminal` that names the flag for a secret
 */
async function checkUnattended(
  given: CommandIo,
  name: string,
  { file, profile }: LoadedProfile,
  access: AccessOptions,
  sshAgent: string | undefined,
): Promise<string[]> {
  const io = await loadSecretFiles({ ...given, interactive: false, secrets: {} }, access);
  const interaction = await createInteraction(io);
  const connect = async (agent: string | undefined) => {
    const environment = { ...io.environment, SSH_AUTH_SOCK: agent };
    const by = { interaction, signal: io.signal, access };
    const { failed } = await readCertificateTable({ ...io, environment }, profile, by);
    const refused = failed.find(({ error }) => !['connect', 'timeout'].includes(error.code));
    if (refused) throw refused.error;
    return failed.map(({ host }) => host);
  };
  const unreachable = await connect(sshAgent).catch(async (error: unknown) => {
    const { SSH_AUTH_SOCK: own } = io.environment;
    const needsAgent = own && own !== sshAgent && (await connect(own).catch(() => undefined));
    if (!needsAgent) throw error;
    throw new WizardError('authentication', t`The timer would not be able to log in to the hosts.`, {
      why: t`Your key is in this shell’s SSH agent, which a timer cannot use.`,
      next: [t`Authorize a key without a passphrase on the hosts and set it in the profile (ssh.identityFile).`],
    });
  });
  if (hasOwnAuthority(profile)) {
    const state = new ClusterState(io.paths.state, profile.name);
    await openOwnCa(profile, state, Date.now, async ({ retry }) => (retry ? undefined : io.secrets.caPassphrase));
  } else {
    const { lines } = await probeAuthority(io, file, interaction, io.signal, name);
    const problem = lines.find(({ state }) => state === 'failed');
    if (problem) throw new WizardError('pki', problem.text, { next: problem.next });
  }
  return unreachable;
}
