/**
 * Keeps the user's flags for password and credential files in the commands that a failed operation suggests for a
 * retry. The errors and blocked plans of operations pass here; `base/retry.ts` keeps the other flags.
 */

import type { Command } from 'commander';
import { WizardError } from '../base/errors.ts';
import { nameProgram } from '../base/program-name.ts';
import { quoteAll } from '../base/quote.ts';
import { formatOwnCommand } from '../base/retry.ts';

/**
 * These flags name files, and hold no secret themselves. `--yes` and `--accept-new-host-keys` are consent for one run,
 * and are not repeated.
 */
const FILE_FLAG = /^--(?:[a-z0-9-]*(?:password|passphrase)-file|vault-credentials)$/;

const listNames = (command: Command): string[] =>
  command.parent ? [...listNames(command.parent), command.name()] : [];

/** @returns a function that completes a line if it is the same command for the same profile */
export function createRetryCompleter(command: Command): (line: string) => string {
  const start = nameProgram(`${formatOwnCommand([...listNames(command), ...command.args.slice(0, 1)])} `);
  const flags = command.options.flatMap((option) => {
    const { long = '' } = option;
    const value: unknown = command.getOptionValue(option.attributeName());
    // A shell's <(…) can be read only once.
    const isFile = typeof value === 'string' && !/^\/(?:dev\/(?:fd\/|stdin)|proc\/)/.test(value);
    return FILE_FLAG.test(long) && isFile ? [[long, value]] : [];
  });
  return (line) => {
    if (!nameProgram(`${line} `).startsWith(start)) return line;
    return [line, ...flags.filter(([flag]) => !line.includes(` ${flag} `)).map(quoteAll)].join(' ');
  };
}

export function completeError(thrown: unknown, complete: (line: string) => string): unknown {
  if (!(thrown instanceof WizardError) || thrown.next.every((line) => complete(line) === line)) return thrown;
  const { next, shortcuts, partial, cause } = thrown;
  const retry = shortcuts.retry === undefined ? {} : { retry: complete(shortcuts.retry) };
  return thrown.extend({ next: next.map(complete), shortcuts: retry, partial, cause });
}
