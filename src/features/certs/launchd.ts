/**
 * Installs the renewal timer as a launchd agent on macOS. cron is not used there, because it needs "Full Disk Access" and has no
 * SSH agent.
 */

import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { writeAtomic } from '../../state/files.ts';
import { getUnitName, renderLaunchAgent, type TimerJob } from './render/renewal-timer.ts';
import type { Run, Scheduler } from './scheduler-types.ts';

/** Folders below the home folder that macOS lets a terminal read, but no background job. */
const PROTECTED_FOLDERS = ['Desktop', 'Documents', 'Downloads', 'Library/Mobile Documents', 'Library/CloudStorage'];

/** @throws WizardError `install` */
function assertReadable({ command, environment }: TimerJob, home: string): void {
  const paths = [...command, ...Object.values(environment)];
  const protectedFolder = PROTECTED_FOLDERS.map((name) => join(home, name)).find((each) =>
    paths.some((path) => `${path}/`.startsWith(`${each}/`)),
  );
  if (protectedFolder === undefined) return;
  throw new WizardError(
    'install',
    t`The timer could not start, because macOS keeps background jobs out of ${protectedFolder}.`,
    {
      next: [t`Move etcd-wizard and its files out of that folder, then set up the timer again.`],
    },
  );
}

/** @param sshAgent the socket of the login session's SSH agent, which launchd's jobs can use */
export function createLaunchdScheduler(
  { environment }: Pick<CommandIo, 'environment'>,
  sshAgent: string | undefined,
  run: Run,
): Scheduler {
  const home = environment.HOME || homedir();
  const library = join(home, 'Library');
  const getPath = (cluster: string) => join(library, 'LaunchAgents', `${getUnitName(cluster)}.plist`);
  const getLog = (cluster: string) => join(library, 'Logs', `${getUnitName(cluster)}.log`);
  const start = (cluster: string) => `launchctl bootstrap "gui/$(id -u)" ${quote(getPath(cluster))}`;
  const stop = (cluster: string) => `launchctl bootout "gui/$(id -u)/${getUnitName(cluster)}"`;
  return {
    kind: 'launchd',
    ...(sshAgent !== undefined && { sshAgent }),
    preview(job) {
      assertReadable(job, home);
      const lines = [...renderLaunchAgent(job, getLog(job.cluster)).trimEnd().split('\n'), '', start(job.cluster)];
      return [`${getPath(job.cluster)}:`, ...lines.map((line) => `  ${line}`)];
    },
    async install(job) {
      assertReadable(job, home);
      await writeAtomic(getPath(job.cluster), renderLaunchAgent(job, getLog(job.cluster)), 0o644);
      // An earlier job is stopped first, because launchd refuses a second one with the same name.
      await run(`${stop(job.cluster)} 2>/dev/null; ${start(job.cluster)}`);
    },
    async remove(cluster) {
      if (!existsSync(getPath(cluster))) return false;
      await run(`${stop(cluster)} || :`);
      await rm(getPath(cluster), { force: true });
      return true;
    },
    advise: (cluster) => [
      t`Check the log:`,
      `  cat ${quote(getLog(cluster))}`,
      t`If macOS asks to let "node" find devices on your network, allow it.`,
    ],
  };
}
