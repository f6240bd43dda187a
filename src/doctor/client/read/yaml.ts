/**
 * Reads YAML and JSON into a tree of nodes that know their positions, with aliases and merge keys resolved. That
 * includes the files inside a ConfigMap. yaml-parse.ts does the parsing.
 */
import { isAlias, isMap, isScalar, isSeq, type ParsedNode, type YAMLMap } from 'yaml';
import { MAX_READ } from '../../../base/limits.ts';
import { takeFirst, takeLast } from './exceeded.ts';
import { type Field, getOwnText, isPlainWord, parseOnce, type Source, type TextRange, type Value } from './source.ts';
import { findDocuments, parse } from './yaml-parse.ts';

/** A node with aliases and merge keys resolved. As a field, it has the values of its scalar or list. */
export interface YamlNode extends Field {
  kind: 'map' | 'list' | 'scalar';
  /** Where its value starts. */
  valueStart: number;
  isFlow: boolean;
  isInConfigMap: boolean;
  children: YamlNode[];
  /** The child whose key the map has twice. */
  repeated?: YamlNode | undefined;
  /** Set if the node is used through an alias: the position of that `*name`. */
  aliasRange?: TextRange;
  /** The node is in its map through a merge key (`<<`). */
  isMerged?: true;
}

/** Writes a string as a YAML scalar. It gets quotes unless it is a plain word that no parser takes for a number or a boolean. */
export function writeYaml(text: string): string {
  const isPlain = isPlainWord(text.replace(/^--/, ''));
  // An IPv4 address consists of digits and dots, but is a string.
  const withoutAddress = text.replace(/^\d+(\.\d+){3}/, 'ip');
  const isOtherType = /^(?:[\d.:]+|y|n|yes|no|on|off|true|false|null)$/i.test(withoutAddress);
  return isPlain && !isOtherType ? text : JSON.stringify(text);
}

function findRepeated({ items }: YAMLMap.Parsed, children: YamlNode[]): YamlNode | undefined {
  const seen = new Set<string>();
  for (const name of items.map(({ key }) => String(key))) {
    if (name !== '<<' && seen.has(name)) return children.find(({ key }) => key === name);
    seen.add(name);
  }
  return undefined;
}

function getKind(node: ParsedNode | null): YamlNode['kind'] {
  if (isMap(node)) return 'map';
  return isSeq(node) ? 'list' : 'scalar';
}

/** Writes a new value for the scalar in that range, with the same quotes. */
function writeLike(source: Source, { start, end }: TextRange, text: string): string {
  const mark = source.text[start];
  if (mark === '"') return JSON.stringify(text);
  if (mark === "'") return `'${text.replaceAll("'", "''")}'`;
  const needsSpace = start === end && source.text[start - 1] === ':';
  return `${needsSpace ? ' ' : ''}${writeYaml(text)}`;
}

/** The value of a scalar, or the scalar items of a list. */
function listValues(source: Source, node: ParsedNode | null, range: TextRange, children: YamlNode[]): Value[] {
  if (isScalar(node))
    return [{ ...range, text: String(node.value ?? '').trim(), requote: (text) => writeLike(source, range, text) }];
  return isSeq(node) ? children.flatMap((child) => (child.kind === 'scalar' ? child.values : [])) : [];
}

/** Adds the keys that a map gets through `<<`. Its own keys win, and then those of the earlier merges. */
function resolveMergeKeys(source: Source, ownChildren: YamlNode[]): YamlNode[] {
  const mergedMaps = ownChildren
    .filter(({ key }) => key === '<<')
    .flatMap((node) => (node.kind === 'list' ? node.children : [node]));
  const inherited = takeFirst(source, mergedMaps, 'blockSettings')
    .reverse()
    .flatMap(({ children }) => takeFirst(source, children, 'blockSettings'));
  const mergedChildren = takeLast(source, inherited, 'blockSettings').map(
    (child): YamlNode => ({ ...child, isMerged: true }),
  );
  return [...new Map([...mergedChildren, ...ownChildren].map((child) => [child.key, child])).values()];
}

/** Reads a `|` block, such as a file in a ConfigMap, as YAML of its own. */
function convertBlock(source: Source, block: TextRange, all: YamlNode[]): void {
  const start = source.text.indexOf('\n', block.start) + 1;
  // An indented "---" is no document marker to the parser. Spaces replace it, so that the offsets stay the same.
  const text = source.text.slice(start, block.end).replace(/^ *---$/m, (marker) => ' '.repeat(marker.length));
  for (const { contents, errors } of parse(text))
    if (contents && errors.length === 0) convert(source, contents, start, true, all);
}

