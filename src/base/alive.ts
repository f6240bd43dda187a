import { MAX_BYTES } from './limits.ts';
import { readRegularFileSync } from './regular-file.ts';

/** True while a process with that id runs, including one of another user. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'ESRCH') return false;
  }
  return !isZombie(pid);
}

/** A killed process keeps its id until its parent collects it, which may never happen in a container. Linux only. */
function isZombie(pid: number): boolean {
  try {
    return /^State:\s+Z/m.test(readRegularFileSync(`/proc/${pid}/status`, MAX_BYTES.settings).toString());
  } catch {
    return false;
  }
}
