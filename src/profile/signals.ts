/**
 * Removes the signal handlers that importing `conf` installs. Its dependency `when-exit` sends every signal to this
 * process a second time, and the wizard takes a second Ctrl-C as "exit at once". This module must be loaded before
 * `conf`, so that it can record which handlers were there already.
 */

import { constants } from 'node:os';

const SIGNALS = Object.keys(constants.signals) as NodeJS.Signals[];
const originalListeners = new Map(SIGNALS.map((signal) => [signal, process.rawListeners(signal)]));

/** Removes the listeners that were added since this module was loaded. Call it directly after the import of conf. */
export function dropNewListeners(): void {
  for (const signal of SIGNALS)
    for (const listener of process.rawListeners(signal))
      if (!originalListeners.get(signal)?.includes(listener)) process.removeListener(signal, listener as () => void);
}
