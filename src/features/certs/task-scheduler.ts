/** Installs and removes the renewal timer in Windows' Task Scheduler. */

import { spawnSync } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { writeAtomic } from '../../state/files.ts';
import { getUnitName, renderTask } from './render/renewal-timer.ts';
import type { Scheduler } from './scheduler-types.ts';

/**
 * Runs schtasks.
 * @returns why it failed; undefined if it succeeded
 */
function run(...args: string[]): string | undefined {
  const { status, stderr, error } = spawnSync('schtasks', args, { encoding: 'utf8', timeout: 30_000 });
  return status === 0 ? undefined : (error?.message ?? (stderr.trim() || t`No reason was given.`));
}

export const createTaskScheduler = (): Scheduler => ({
  kind: 'task-scheduler',
  preview: (job) => [
    t`Windows Task Scheduler task ${getUnitName(job.cluster)}:`,
    ...renderTask(job)
      .trimEnd()
      .split('\n')
      .map((line) => `  ${line}`),
  ],
  async install(job) {
    const name = getUnitName(job.cluster);
    const file = join(tmpdir(), `${name}.xml`);
    // schtasks expects UTF-16 with a byte order mark.
    await writeAtomic(file, Buffer.from(`\ufeff${renderTask(job)}`, 'utf16le'), 0o600);
    const why = run('/Create', '/F', '/TN', name, '/XML', file);
    await rm(file, { force: true });
    if (why !== undefined) throw new WizardError('install', t`Windows rejected the task.`, { why });
  },
  remove: async (cluster) => run('/Delete', '/F', '/TN', getUnitName(cluster)) === undefined,
  advise: (cluster) => [
    t`The task runs while you are logged in and opens a window for a few seconds. Check when it last ran:`,
    `  schtasks /Query /V /FO LIST /TN ${getUnitName(cluster)}`,
  ],
});
