/** Changes the values in a profile's text and keeps its comments. Pure. */
import { isDeepStrictEqual } from 'node:util';
import { Document, isAlias, isCollection, isScalar, parseDocument } from 'yaml';
import { MAX_BYTES } from '../base/limits.ts';
import { isObject } from '../base/objects.ts';
import type { ProfileFile } from './schema.ts';
import { spliceYaml } from './splice.ts';

const STYLE = { lineWidth: 0, indentSeq: true } as const;
const HEADER = ` An etcd-wizard profile: which hosts run etcd, and how. Do not put secrets in this file.
 Preview changes: etcd-wizard plan NAME     Apply them: etcd-wizard replay NAME`;

export function writeProfile(file: ProfileFile): string {
  const document = new Document(toPlainData(file));
  document.commentBefore = HEADER.replace(/NAME/g, file.name);
  return document.toString(STYLE);
}

/**
 * @param text the current text
 * @param file the new content
 * @returns the text with the new values. If values were only changed or added, every other byte is kept; if some were
 *   removed, comments and order are kept and the spacing is normalized. Windows line endings are kept.
 */
export function rewriteProfile(text: string, file: ProfileFile): string {
  const hasOnlyCrlf = text.includes('\r\n') && !/(?<!\r)\n/.test(text);
  if (hasOnlyCrlf) return rewriteProfile(text.replaceAll('\r\n', '\n'), file).replaceAll('\n', '\r\n');
  const document = parseDocument(text, { schema: 'core', logLevel: 'silent' });
  const wanted = toPlainData(file);
  const spliced = spliceYaml(text, wanted);
  if (spliced !== undefined && parsesTo(spliced, wanted)) return spliced;
  merge(document, [], document.toJS(), wanted);
  const rewritten = document.toString(STYLE);
  // If aliases or an unusual layout defeat the merge, correct values matter more than comments.
  return parsesTo(rewritten, wanted) ? rewritten : writeProfile(file);
}

function parsesTo(text: string, wanted: unknown): boolean {
  const document = parseDocument(text, { schema: 'core', logLevel: 'silent' });
  return document.errors.length === 0 && text.length < MAX_BYTES.profile && isDeepStrictEqual(document.toJS(), wanted);
}

type Path = readonly (string | number)[];
/** A copy without undefined fields and without shared objects, which YAML would write as aliases. */
const toPlainData = (file: ProfileFile): unknown => JSON.parse(JSON.stringify(file));

/** Changes the document at `path` from `before` to `after`, and keeps as many nodes, with their comments, as it can. */
function merge(document: Document, path: Path, before: unknown, after: unknown): void {
  if (isDeepStrictEqual(before, after)) return;
  const node = document.getIn(path, true);
  if (isCollection(node) && !isAlias(node) && isObject(before) && isObject(after)) {
    for (const key of Object.keys(before)) if (!(key in after)) document.deleteIn([...path, key]);
    for (const [key, value] of Object.entries(after)) merge(document, [...path, key], before[key], value);
  } else if (isCollection(node) && !isAlias(node) && Array.isArray(before) && Array.isArray(after)) {
    mergeList(document, path, before, after);
  } else if (isScalar(node) && !isObject(after) && !Array.isArray(after)) {
    // The scalar stays, and with it the comment at the end of its line; the value decides how it is quoted.
    node.value = after;
    node.source = undefined;
  } else {
    document.setIn(path, document.createNode(after));
  }
}

/** Matches items by name where they have one, so that members keep their comments when another one is removed. */
function mergeList(document: Document, path: Path, before: unknown[], after: unknown[]): void {
  const getItemName = (item: unknown) => (isObject(item) ? (item.name ?? item.commonName) : undefined);
  const remainingItems = [...before];
  const names = new Set(after.map(getItemName));
  // Removes the named items that are gone, then any surplus at the end. The rest is matched by position.
  for (let index = remainingItems.length - 1; index >= 0; index -= 1) {
    const name = getItemName(remainingItems[index]);
    if (name !== undefined && !names.has(name)) {
      document.deleteIn([...path, index]);
      remainingItems.splice(index, 1);
    }
  }
  for (let index = remainingItems.length - 1; index >= after.length; index -= 1) document.deleteIn([...path, index]);
  after.forEach((item, index) => {
    if (index < remainingItems.length) merge(document, [...path, index], remainingItems[index], item);
    else document.addIn(path, document.createNode(item));
  });
}
