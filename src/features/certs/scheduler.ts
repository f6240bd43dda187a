/**
 * Finds the scheduler for the renewal timer on this computer: the Task Scheduler on Windows, launchd on macOS, and otherwise
 * systemd or cron. The last two are implemented here.
 */

import { isUtf8 } from 'node:buffer';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { isWindows } from '../../base/system.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createLocalTransport } from '../../hosts/local.ts';
import { writeAtomic } from '../../state/files.ts';
import { createLaunchdScheduler } from './launchd.ts';
import {
  addToCrontab,
  getUnitName,
  removeFromCrontab,
  renderTimerUnits,
  type TimerJob,
} from './render/renewal-timer.ts';
import type { Run, Scheduler } from './scheduler-types.ts';
import { createTaskScheduler } from './task-scheduler.ts';

/** @returns undefined if this computer has neither systemd user services nor cron */
export async function findScheduler(io: Pick<CommandIo, 'environment' | 'signal'>): Promise<Scheduler | undefined> {
  if (isWindows()) return createTaskScheduler();
  const { exec } = createLocalTransport(t`this computer`);
  const run = async (script: string, input = '') => {
    const { code, stdout, stderr } = await exec(script, { input: Buffer.from(input), signal: io.signal });
    return { code, output: stdout.toString(), error: stderr.toString().trim() };
  };
  const runOrThrow = async (script: string, input?: string) => {
    const { code, error } = await run(script, input);
    if (code !== 0) throw new WizardError('install', t`Command failed: ${script}`, { why: error });
  };
  if (process.platform === 'darwin') {
    const agent = (await run('launchctl getenv SSH_AUTH_SOCK')).output.trim();
    return createLaunchdScheduler(io, agent || undefined, runOrThrow);
  }
  const systemd = await run('systemctl --user show-environment');
  if (systemd.code === 0) {
    // The folder comes from systemd's own environment, which may lack variables that the shell has set.
    const config = /^XDG_CONFIG_HOME=(\/.*)$/m.exec(systemd.output)?.[1] ?? join(io.environment.HOME ?? '', '.config');
    const sshAgent = /^SSH_AUTH_SOCK=(\/.*)$/m.exec(systemd.output)?.[1];
    return { ...createSystemdScheduler(join(config, 'systemd/user'), io.environment.USER ?? '', runOrThrow), sshAgent };
  }
  const cron = await run('command -v crontab');
  if (cron.code !== 0) return undefined;
  const readTable = async () => {
    const { code, stdout, stderr } = await exec('LC_ALL=C crontab -l', { signal: io.signal });
    const error = stderr.toString().trim();
    // `crontab -l` also fails if the user has no crontab yet. After any other failure, writing would delete the user's jobs.
    const isTableKnown = code === 0 || /no crontab|no such file/i.test(error);
    if (isTableKnown && isUtf8(stdout)) return stdout.toString();
    throw new WizardError('install', t`Your crontab could not be read, so it was not changed.`, {
      why: isTableKnown ? t`It is not valid UTF-8.` : error,
    });
  };
  return createCronScheduler(readTable, runOrThrow);
}

function createSystemdScheduler(folder: string, user: string, run: Run): Scheduler {
  const listUnitFiles = (job: TimerJob) =>
    Object.entries(renderTimerUnits(job)).map(([name, text]) => ({ path: join(folder, name), text }));
  const start = (cluster: string) => `systemctl --user enable --now ${getUnitName(cluster)}.timer`;
  const reload = 'systemctl --user daemon-reload';
  return {
    kind: 'systemd',
    preview: (job) => [
      ...listUnitFiles(job).flatMap(({ path, text }) => [`${path}:`, ...text.trimEnd().split('\n').map(indent), '']),
      ...[reload, start(job.cluster)].map(indent),
    ],
    async install(job) {
      for (const { path, text } of listUnitFiles(job)) await writeAtomic(path, text, 0o644);
      await run(reload);
      await run(start(job.cluster));
    },
    async remove(cluster) {
      const name = getUnitName(cluster);
      if (!existsSync(join(folder, `${name}.timer`))) return false;
      await run(`systemctl --user disable --now ${name}.timer`);
      for (const kind of ['service', 'timer']) await rm(join(folder, `${name}.${kind}`), { force: true });
      await run(reload);
      return true;
    },
    advise: (cluster) => [
      t`Check the log:`,
      `  journalctl --user -u ${getUnitName(cluster)}`,
      ...(existsSync(`/var/lib/systemd/linger/${user}`)
        ? []
        : [
            t`The timer runs only while you are logged in. To keep it running, even after a reboot:`,
            '  loginctl enable-linger',
          ]),
    ],
  };
}

const createCronScheduler = (read: () => Promise<string>, run: Run): Scheduler => ({
  kind: 'cron',
  preview: (job) => [t`In your crontab:`, indent(addToCrontab('', job).trimEnd())],
  install: async (job) => run('crontab -', addToCrontab(await read(), job)),
  async remove(cluster) {
    const before = await read();
    const after = removeFromCrontab(before, cluster);
    if (after === before) return false;
    await run('crontab -', after);
    return true;
  },
  advise: () => [t`Cron emails you the output if this computer can send mail.`],
});

const indent = (line: string): string => `  ${line}`;
