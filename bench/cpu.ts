/** CPU times in milliseconds, from proc(5), which counts in hundredths of a second. */
import { readFileSync } from 'node:fs';

const sumTicks = (fields: readonly string[], ...indexes: number[]): number =>
  10 * indexes.reduce((sum, index) => sum + Number(fields[index]), 0);

/** The fields after the name, which may contain spaces. */
const readStat = (pid: number | 'self'): string[] =>
  readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');

export const readProcessCpu = (pid: number | 'self'): number => sumTicks(readStat(pid), 11, 12);

/** Of this process's children that have ended, with their own. */
export const readChildrenCpu = (): number => sumTicks(readStat('self'), 13, 14);

/** User, nice, system and interrupt time of all cores. */
export const readMachineCpu = (): number => sumTicks(readFileSync('/proc/stat', 'utf8').split(/ +/), 1, 2, 3, 6, 7);
