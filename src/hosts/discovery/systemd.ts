/**
 * Reads how a systemd unit starts etcd: command, environment and user, each with its file and line (systemd.service,
 * systemd.syntax).
 */

import { t } from '../../base/language.ts';
import { type LaunchConfig, MANAGER_ENVIRONMENT, parseVariables } from '../../etcd/launch-config.ts';
import { parseContainerCommand } from './run-command.ts';
import type { Directive } from './types.ts';

/** Unit file first, then drop-ins in systemd's order. */
export interface UnitTexts {
  name: string;
  hostname: string;
  texts: readonly { path: string; text: string }[];
  /** Returns the content of an environment file, undefined if missing. */
  file(path: string): string | undefined;
  /** The file is known not to exist. */
  isMissing?(path: string): boolean;
  /** systemd's own ETCD_ variables, as `systemctl show-environment` prints them. */
  managerEnvironment?: readonly string[] | undefined;
}

/** @returns undefined without an ExecStart */
export function parseUnit(unit: UnitTexts): LaunchConfig | undefined {
  const { name, hostname, texts, file, isMissing, managerEnvironment = [] } = unit;
  const nameWithoutSuffix = name.replace(/\.[a-z]+$/, '');
  const [prefix = ''] = nameWithoutSuffix.split('@');
  const instance = nameWithoutSuffix.slice(prefix.length + 1);
  // The values of systemd's % specifiers (systemd.unit).
  const specifiers: Record<string, string> = {
    n: name,
    N: nameWithoutSuffix,
    p: prefix,
    i: instance,
    I: instance,
    H: hostname,
    '%': '%',
  };
  const settings = listServiceSettings(texts).map((each) => ({
    ...each,
    value: each.value.replace(/%([a-zA-Z%])/g, (whole, letter: string) => specifiers[letter] ?? whole),
  }));
  const getLastValue = (key: string) => settings.findLast((each) => each.key === key)?.value;
  // An empty value resets the earlier ones.
  const listValues = (key: string) => {
    const entries = settings.filter((each) => each.key === key);
    return entries.slice(entries.findLastIndex(({ value }) => value === '') + 1);
  };
  const command = listValues('ExecStart').at(-1);
  if (command === undefined) return undefined;
  // EnvironmentFile overrides Environment, whatever their order, and both override systemd's own variables.
  const environment = [
    ...managerEnvironment.flatMap(parseManagerVariable),
    ...listValues('Environment').flatMap(({ value, from }) =>
      splitWords(value).flatMap((word) => {
        const at = word.indexOf('=');
        return at < 1 ? [] : [{ name: word.slice(0, at), value: word.slice(at + 1), from }];
      }),
    ),
    ...listValues('EnvironmentFile')
      .map(({ value }) => value.replace(/^-/, ''))
      .flatMap((path) => parseVariables(file(path) ?? '', path)),
  ];
  const variable = (wanted: string) => environment.findLast((each) => each.name === wanted)?.value;
  // ExecStart may begin with prefix characters. Among them, ":" turns off the expansion of variables.
  const isLiteral = /^[@+!|-]*:/.test(command.value);
  const args = splitWords(command.value.replace(/^[@:+!|-]+/, '')).flatMap((word) =>
    isLiteral ? [word] : expandVariables(word, variable),
  );
  const sourcedArguments = args.map((value) => ({ value, from: command.from }));
  const environmentFiles = listValues('EnvironmentFile');
  const unreadFiles = environmentFiles
    .map(({ value, from }) => ({ value: value.replace(/^-/, ''), from }))
    .filter(({ value: path }) => file(path) === undefined && !isMissing?.(path));
  // A leading "-" makes a file optional, so only a plain absolute path has to exist.
  const missing = environmentFiles.find(({ value }) => value.startsWith('/') && isMissing?.(value));
  // The reason why systemd would refuse to start the unit, if there is one.
  let refusal = missing && { value: t`${missing.value} does not exist`, from: missing.from };
  if (listValues('ExecStart').length > 1 && getLastValue('Type') !== 'oneshot')
    refusal = { value: t`a second ExecStart= needs an empty one before it`, from: command.from };
  return (
    parseContainerCommand(sourcedArguments, environment) ?? {
      command: sourcedArguments,
      environment,
      ...(refusal && { refusal }),
      ...(unreadFiles.length > 0 && { unreadFiles }),
      user: getLastValue('User'),
      userFrom: settings.findLast(({ key }) => key === 'User')?.from,
      dynamicUser: /^(1|yes|true|on)$/i.test(getLastValue('DynamicUser') ?? ''),
      capabilities: getLastValue('AmbientCapabilities'),
      workingDirectory: getLastValue('WorkingDirectory')?.replace(/^-/, ''),
      logFiles: ['StandardOutput', 'StandardError'].flatMap(
        (key) => /^(?:file|append|truncate):(\/.+)$/.exec(getLastValue(key) ?? '')?.[1] ?? [],
      ),
    }
  );
}

