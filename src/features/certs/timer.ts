/** `certs renew --timer`: schedules certificate renewal on this computer. */

import { isAbsolute, resolve } from 'node:path';
import type { TimerSetup } from '../../../components/services.ts';
import { cleanLine } from '../../base/clean.ts';
import { asWizardError, EXIT, WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { isPath, type LoadedProfile, openProfile } from '../../profile/store.ts';
import { confirmAction, reportDeclined } from '../../runner/confirm.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { loadSecretFiles } from '../../runner/converge.ts';
import { ClusterState } from '../../state/cluster.ts';
import { FILE_FLAGS, findInstalledTimer, listFileFlags } from './auto-renewal/installed.ts';
import { getTimerProgram, writeLauncher } from './auto-renewal/launcher.ts';
import { type LoginTarget, TimerPasswordError, tryCaLogin, tryHostLogins } from './auto-renewal/logins.ts';
import { removeTimerRecord, updateTimerRecord } from './auto-renewal/record.ts';
import type { TimerJob } from './render/renewal-timer.ts';
import { findScheduler } from './scheduler.ts';
import { type TextfileOptions, updateTextfile } from './textfile.ts';

/**
 * Shows the timer's files, and installs or removes it.
 * @returns 0, also if the user declines
 * @throws WizardError if a renewal could not work without prompts
 */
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
  const prepared = await prepareTimer(io, name, access);
  const { scheduler, job, unreachable } = prepared;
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
  await installTimer(io, prepared);
  await updateTextfile(io, name, access);
  if (io.flags.json) io.out(formatJsonLine({ timer: 'installed', scheduler: scheduler.kind }));
  else
    for (const line of [t`Done.`, ...scheduler.advise(cluster), t`To remove it:`, `  ${job.removal}`])
      io.err(cleanLine(line));
  return EXIT.ok;
}

/**
 * Installs the timer without a confirmation, because the user has chosen it in the wizard or the app. Never rejects: a problem
 * is part of the result.
 */
export async function setUpChosenTimer(io: CommandIo, name: string, access: AccessOptions = {}): Promise<TimerSetup> {
  try {
    const prepared = await prepareTimer(io, name, { ...(await readTimerOptions(io, name)), ...access });
    await installTimer(io, prepared);
    const { removal } = prepared.job;
    return { lines: [t`This computer now renews the certificates automatically. To turn this off:`, `  ${removal}`] };
  } catch (thrown) {
    const { message, next, cause } = asWizardError(thrown);
    const command = `etcd-wizard certs renew ${quote(name)} --timer`;
    // The password error may be the `cause`, because opening the CA wraps it in an error with advice for a lost passphrase.
    const passwordError = [thrown, cause].find((error) => error instanceof TimerPasswordError);
    if (passwordError !== undefined) {
      const problem = t`Auto-renewal was not set up: a timer cannot type a password. ${message}`;
      const lines = [
        problem,
        t`Instead, have the hosts alert you before the certificates expire:`,
        `  etcd-wizard notify ${quote(name)}`,
        // Some secrets have no option that reads them from a file.
        ...(passwordError.flag === undefined
          ? [t`To see how a timer can work without it:`, `  ${command}`]
          : [t`Or keep the password in a file that only you can read:`, `  ${command} ${passwordError.flag}`]),
      ];
      return { lines, problem };
    }
    const problem = cleanLine(t`This computer cannot renew the certificates automatically yet: ${message}`);
    const lines = [problem, ...next.map((line) => `  ${line}`), t`To set it up later:`, `  ${command}`];
    return { lines: lines.map(cleanLine), problem };
  }
}

/** The file options of the installed timer. The app has no flags, and setting a timer up again must not lose them. */
async function readTimerOptions(io: CommandIo, name: string): Promise<TextfileOptions> {
  const { flags = [] } = (await findInstalledTimer(io, name)) ?? {};
  return Object.fromEntries(listFileFlags(flags).map(({ option, path }) => [option, path]));
}

