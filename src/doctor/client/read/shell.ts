/** Commands and variables with positions: in shell text, environment files, systemd units and container manifests. */
import { quote, quoteUnitWord } from '../../../base/quote.ts';
import { splitShellWords } from '../../../base/shell-words.ts';
import {
  type Field,
  getIndent,
  getLead,
  getLineSpan,
  type Mount,
  parseOnce,
  type Section,
  type Source,
  type Span,
  type Splice,
  slice,
  type Value,
} from './source.ts';
import { addYaml, getChild, getText, readYaml, writeYaml, type YamlNode } from './yaml.ts';

export interface Word extends Value {
  /** An item of a YAML list, which can only be quoted as a whole. */
  isItem?: boolean;
}

export interface Command {
  words: Word[];
  /** Set by earlier lines, or by the container. */
  variables: Field[];
  container?: Section['container'];
  /** Inserts words at the position of another word. */
  insert(words: string[], anchor: Value, side: 'before' | 'after'): Splice[];
}

/** A quote spans lines only at the start of a value, so that an apostrophe in prose does not swallow the next command. */
const TOKEN =
  /\\[ \t]*\n|#.*|[\n;&|()`]|(?:\$\([^()\n]{0,200}\)|(?<=[= ])'[^']{0,9999}'(?!\w)|(?<=[= ])"(?:[^"\\]|\\[\s\S]){0,9999}"(?!\w)|'[^'\n]{0,9999}'|"[^"\n]{0,9999}"|\\[^\s]|\\ (?![ \t]*\n)|[^\s;&|()`\\]){1,9999}/g;
