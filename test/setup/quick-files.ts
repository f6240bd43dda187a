/**
 * A command reads its state folder in hundreds of small steps. Handing each step to Node's thread pool costs several times as much as
 * the step itself, so quick tests take the most frequent ones on their own thread. The files are real.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const FUNCTIONS = ['readFile', 'readdir', 'stat', 'lstat', 'mkdir', 'rename', 'rm', 'appendFile', 'realpath'] as const;

export function bypassThreadPool(): void {
  for (const name of FUNCTIONS) {
    const [later, now] = [fs.promises[name], fs[`${name}Sync`]];
    const call = async (...args: unknown[]) => Reflect.apply(typeof args[0] === 'string' ? now : later, fs, args);
    Object.assign(fs.promises, { [name]: call });
  }
  syncBuiltinESMExports();
}

/** No test cuts the power, and a flush waits for the disk. */
export async function skipFlushes(): Promise<void> {
  const handle = await fs.promises.open(process.execPath);
  Object.getPrototypeOf(handle).sync = async () => undefined;
  await handle.close();
}