/** systemctl prints a value with special characters as $'…'. */
function parseManagerVariable(line: string): LaunchConfig['environment'] {
  const [, name, printed = ''] = /^(\w+)=(.*)$/.exec(line) ?? [];
  if (name === undefined) return [];
  const value = printed.startsWith("$'") ? splitWords(printed.slice(1)).join(' ') : printed;
  return [{ name, value, from: MANAGER_ENVIRONMENT }];
}

/**
 * Lists the settings of the section [Service]. Joins lines that end in a backslash and skips comments between them.
 * @param texts unit file first, then drop-ins in systemd's order
 */
export function listServiceSettings(texts: UnitTexts['texts']): Directive[] {
  const directives: Directive[] = [];
  for (const { path, text } of texts) {
    let section = '';
    let continuedLine: { text: string; line: number } | undefined;
    for (const [index, raw] of text.split(/\r?\n/).entries()) {
      const line = raw.trim();
      if (/^[#;]/.test(line) || (continuedLine === undefined && line === '')) continue;
      const whole: string = continuedLine === undefined ? line : `${continuedLine.text} ${line}`;
      const firstLine: number = continuedLine?.line ?? index + 1;
      continuedLine = whole.endsWith('\\') ? { text: whole.slice(0, -1).trimEnd(), line: firstLine } : undefined;
      if (continuedLine) continue;
      const at = whole.indexOf('=');
      section = /^\[(.*)\]$/.exec(whole)?.[1] ?? section;
      if (section === 'Service' && at > 0)
        directives.push({
          key: whole.slice(0, at).trim(),
          value: whole.slice(at + 1).trim(),
          from: `${path}:${firstLine}`,
        });
    }
  }
  return directives;
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', s: ' ', '\\': '\\', '"': '"', "'": "'" };

/** Splits words like systemd: both kinds of quotes, C escapes. */
const splitWords = (text: string): string[] =>
  // First the words are found, then their quotes are removed, and last their escapes are resolved.
  (text.match(/(?:\\.?|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[^\s"'\\])+/gs) ?? []).map((word) =>
    word
      .replace(/\\.|"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'/gs, (whole, double, single) => double ?? single ?? whole)
      .replace(/\\x([0-9a-fA-F]{2})|\\(.)/gs, (whole, hex?: string, letter = '') =>
        hex === undefined ? (ESCAPES[letter] ?? whole) : String.fromCharCode(Number.parseInt(hex, 16)),
      ),
  );

/**
 * `${NAME}` is inserted as it is. `$NAME` as a separate word is split at spaces, and dropped if empty. `$$` is a dollar
 * sign.
 */
function expandVariables(word: string, variable: (name: string) => string | undefined): string[] {
  const soleVariable = /^\$([A-Za-z_]\w*)$/.exec(word)?.[1];
  if (soleVariable !== undefined) return splitWords(variable(soleVariable) ?? '');
  return [
    word.replace(/\$\$|\$\{([A-Za-z_]\w*)\}/g, (whole, name: string | undefined) =>
      whole === '$$' ? '$' : (variable(name ?? '') ?? ''),
    ),
  ];
}
