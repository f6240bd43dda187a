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
  const bare = name.replace(/\.[a-z]+$/, '');
  const [prefix = ''] = bare.split('@');
  const instance = bare.slice(prefix.length + 1);
  const specifiers: Record<string, string> = {
    n: name,
    N: bare,
    p: prefix,
    i: instance,
    I: instance,
    H: hostname,
    '%': '%',
  };
  const all = listServiceSettings(texts).map((each) => ({
    ...each,
    value: each.value.replace(/%([a-zA-Z%])/g, (whole, letter: string) => specifiers[letter] ?? whole),
  }));
  const last = (key: string) => all.findLast((each) => each.key === key)?.value;
  // An empty value resets the earlier ones.
  const list = (key: string) => {
    const own = all.filter((each) => each.key === key);
    return own.slice(own.findLastIndex(({ value }) => value === '') + 1);
  };
  const command = list('ExecStart').at(-1);
  if (command === undefined) return undefined;
  // EnvironmentFile overrides Environment, whatever their order, and both override systemd's own variables.
  const environment = [
    ...managerEnvironment.flatMap(parseManagerVariable),
    ...list('Environment').flatMap(({ value, from }) =>
      splitWords(value).flatMap((word) => {
        const at = word.indexOf('=');
        return at < 1 ? [] : [{ name: word.slice(0, at), value: word.slice(at + 1), from }];
      }),
    ),
    ...list('EnvironmentFile')
      .map(({ value }) => value.replace(/^-/, ''))
      .flatMap((path) => parseVariables(file(path) ?? '', path)),
  ];
  const variable = (wanted: string) => environment.findLast((each) => each.name === wanted)?.value;
  const literal = /^[@+!|-]*:/.test(command.value);
  const args = splitWords(command.value.replace(/^[@:+!|-]+/, '')).flatMap((word) =>
    literal ? [word] : expandVariables(word, variable),
  );
  const placed = args.map((value) => ({ value, from: command.from }));
  const environmentFiles = list('EnvironmentFile');
  const unreadFiles = environmentFiles
    .map(({ value, from }) => ({ value: value.replace(/^-/, ''), from }))
    .filter(({ value: path }) => file(path) === undefined && !isMissing?.(path));
  const missing = environmentFiles.find(({ value }) => value.startsWith('/') && isMissing?.(value));
  let refusal = missing && { value: t`${missing.value} does not exist`, from: missing.from };
  if (list('ExecStart').length > 1 && last('Type') !== 'oneshot')
    refusal = { value: t`a second ExecStart= needs an empty one before it`, from: command.from };
  return (
    parseContainerCommand(placed, environment) ?? {
      command: placed,
      environment,
      ...(refusal && { refusal }),
      ...(unreadFiles.length > 0 && { unreadFiles }),
      user: last('User'),
      userFrom: all.findLast(({ key }) => key === 'User')?.from,
      dynamicUser: /^(1|yes|true|on)$/i.test(last('DynamicUser') ?? ''),
      capabilities: last('AmbientCapabilities'),
      workingDirectory: last('WorkingDirectory')?.replace(/^-/, ''),
      logFiles: ['StandardOutput', 'StandardError'].flatMap(
        (key) => /^(?:file|append|truncate):(\/.+)$/.exec(last(key) ?? '')?.[1] ?? [],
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
  const found: Directive[] = [];
  for (const { path, text } of texts) {
    let section = '';
    let open: { text: string; line: number } | undefined;
    for (const [index, raw] of text.split(/\r?\n/).entries()) {
      const line = raw.trim();
      if (/^[#;]/.test(line) || (open === undefined && line === '')) continue;
      const whole: string = open === undefined ? line : `${open.text} ${line}`;
      const begin: number = open?.line ?? index + 1;
      open = whole.endsWith('\\') ? { text: whole.slice(0, -1).trimEnd(), line: begin } : undefined;
      if (open) continue;
      const at = whole.indexOf('=');
      section = /^\[(.*)\]$/.exec(whole)?.[1] ?? section;
      if (section === 'Service' && at > 0)
        found.push({ key: whole.slice(0, at).trim(), value: whole.slice(at + 1).trim(), from: `${path}:${begin}` });
    }
  }
  return found;
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', s: ' ', '\\': '\\', '"': '"', "'": "'" };

/** Splits words like systemd: both kinds of quotes, C escapes. */
const splitWords = (text: string): string[] =>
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
  const alone = /^\$([A-Za-z_]\w*)$/.exec(word)?.[1];
  if (alone !== undefined) return splitWords(variable(alone) ?? '');
  return [
    word.replace(/\$\$|\$\{([A-Za-z_]\w*)\}/g, (whole, name: string | undefined) =>
      whole === '$$' ? '$' : (variable(name ?? '') ?? ''),
    ),
  ];
}