/** The values so far, with aliases expanded. Readers visit an anchor's values once for each of its aliases. */
const getValueCount = parseOnce(() => ({ all: 0, aliased: 0 }));

/**
 * Converts one of the parser's documents into `YamlNode`s.
 * @param offset where the parsed text starts in the source
 * @param all receives every map and list
 */
function convert(source: Source, root: ParsedNode, offset: number, isInConfigMap: boolean, all: YamlNode[]): YamlNode {
  const anchors = new Map<string, { node: YamlNode; size: number }>();
  const count = getValueCount(source);

  const visitChildren = (node: ParsedNode | null): YamlNode[] => {
    if (isSeq(node)) return node.items.map((item) => visit(item as ParsedNode, '', null));
    if (!isMap(node)) return [];
    return resolveMergeKeys(
      source,
      node.items.map(({ key, value }) => visit(value, isScalar(key) ? String(key.value) : '', key)),
    );
  };

  const visit = (node: ParsedNode | null, key: string, keyNode: ParsedNode | null): YamlNode => {
    const [valueStart = 0, end = 0] = (node?.range ?? keyNode?.range ?? []).map((position) => position + offset);
    const valueRange = { start: valueStart, end };
    const place = { key, name: key, start: keyNode ? keyNode.range[0] + offset : valueStart, end };
    const { node: anchored, size = 0 } = (isAlias(node) && anchors.get(node.source)) || {};
    const countBefore = count.all;
    count.all += size || 1;
    count.aliased += size;
    if (count.aliased > MAX_READ.aliasedValues) source.exceeded.add('aliasedValues');
    else if (anchored !== undefined) {
      // An aliased scalar keeps the position of its anchor, where an edit has to change it.
      const range = anchored.kind === 'scalar' ? anchored : place;
      return { ...anchored, ...place, start: range.start, end: range.end, aliasRange: valueRange };
    }

    const kind = getKind(node);
    const children = visitChildren(node);
    const lastChild = children.at(-1);
    const isFlow = kind !== 'scalar' && ['{', '['].includes(source.text.charAt(valueStart));
    const result: YamlNode = {
      ...place,
      // The parser's range of a block includes the comments after it, so the last child's end is used instead.
      end: isFlow || !lastChild ? end : Math.max(lastChild.end, valueStart),
      kind,
      valueStart,
      isFlow,
      isInConfigMap,
      children,
      values: listValues(source, node, valueRange, children),
      // `children` has each key once, so fewer children than items suggest a repeated key.
      repeated: isMap(node) && children.length < node.items.length ? findRepeated(node, children) : undefined,
    };
    if (node?.anchor) anchors.set(node.anchor, { node: result, size: count.all - countBefore });
    if (kind !== 'scalar') all.push(result);
    if (isScalar(node) && node.type === 'BLOCK_LITERAL' && !isInConfigMap) convertBlock(source, valueRange, all);
    return result;
  };
  return visit(root, '', null);
}

export const parseWhole = parseOnce((source) => parse(getOwnText(source)));

/** All maps and lists of the text, the top-level ones, and the offset of the first syntax error. */
export const readYaml = parseOnce((source) => {
  const nodes: YamlNode[] = [];
  const read = (parsed: ReturnType<typeof parse>, start: number) =>
    parsed.flatMap(({ contents }) => (contents ? convert(source, contents, start, false, nodes) : []));
  // A valid file is read as a whole. In a pasted text or a broken file, the YAML parts have to be found first.
  if (source.isVerbatimFile && parseWhole(source).every(({ errors }) => errors.length === 0))
    return { nodes, roots: read(parseWhole(source), source.currentFile.start), errorAt: undefined };
  const documents = findDocuments(source);
  const roots = documents.flatMap(({ start, text, errorAt }) =>
    errorAt === undefined ? read(parse(text), start) : [],
  );
  return { nodes, roots, errorAt: documents.find(({ errorAt }) => errorAt !== undefined)?.errorAt };
});

/** The node at a dotted path, such as "etcd3.cacert". */
export const getChild = (node: YamlNode | undefined, path: string): YamlNode | undefined =>
  path.split('.').reduce((parent, key) => parent?.children.find((child) => child.key === key), node);

export const getText = (node: YamlNode | undefined, path: string): string | undefined =>
  getChild(node, path)?.values[0]?.text;