const ASSIGNMENT = /^([A-Za-z_]\w*)=/;
/** A quoted command or list of flags: `sh -c "etcdctl …"`, `OPTIONS="--etcd-servers=…"`. */
const NESTED =
  /^((?:\w+=)?(["']))(?=\s*-[\s\S]*\s-|\s*--[\w-]+[= ]|[\s\S]*\b(?:etcdctl|curl|wget|kube-apiserver)\s)[\s\S]*\2$/;
const MAX_VARIABLES = 200;

/** The words of each command. A line that starts with a flag continues the command above it. */
function splitCommands(source: Source, { start, end }: Span): Span[][] {
  const commands: Span[][] = [];
  let separator = ';';
  for (const { 0: token, index } of source.text.slice(start, end).matchAll(TOKEN)) {
    // "# etcdctl" is a root prompt in pasted text, and a comment in a file.
    const prompt = source.knownOnly ? /^# +(?=\S*(?:etcdctl|curl|wget|ETCDCTL_)|export |sudo )/.exec(token) : null;
    if (prompt !== null) {
      commands.push(
        ...splitCommands(source, { start: start + index + prompt[0].length, end: start + index + token.length }),
      );
      separator = '\n';
    } else if (/^[\n;&|()`]$/.test(token)) separator = separator === ';' || token !== '\n' ? ';' : token;
    else if (!/^(?:#|\\\s*\n|>$)/.test(token)) {
      if (separator === ';' || (separator === '\n' && !/^['"]?--\w/.test(token))) commands.push([]);
      commands.at(-1)?.push({ start: start + index, end: start + index + token.length });
      separator = '';
    }
  }
  return commands;
}

/** `--name=value` or `NAME=value`. The value keeps its own span unless quotes enclose the whole word. */
export function splitAssignment(source: Source, word: Word, key: string): Field {
  const text = word.text.slice(key.length + 1);
  const value =
    !word.isItem && slice(source, word).startsWith(`${key}=`)
      ? { ...word, text, start: word.start + key.length + 1 }
      : { ...word, text, write: (next: string) => word.write(`${key}=${next}`) };
  return { key, name: key, start: word.start, end: word.end, values: [value] };
}

export function readAssignments(source: Source, words: Value[]): Field[] {
  return words.flatMap((word) => {
    const key = ASSIGNMENT.exec(word.text)?.[1];
    return key === undefined ? [] : splitAssignment(source, word, key);
  });
}

function insertWords(source: Source, words: string[], anchor: Value, side: 'before' | 'after'): Splice[] {
  const line = getLineSpan(source, anchor.end);
  const rest = slice(source, { start: anchor.end, end: line.end });
  // A flag must not be separated from its value on the next line.
  const isComplete = side === 'after' || anchor.text.includes('=') || /^\s+[^\s\\]/.test(rest);
  if (isComplete && rest.endsWith('\\') && !/\s-|[;&|"']/.test(rest)) {
    const indent = /^[ \t]*/.exec(source.text.slice(line.end + 1, line.end + 99))?.[0];
    return [{ after: anchor.end, text: words.map((word) => `${indent}${word} \\`).join('\n') }];
  }
  const text = words.join(' ');
  const name = /^["']?[^=\s]*/.exec(slice(source, anchor))?.[0] ?? '';
  const context = { start: anchor.start, end: side === 'after' ? anchor.end : anchor.start + name.length };
  return side === 'after'
    ? [{ start: anchor.end, end: anchor.end, text: ` ${text}`, context }]
    : [{ start: anchor.start, end: anchor.start, text: `${text} `, context }];
}

function readShell(source: Source): { commands: Command[]; variables: Field[] } {
  const { environment = {} } = source;
  const isUnit = /^(?:\[Service\]|ExecStart=)/m.test(source.text);
  const variables = new Map<string, Field>();
  const lists = new Map<string, Value[]>();
  const commands: Command[] = [];
  const lookUp = (name: string) =>
    variables.get(name)?.values[0]?.text ??
    (isUnit || !Object.hasOwn(environment, name) ? undefined : environment[name]);
  const toWord = (span: Span, write: Value['write']): Value => {
    const raw = slice(source, span).replace(/^(\w+=)?~(?=\/)/, '$1$HOME');
    // Quoted here, because a value is not split again when it is assigned or follows a flag.
    const text = /["'\\$]/.test(raw) ? splitShellWords(raw, lookUp).join(' ').slice(0, 9999) : raw;
    return { ...span, text, write };
  };
  const visit = (span: Span, write: Value['write'], outer?: Value[]): void => {
    const all = splitCommands(source, span);
    const isSetting = (spans: Span[]) => Number(!source.text.startsWith('Environment=', spans[0]?.start));
    for (const spans of isUnit ? all.toSorted((a, b) => isSetting(a) - isSetting(b)) : all) {
      const [first] = spans;
      if (first !== undefined)
        first.start += /^(?:Environment=|Exec\w+=[-@+!]*)/.exec(slice(source, first))?.[0].length ?? 0;
      const words = spans.flatMap(
        (each) => lists.get(/^\$\{?(\w+)(?:\[@\])?\}?$/.exec(slice(source, each))?.[1] ?? '') ?? toWord(each, write),
      );
      for (const word of outer === undefined ? words : []) {
        const [, opening, mark] = NESTED.exec(slice(source, word)) ?? [];
        if (opening === undefined || /^["']--[\w-]+=\S*$/.test(slice(source, word))) continue;
        const count = commands.length;
        const writeInner = (text: string) =>
          quote(text) === text
            ? text
            : mark === '"'
              ? quote(text).replace(/["$`\\]/g, '\\$&')
              : `"${text.replace(/["$`\\]/g, '\\$&').replaceAll("'", "'\\''")}"`;
        visit(
          { start: word.start + opening.length, end: word.end - 1 },
          writeInner,
          words.filter(({ end }) => end <= word.start).slice(0, 99),
        );
        const name = ASSIGNMENT.exec(opening)?.[1];
        if (name !== undefined && commands.length > count)
          lists.set(
            name,
            commands
              .at(-1)
              ?.words.filter(({ start }) => start > word.start)
              .slice(0, 200) ?? [],
          );
      }
      const rest = words.filter(
        ({ text }) => !ASSIGNMENT.test(text) && !/^(?:export|declare|-x|ENV|\S*[$#%])$/.test(text),
      );
      if (rest.length > 0)
        commands.push({
          words: [...(outer ?? []), ...words],
          variables:
            words.length > 1 || words[0]?.text.endsWith('etcdctl') || words[0]?.text.startsWith('--')
              ? [...variables.values()]
              : [],
          insert: (...args) => insertWords(source, ...args),
        });
      else
        for (const field of readAssignments(source, words))
          if (variables.size < MAX_VARIABLES || variables.has(field.key)) variables.set(field.key, field);
    }
  };
  visit({ start: 0, end: source.text.length }, isUnit ? quoteUnitWord : quote);
  return { commands, variables: [...variables.values()] };
}

