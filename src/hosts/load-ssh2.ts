import { assertWasmFits } from '../base/memory.ts';
import type { Ssh2 } from './identities.ts';

let isLoaded = false;

/** Loads ssh2 on first use. @throws WizardError `out-of-memory` */
export async function loadSsh2(): Promise<Ssh2> {
  // ssh2 includes WebAssembly, which fails to load under a tight memory limit.
  if (!isLoaded) assertWasmFits();
  isLoaded = true;
  return (await import('ssh2')).default;
}
