/**
 * Generates shell completion scripts from the command definitions. The scripts never start this program, because Node
 * is too slow for a press of Tab.
 */

import type { Command } from 'commander';
import { quote } from '../../base/quote.ts';

interface Entry {
  /** The command's words, such as ` certs list`; empty for the program itself. */
  path: string;
  subcommands: { name: string; description: string }[];
  options: { name: string; description: string; takesValue: boolean }[];
  /** Its first argument is a saved profile. */
  takesProfile: boolean;
}

export type Shell = 'bash' | 'zsh' | 'fish';

export function renderCompletion(program: Command, shell: Shell): string {
  const entries = listEntries(program, '');
  return shell === 'fish' ? renderFish(entries) : renderBash(entries, shell === 'zsh');
}

function listEntries(command: Command, path: string): Entry[] {
  const { commands, options, registeredArguments } = command;
  return [
    {
      path,
      subcommands: commands.map((each) => ({ name: each.name(), description: each.description() })),
      options: options.flatMap(({ long, description, required, optional }) =>
        long ? [{ name: long, description, takesValue: required || optional }] : [],
      ),
      takesProfile: registeredArguments[0]?.name() === 'profile',
    },
    ...commands.flatMap((each) => listEntries(each, `${path} ${each.name()}`)),
  ];
}

/**
 * Prints the names of saved profiles, in bash, zsh and fish alike. Other file names are filtered out, because bash
 * would run a command in them.
 */
const LIST_PROFILES = `sh -c 'cd "\${XDG_CONFIG_HOME:-$HOME/.config}/etcd-wizard/profiles" 2>/dev/null && ls' | sed -nE 's/^([a-z0-9-]+)\\.yaml$/\\1/p'`;

/**
 * The script for bash, which zsh also runs through bashcompinit. In it, `at` is the command path typed so far,
 * `position` counts the arguments after it, and `words` are the candidates, where PROFILE stands for the saved
 * profiles.
 */
const renderBash = (entries: readonly Entry[], isZsh: boolean): string =>
  `${isZsh ? 'autoload -Uz bashcompinit && bashcompinit\n' : ''}_etcd_wizard() {
  local word index at= words= options= position=0 current=\${COMP_WORDS[COMP_CWORD]}
  for ((index = 1; index < COMP_CWORD; index++)); do
    word=\${COMP_WORDS[index]}
    case "$at $word" in
      ${entries.flatMap(({ path }) => (path === '' ? [] : [quote(path)])).join(' | ')}) at="$at $word" ;;
      *' -'*) ;;
      *) position=$((position + 1)) ;;
    esac
  done
  case $at in
${entries.map(renderCase).join('\n')}
  esac
  [ "$words" != PROFILE ] || words=$([ $position -gt 0 ] || ${LIST_PROFILES})
  case $current in -*) words="$options ${listGlobalOptions(entries)}" ;; esac
  COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -o default -F _etcd_wizard etcd-wizard`;

function renderCase({ path, subcommands, options, takesProfile }: Entry): string {
  const words = takesProfile ? 'PROFILE' : quote(subcommands.map(({ name }) => name).join(' '));
  return `    ${quote(path)}) words=${words} options=${quote(options.map(({ name }) => name).join(' '))} ;;`;
}

const listGlobalOptions = ([program]: readonly Entry[]): string =>
  ['--help', ...(program?.options ?? []).map(({ name }) => name)].join(' ');

/** The script for fish. `__etcd_wizard_at PATH` tests whether the command path typed so far is PATH. */
const renderFish = (entries: readonly Entry[]): string =>
  [
    'function __etcd_wizard_at',
    '  set -l at',
    '  for word in (commandline -opc)[2..]',
    `    contains -- "$at $word" ${entries.flatMap(({ path }) => (path === '' ? [] : [quote(path)])).join(' ')}; and set at "$at $word"`,
    '  end',
    '  test "$at" = "$argv[1]"',
    'end',
    'complete -c etcd-wizard -e',
    ...entries.flatMap(({ path, subcommands, options, takesProfile }) => {
      const completeAtPath = `complete -c etcd-wizard -n ${quote(`__etcd_wizard_at ${quote(path)}`)}`;
      return [
        ...subcommands.map(({ name, description }) => `${completeAtPath} -f -a ${name} -d ${quote(description)}`),
        ...(takesProfile ? [`${completeAtPath} -a ${quote(`(${LIST_PROFILES})`)} -d profile`] : []),
        ...options.map(
          ({ name, description, takesValue }) =>
            `${completeAtPath} -l ${name.slice(2)}${takesValue ? ' -r' : ''} -d ${quote(description)}`,
        ),
      ];
    }),
  ].join('\n');