function readContainer(source: Source, spec: YamlNode, container: YamlNode): Section['container'] {
  const volumes = new Map(
    getChild(spec, 'volumes')?.children.map((each) => [getText(each, 'name'), getText(each, 'hostPath.path')]),
  );
  const mounts = (getChild(container, 'volumeMounts')?.children ?? []).map((each): Mount => {
    const host = volumes.get(getText(each, 'name'));
    return {
      inside: getText(each, 'mountPath') ?? '',
      host: host && [host, getText(each, 'subPath')].filter(Boolean).join('/'),
    };
  });
  const mount = (folders: string[]) => {
    const named = folders.map((path, index) => ({ name: `etcd-client-${volumes.size + index + 1}`, path }));
    const inside = addYaml(source, container, {
      volumeMounts: named.map(({ name, path }) => ({ name, mountPath: path, readOnly: true })),
    });
    const outside = addYaml(source, spec, { volumes: named.map(({ name, path }) => ({ name, hostPath: { path } })) });
    return inside && outside && [...inside, ...outside];
  };
  return { mounts, mount };
}

/** The `command` and `args` lists of pods and Compose services, and lists of flags that were pasted alone. */
function readManifests(source: Source): Command[] {
  const { nodes } = readYaml(source);
  const commands: Command[] = [];
  const seen = new Set<number>();
  const add = (lists: (YamlNode | undefined)[], variables: Field[], container: Section['container']) => {
    const fresh = lists.filter((list) => list?.kind === 'list' && !seen.has(list.at)) as YamlNode[];
    for (const { at } of fresh) seen.add(at);
    const words = fresh.flatMap(({ values }) => values.map((value) => ({ ...value, isItem: true })));
    const insert: Command['insert'] = (added, anchor) => {
      const items = added.map((word) => writeYaml(word));
      const lead = getLead(source, anchor.start);
      if (/^\s*- +$/.test(lead)) return [{ after: anchor.end - 1, text: items.map((item) => lead + item).join('\n') }];
      return [
        {
          start: anchor.end,
          end: anchor.end,
          text: added.map((word) => `, ${JSON.stringify(word)}`).join(''),
          context: anchor,
        },
      ];
    };
    if (words.length > 0) commands.push({ words, variables, container, insert });
  };
  for (const spec of nodes)
    for (const each of getChild(spec, 'containers')?.children.slice(0, 20) ?? []) {
      const variables = (getChild(each, 'env')?.children ?? []).flatMap((item) => {
        const [key = '', value] = [getText(item, 'name'), getChild(item, 'value')];
        return value === undefined ? [] : { ...value, key, name: key };
      });
      add([getChild(each, 'command'), getChild(each, 'args')], variables, readContainer(source, spec, each));
    }
  for (const list of nodes) if (list.values.some(({ text }) => text.startsWith('--'))) add([list], [], { mounts: [] });
  return commands;
}

export const readCommands = parseOnce((source) => {
  const manifests = /^\s*- +["']?--\w|\[.{0,200}["']--\w|^\s*"--\w.*",$/m.test(source.text)
    ? readManifests(source)
    : [];
  const taken = new Set(
    manifests.flatMap(({ words }) =>
      words.filter(({ text }) => !/\s/.test(text)).map(({ start }) => getLineSpan(source, start).start),
    ),
  );
  const { commands, variables } = readShell(source);
  const typed = commands.filter(({ words }) => !taken.has(getLineSpan(source, words[0]?.start ?? 0).start));
  return { commands: [...manifests, ...typed], variables };
});

/** New variables go below an existing one, in its style. */
export function addVariables(source: Source, beside: Field, settings: [string, string][]): Splice[] {
  const lead = getLead(source, beside.start);
  const isUnit = lead.trimStart().startsWith('Environment=');
  const prefix = /\b(?:export|ENV) /.exec(lead)?.[0] ?? '';
  const rows = settings.map(([key, value]) =>
    isUnit ? `Environment=${quoteUnitWord(`${key}=${value}`)}` : `${prefix}${key}=${quote(value)}`,
  );
  if (slice(source, getLineSpan(source, beside.end)).endsWith('\\'))
    return [
      {
        after: beside.end,
        text: rows.map((row) => `  ${row.replace(/^(?:Environment=|export |ENV )/, '')} \\`).join('\n'),
      },
    ];
  return [{ after: beside.end, text: rows.map((row) => getIndent(source, beside.start) + row).join('\n') }];
}
