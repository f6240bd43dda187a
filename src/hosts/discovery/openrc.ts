/** Reads how an OpenRC service starts etcd. Only assignments in its shell scripts are parsed; nothing is executed. */

import { splitShellWords } from '../../base/shell-words.ts';
import type { SourcedValue } from '../../etcd/effective-settings.ts';
import type { LaunchConfig } from '../../etcd/launch-config.ts';

export interface ScriptTexts {
  name: string;
  /** In openrc-run's order: /etc/rc.conf, /etc/conf.d/NAME, /etc/init.d/NAME. */
  texts: readonly { path: string; text: string }[];
}

/** The wizard's own service script lists etcd's flags in a here-document, if the cluster has revoked certificates. */
const FLAG_LIST = /^command_args=\$\(sed .*<<'FLAGS'\n(?<flags>[\s\S]*?)^FLAGS\n\)/m;

/** Removes a text but keeps its line breaks, so that the following lines keep their numbers. */
const blankOut = (text: string): string => text.replace(/[^\n]/g, '');

/** Each line of that list has a flag's name without its dashes, then its value. */
function readFlagList({ path, text }: ScriptTexts['texts'][number]): SourcedValue[] {
  const list = FLAG_LIST.exec(text);
  const firstLine = text.slice(0, list?.index).split('\n').length + 1;
  return (list?.groups?.flags ?? '').split('\n').flatMap((line, index) =>
    splitShellWords(line, () => undefined).map((word, position) => ({
      value: position === 0 ? `--${word}` : word,
      from: `${path}:${firstLine + index}`,
    })),
  );
}

/** @returns launch settings, and ETCD_ variables that are set but not exported, so that etcd does not see them */
export function parseServiceScript({ name, texts }: ScriptTexts): LaunchConfig | undefined {
  const variables = new Map<string, SourcedValue>([
    ['RC_SVCNAME', { value: name, from: '' }],
    ['SVCNAME', { value: name, from: '' }],
    ['name', { value: name, from: '' }],
  ]);
  const exported = new Set<string>();
  const value = (key: string) => variables.get(key)?.value;
  for (const { path, text } of texts) {
    for (const { key, text: assignedText, line, isExport } of parseAssignments(text, value)) {
      if (isExport) exported.add(key);
      if (assignedText !== undefined) variables.set(key, { value: assignedText, from: `${path}:${line}` });
    }
  }
  const getVariable = (key: string) => variables.get(key);
  const command = getVariable('command');
  if (command === undefined) return undefined;
  const args = [
    getVariable('command_args'),
    getVariable('command_args_foreground'),
    getVariable('command_args_background'),
  ].flatMap((each) =>
    each === undefined ? [] : splitShellWords(each.value, value).map((word) => ({ value: word, from: each.from })),
  );
  const daemonVariables = ['supervise_daemon_args', 'start_stop_daemon_args'].flatMap((key) => {
    const options = getVariable(key);
    return options === undefined ? [] : listDaemonVariables(splitShellWords(options.value, value), options.from);
  });
  const etcdVariables = [...variables].flatMap(([key, each]) =>
    key.startsWith('ETCD_') ? [{ name: key, ...each }] : [],
  );
  // An unexported variable still has an effect if this text uses it. Lines that only set a default (`: ${…}`) do not count.
  const referringText = [value('command_args') ?? '', ...texts.map(({ text }) => text.replace(/^\s*: .*$/gm, ''))].join(
    '\n',
  );
  const listedFlags = texts.flatMap(readFlagList);
  return {
    command: [{ value: command.value, from: command.from }, ...listedFlags, ...args],
    environment: [...etcdVariables.filter((each) => exported.has(each.name)), ...daemonVariables],
    unexported: etcdVariables.filter(
      (each) => !exported.has(each.name) && !new RegExp(`\\$\\{?${each.name}\\b`).test(referringText),
    ),
    // A script can compute more flags than its assignments show. Only the wizard's own list of flags is known to be
    // complete.
    ...(listedFlags.length === 0 && { isIncomplete: true }),
    user: value('command_user')?.split(':')[0] || undefined,
    userFrom: getVariable('command_user')?.from,
    workingDirectory: value('directory'),
    logFiles: ['output_log', 'error_log', 'supervise_daemon_log', 'logfile'].flatMap((key) => {
      const path = value(key);
      return path?.startsWith('/') ? [path] : [];
    }),
  };
}

/** The variables that a supervisor passes on: `supervise-daemon -e NAME=value`, `start-stop-daemon --env NAME=value`. */
function listDaemonVariables(words: readonly string[], from: string): LaunchConfig['environment'] {
  return words.flatMap((word, index) => {
    const isSeparateOption = word === '-e' || word === '--env';
    const assignment = isSeparateOption ? words[index + 1] : /^(?:-e|--env=)(\w+=.*)$/s.exec(word)?.[1];
    const at = assignment?.indexOf('=') ?? -1;
    if (assignment === undefined || at < 1) return [];
    return [{ name: assignment.slice(0, at), value: assignment.slice(at + 1), from }];
  });
}

interface Assignment {
  key: string;
  /** The assigned value. Undefined for a bare `export NAME`. */
  text?: string;
  line: number;
  isExport?: boolean;
}

/** A function definition: on one line, or up to a "}" at the start of a line. */
const SHELL_FUNCTION = /^\s*\w[\w-]*\s*\(\)(?:.*\}|[\s\S]*?^\})/gm;
/** One command. It continues on the next line within quotes and after a backslash. */
const SHELL_COMMAND = /(?:\\[\s\S]|'[^']*'|"(?:\\[\s\S]|[^"\\])*"|(?<![^\s])#.*|[^\n])+/g;

/** Yields assignments outside functions. `: ${NAME:=value}` counts only if NAME is empty. */
function* parseAssignments(text: string, value: (key: string) => string | undefined): Generator<Assignment> {
  const topLevelText = text.replace(FLAG_LIST, blankOut).replace(SHELL_FUNCTION, blankOut);
  for (const { 0: command, index } of topLevelText.matchAll(SHELL_COMMAND)) {
    const line = topLevelText.slice(0, index).split('\n').length;
    // The first pattern matches `: ${NAME:=value}`, the second `NAME=value` or `export NAME…`.
    const [, key = '', defaultValue] = /^\s*:\s+"?\$\{(\w+):?=([\s\S]*)\}"?\s*$/.exec(command) ?? [];
    const [, isExport, rest = ''] = /^\s*(export\s+)?([A-Za-z_]\w*(?:=[\s\S]*|\s*)?)$/.exec(command) ?? [];
    if (defaultValue !== undefined) {
      if (!value(key)) yield { key, text: splitShellWords(defaultValue, value).join(' '), line };
    } else if (isExport !== undefined) {
      for (const word of splitShellWords(rest, value)) {
        const [, name, assignedText] = /^([A-Za-z_]\w*)(?:=([\s\S]*))?$/.exec(word) ?? [];
        if (name !== undefined) yield { key: name, text: assignedText, line, isExport: true };
      }
    } else if (rest.includes('=')) {
      const at = rest.indexOf('=');
      // Assignments do not split values into words. After an unquoted space a command would follow.
      const [firstWord = ''] = splitShellWords(rest.slice(at + 1), (name) => value(name)?.replace(/\s+/g, ' '));
      yield { key: rest.slice(0, at), text: firstWord, line };
    }
  }
}
