/**
 * Run IDs, by which a machine recognizes the locks of its own runs. A killed run leaves its locks on the hosts, and
 * only the machine it ran on can detect that it has ended. Two machines may share user and host name
 * (`pi@raspberrypi`), so a random number in the state folder identifies the machine.
 */

import { randomBytes, randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { isAlive as isProcessAlive } from '../base/alive.ts';
import { sha256 } from '../base/sha256.ts';
import { readIfExists, writeAtomic } from './files.ts';

export interface RunId {
  /** MACHINE.PID.RANDOM. It is written into locks, which allow only letters, digits, dots and hyphens. */
  id: string;
  /** The run of that id was one of this machine's and its process is gone. */
  hasEnded(id: string): boolean;
}

/**
 * @param stateFolder of the program, not of one cluster: cluster folders are copied to other machines
 * @param machine host name; a state folder may be shared by machines
 * @param isAlive whether a process runs; stubbed in tests
 * @throws WizardError `state` when the folder cannot be read or written
 */
export async function createRunId(
  stateFolder: string,
  machine: string,
  pid: number,
  isAlive: (pid: number) => boolean = isProcessAlive,
): Promise<RunId> {
  const machineId = sha256(`${await readMachineNumber(stateFolder)} ${machine}`).slice(0, 16);
  return {
    id: `${machineId}.${pid}.${randomBytes(6).toString('hex')}`,
    hasEnded(id) {
      const [otherMachineId, otherPid] = id.split('.');
      return (
        otherMachineId === machineId && otherPid !== undefined && /^\d+$/.test(otherPid) && !isAlive(Number(otherPid))
      );
    },
  };
}

async function readMachineNumber(stateFolder: string): Promise<string> {
  const path = join(stateFolder, 'machine-number');
  const known = await readIfExists(path);
  if (known !== undefined && known !== '') return known.trim();
  const newNumber = randomUUID();
  // If two runs create it at once, the later one wins; the other's locks then count as another machine's.
  await writeAtomic(path, `${newNumber}\n`, 0o600);
  return newNumber;
}
