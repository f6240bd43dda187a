/** Finds a known program and its arguments in the command line of a process or a service. */

import { posix } from 'node:path';
import type { CommandLine } from './types.ts';

/** Programs that run the command that follows them. */
const LAUNCHER = /^(?:(?:ba|da|a)?sh|exec|env|nice|ionice|python[\d.]*|hyperkube)$/;
/** A launcher's own argument: an option, a variable or a number. */
const LAUNCHER_ARGUMENT = /^(?:-|\w+=|\d+$)/;
/** nginx replaces its arguments with one title. */
const MASTER_TITLE = /^nginx: master process /;

/**
 * Finds one of `executables` in a command line, also behind launchers such as `env` or `sh -c`.
 * @param given the arguments; a single one is taken as a whole command line
 * @returns undefined if it runs another program, even one that only mentions the name, as `logrotate
 * /etc/logrotate.d/nginx` does
 */
export function findCommand(
  given: readonly string[],
  executables: readonly string[],
  variables: CommandLine['variables'] = {},
): CommandLine | undefined {
  const words = given.length === 1 ? splitTitle(given[0] ?? '') : given;
  for (const [index, word] of words.entries()) {
    // An init script has the program's name, but other arguments.
    if (word.startsWith('/etc/init.d/')) return undefined;
    const name = posix.basename(word);
    if (words[index - 1] === '-c' && /\s/.test(word)) return findCommand([word], executables, variables);
    if (executables.includes(name)) return { executable: word, args: words.slice(index + 1), variables };
    if (!LAUNCHER.test(name) && !LAUNCHER_ARGUMENT.test(word)) return undefined;
  }
  return undefined;
}

const splitTitle = (title: string): string[] => title.replace(MASTER_TITLE, '').trim().split(/\s+/);

/** Reads both `--name value` and `--name=value`. */
export function listOptionValues(args: readonly string[], ...names: string[]): string[] {
  return args.flatMap((word, index) => {
    if (names.includes(word)) return args[index + 1] ?? [];
    const name = names.find((each) => word.startsWith(`${each}=`));
    return name === undefined ? [] : word.slice(name.length + 1);
  });
}
