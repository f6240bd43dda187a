/**
 * Installs start-timer.sh, through which the renewal timer starts this program. The script looks for another Node if an update
 * has removed the one that the timer names.
 */

import { join } from 'node:path';
import { isWindows } from '../../../base/system.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { writeAtomic } from '../../../state/files.ts';
import SCRIPT from './start-timer.sh';

type LauncherIo = Pick<CommandIo, 'paths' | 'program'>;

/** The script is outside the cluster's folder, because importing a recovery kit can move that folder aside. */
export const getLauncherPath = ({ paths }: Pick<CommandIo, 'paths'>): string => join(paths.state, 'start-timer.sh');

/**
 * Only a program that is started as `node FILE` needs the script. The single executable contains its Node, and
 * Windows has no shell for
 * the script.
 */
const needsLauncher = ({ program }: LauncherIo): boolean => program.length === 2 && !isWindows();

/** The start of a timer's command, up to etcd-wizard's own arguments. */
export const getTimerProgram = (io: LauncherIo): readonly string[] =>
  needsLauncher(io) ? ['/bin/sh', getLauncherPath(io), ...io.program] : io.program;

/** @throws WizardError `state` */
export async function writeLauncher(io: LauncherIo): Promise<void> {
  if (needsLauncher(io)) await writeAtomic(getLauncherPath(io), SCRIPT, 0o600);
}
