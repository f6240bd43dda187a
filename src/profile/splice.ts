/**
 * Edits values inside a YAML text and leaves every other byte as it is, so alignment, blank lines and comments stay. It
 * can replace a value and add a field, which is all that a run records. rewrite.ts handles other changes. Pure.
 */

import { isDeepStrictEqual } from 'node:util';
import { Document, isAlias, isMap, isScalar, isSeq, type Node, parseDocument, type YAMLMap } from 'yaml';
import { isObject } from '../base/objects.ts';

interface Edit {
  from: number;
  to: number;
  text: string;
}

const ONE_LINE = { lineWidth: 0 } as const;

/** @returns the new text, or undefined when the change is of another kind */
export function spliceYaml(text: string, wanted: unknown): string | undefined {
  const document = parseDocument(text, { schema: 'core', logLevel: 'silent' });
  const edits: Edit[] = [];
  if (document.errors.length > 0 || !collectEdits(text, document.contents, document.toJS(), wanted, edits))
    return undefined;
  // Edits are applied from the end, so that earlier offsets stay valid. Two insertions at one offset end up in the
  // order in which they were collected.
  const ordered = edits.map((edit, index) => ({ ...edit, index })).sort((a, b) => b.from - a.from || b.index - a.index);
  return ordered.reduce(
    (result, { from, to, text: replacement }) => result.slice(0, from) + replacement + result.slice(to),
    text,
  );
}

/** Appends to `edits` what has to change in and below a node. @returns false if that cannot be done in place */
function collectEdits(text: string, node: unknown, before: unknown, after: unknown, edits: Edit[]): boolean {
  if (isDeepStrictEqual(before, after)) return true;
  if (isAlias(node)) return false;
  if (isScalar(node) && node.range && !node.type?.startsWith('BLOCK') && !isObject(after) && !Array.isArray(after)) {
    edits.push({ from: node.range[0], to: node.range[1], text: formatInline(after) });
    // An empty value has no text to replace.
    return node.range[1] > node.range[0];
  }
  if (isSeq(node) && Array.isArray(before) && Array.isArray(after) && before.length === after.length)
    return node.items.every((item, index) => collectEdits(text, item, before[index], after[index], edits));
  return isMap(node) && isObject(before) && isObject(after) && collectMapEdits(text, node, before, after, edits);
}

function collectMapEdits(
  text: string,
  map: YAMLMap,
  before: Record<string, unknown>,
  after: Record<string, unknown>,
  edits: Edit[],
): boolean {
  if (Object.keys(before).some((key) => !(key in after))) return false;
  const canEditExisting = Object.keys(before).every((key) =>
    collectEdits(text, map.get(key, true), before[key], after[key], edits),
  );
  const addedFields = Object.entries(after).filter(([key]) => !(key in before));
  if (!canEditExisting || addedFields.length === 0) return canEditExisting;
  const lastPair = map.items.at(-1);
  const firstKey = map.items[0]?.key;
  const end = lastPair === undefined ? undefined : findValueEnd((lastPair.value ?? lastPair.key) as Node);
  if (end === undefined || !isScalar(firstKey) || !firstKey.range) return false;
  if (map.flow) {
    const fields = addedFields.map(([key, value]) => `, ${formatInline(key)}: ${formatInline(value)}`);
    edits.push({ from: end, to: end, text: fields.join('') });
    return true;
  }
  // New fields start in the column of the first key, on the line after the last value.
  const indent = ' '.repeat(firstKey.range[0] - (text.lastIndexOf('\n', firstKey.range[0] - 1) + 1));
  const block = new Document(Object.fromEntries(addedFields)).toString(ONE_LINE).replace(/^(?=.)/gm, indent);
  const newline = text[end - 1] === '\n' ? end - 1 : text.indexOf('\n', end);
  edits.push(
    newline < 0
      ? { from: text.length, to: text.length, text: `\n${block}` }
      : { from: newline + 1, to: newline + 1, text: block },
  );
  return true;
}

/** Where a value ends, without the comment behind it. */
function findValueEnd(node: Node | null | undefined): number | undefined {
  const lastChild = findLastBlockChild(node);
  return lastChild === undefined ? node?.range?.[1] : findValueEnd(lastChild as Node);
}

/** The last node in an indented mapping or list; undefined for a scalar, and for a collection in brackets. */
function findLastBlockChild(node: Node | null | undefined): unknown {
  if (isMap(node) && !node.flow) return node.items.at(-1)?.value ?? node.items.at(-1)?.key;
  return isSeq(node) && !node.flow ? node.items.at(-1) : undefined;
}

/** A value on one line, quoted where a comma, a bracket or its type requires it. */
const formatInline = (value: unknown): string => {
  // Formats a one-item list in brackets, which forces that quoting, and then cuts the brackets off.
  const document = new Document([value]);
  if (isSeq(document.contents)) document.contents.flow = true;
  return document
    .toString({ ...ONE_LINE, flowCollectionPadding: false })
    .trim()
    .slice(1, -1);
};
