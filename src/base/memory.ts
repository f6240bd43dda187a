import { asWizardError } from './errors.ts';

// TypeScript's libraries for Node do not declare it.
declare const WebAssembly: { Memory: new (descriptor: { initial: number }) => unknown };

/**
 * Call before loading a package with WebAssembly (ssh2, Ink). Node reserves about 10 GB of address space for each, which `ulimit -v`
 * may forbid. The packages would then print their own errors and crash.
 * @throws WizardError `out-of-memory`
 */
export function assertWasmFits(): void {
  try {
    new WebAssembly.Memory({ initial: 1 });
  } catch (thrown) {
    throw asWizardError(thrown);
  }
}
