/** The format of CoreDNS: each `etcd { … }` block of a Corefile is one connection. */

import { groupBy } from '../../../base/group.ts';
import {
  addDirectives,
  type ConfigDirective,
  getArguments,
  parseDirectives,
  readDirectives,
  writeWord,
} from './directives.ts';
import { describeUnknownUsers } from './notes.ts';
import {
  type Field,
  type Format,
  findInText,
  getIndent,
  locate,
  parseOnce,
  type Section,
  type SettingPair,
  type Source,
  type Splice,
  type Value,
} from './source.ts';

/** The meaning of the arguments of CoreDNS's `tls` directive. The index is the number of arguments. */
const TLS_ARGUMENTS = [[], ['CACERT'], ['CERT', 'KEY'], ['CERT', 'KEY', 'CACERT']];

/** The names of the snippets and files that more than one block imports. */
const listSharedNames = parseOnce((source) => {
  const imports = readDirectives(source).filter(({ key }) => key === 'import');
  const byName = [...groupBy(imports, (each) => getArguments(each)[0] ?? '')];
  return new Set(byName.flatMap(([name, uses]) => (uses.some(({ parent }) => parent !== uses[0]?.parent) ? name : [])));
});

/** The directives of the snippets and files that other blocks import too. */
function listSharedImports(source: Source, block: ConfigDirective): ConfigDirective[] {
  const names = block.children.filter(({ key, parent }) => key === 'import' && parent === block).flatMap(getArguments);
  if (!names.some((name) => listSharedNames(source).has(name))) return [];
  const { file } = locate(source, block.start);
  // Imported directives are among the block's children. Those of a snippet keep the snippet as their `parent`, and
  // those of a file lie in another file than the block.
  return block.children.filter(({ parent, start }) => parent !== block || locate(source, start).file !== file);
}

function isEtcdBlock(block: ConfigDirective): boolean {
  if (block.key !== 'etcd' || block.open === undefined) return false;
  // Other languages have blocks named "etcd" too, but those have "=" or ":".
  const hasAssignments = block.children.some((child) => /[=:]/.test(child.key) || getArguments(child)[0] === '=');
  return !hasAssignments && !/^[=:]/.test(getArguments(block)[0] ?? '');
}

function readEtcdBlock(source: Source, block: ConfigDirective): Section {
  const tls = block.children.findLast(({ key }) => key === 'tls');
  const files = (TLS_ARGUMENTS[tls?.values.length ?? 0] ?? []).map((key, index) => ({
    ...(tls as Field),
    key,
    values: [tls?.values[index] as Value],
  }));
  const addRows = (rows: string[]): Splice[] => {
    const last = block.children.at(-1);
    if (last) return addDirectives(source, last, rows);
    return [{ belowLineAt: block.start, text: `${getIndent(source, block.start)}    ${rows[0]}` }];
  };
  // The files are positional arguments of one directive, so a change to any of them rewrites it.
  const rewriteTls = (settings: SettingPair[]) => {
    const paths = new Map([...files.map(({ key, values }): SettingPair => [key, values[0]?.text ?? '']), ...settings]);
    if (paths.has('CERT') !== paths.has('KEY')) return undefined;
    const words = (TLS_ARGUMENTS[paths.size] ?? []).map((key) => writeWord(paths.get(key) ?? ''));
    const text = ['tls', ...words].join(' ');
    return tls ? [{ start: tls.start, end: tls.end, text }] : addRows([text]);
  };
  const isInConfigMap = findInText(source, /^[ \t]*Corefile: *\|/m) !== null;
  return {
    start: block.start,
    notes: parseDirectives(source).notes,
    style: 'key',
    fields: [...block.children, ...files],
    sharedSettings: { fields: listSharedImports(source, block), warning: describeUnknownUsers() },
    add: (settings) => addRows(settings.map(([key, value]) => `${key} ${value}`)),
    rewrite: { keys: ['CERT', 'KEY', 'CACERT'], write: rewriteTls },
    // A Corefile in a ConfigMap is used in a pod whose mounts are unknown.
    container: isInConfigMap ? { mounts: [] } : undefined,
    // With a `tls` directive, every endpoint uses TLS unless it starts with http://.
    ...(tls && { rules: { usesTls: ({ scheme }) => scheme !== 'http' } }),
  };
}

export const corefile: Format = (source) => {
  if (!/^[ \t]*etcd\b.{0,999}\{/m.test(source.text)) return [];
  return readDirectives(source)
    .filter(isEtcdBlock)
    .map((block) => readEtcdBlock(source, block));
};