async function installTimer(io: CommandIo, prepared: Awaited<ReturnType<typeof prepareTimer>>): Promise<void> {
  const { scheduler, job, unreachable: hosts } = prepared;
  await writeLauncher(io);
  await scheduler.install(job);
  io.outcomes?.markDone(job.cluster, 'renewal-timer');
  // The runs of an earlier timer say nothing about this one.
  const state = new ClusterState(io.paths.state, job.cluster);
  await removeTimerRecord(state);
  const since = Date.now();
  const unreachable = hosts.length > 0 ? { hosts, since } : undefined;
  await updateTimerRecord(state, { since, logins: { at: since, unreachable } });
}

export const describeRemoval = (isRemoved: boolean, cluster: string): string =>
  isRemoved ? t`This computer no longer renews certificates for ${cluster}.` : t`There is no timer for ${cluster}.`;

/** @returns false if there was none */
export async function removeTimer(
  io: Pick<CommandIo, 'environment' | 'signal' | 'paths'>,
  cluster: string,
): Promise<boolean> {
  // Opening the state refuses a newer format, which has to happen before any change.
  const state = new ClusterState(io.paths.state, cluster);
  const isRemoved = (await (await findScheduler(io))?.remove(cluster)) ?? false;
  await removeTimerRecord(state);
  return isRemoved;
}

async function prepareTimer(io: CommandIo, name: string, access: TextfileOptions) {
  const scheduler = await findScheduler(io);
  if (scheduler === undefined)
    throw new WizardError('unsupported', t`This computer has neither systemd user services nor cron.`, {
      next: [t`Use another scheduler to run this several times a day:`, `etcd-wizard certs renew ${quote(name)} --due`],
    });
  const loaded = await openProfile(io, name);
  const unreachable = await checkUnattended(io, { name, loaded, access }, scheduler.sshAgent);
  assertAbsolutePaths(loaded.profile);
  return { scheduler, unreachable, job: createJob(io, name, loaded.profile.name, access) };
}

/** @throws WizardError for relative paths in the profile, which the timer would not find from its own working directory */
function assertAbsolutePaths({ ca: { existing, vault }, hosts }: LoadedProfile['profile']): void {
  const localCa = existing?.host === undefined ? existing : undefined;
  const keys = hosts.map(({ ssh }) => ssh.identityFile);
  const paths = new Set([localCa?.certFile, localCa?.keyFile, localCa?.chainFile, vault?.caFile, ...keys]);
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

/** The timer's command and environment. They lead to the same program and files as now, whichever scheduler starts it. */
function createJob(io: CommandIo, name: string, cluster: string, access: TextfileOptions): TimerJob {
  const profile = isPath(name) ? resolve(name) : name;
  const inheritedVariable = /^(XDG_(CONFIG|STATE|CACHE)_HOME|VAULT_(ADDR|CACERT|NAMESPACE))$/;
  return {
    cluster,
    command: [
      ...getTimerProgram(io),
      ...['certs', 'renew', profile, '--due'],
      ...FILE_FLAGS.flatMap(([option, flag]) => (access[option] === undefined ? [] : [flag, resolve(access[option])])),
    ],
    environment: Object.fromEntries(
      Object.entries(io.environment).flatMap(([key, value]) =>
        value && inheritedVariable.test(key) ? [[key, value]] : [],
      ),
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
  originalIo: CommandIo,
  target: LoginTarget,
  sshAgent: string | undefined,
): Promise<string[]> {
  const io = await loadSecretFiles({ ...originalIo, interactive: false, secrets: {} }, target.access);
  const connect = (agent: string | undefined) =>
    tryHostLogins({ ...io, environment: { ...io.environment, SSH_AUTH_SOCK: agent } }, target);
  const unreachable = await connect(sshAgent).catch(async (error: unknown) => {
    // If the login works with this shell's SSH agent, the missing agent is the real problem.
    const { SSH_AUTH_SOCK: shellAgent } = io.environment;
    const needsAgent = shellAgent && shellAgent !== sshAgent && (await connect(shellAgent).catch(() => undefined));
    if (!needsAgent) throw error;
    throw new WizardError('authentication', t`The timer would not be able to log in to the hosts.`, {
      why: t`Your key is in this shell’s SSH agent, which a timer cannot use.`,
      next: [t`Authorize a key without a passphrase on the hosts and set it in the profile (ssh.identityFile).`],
    });
  });
  await tryCaLogin(io, target);
  return unreachable;
}
