/** Guards against YAML that would take all memory, or end the process. */
import {
  Alias,
  type Document,
  isAlias,
  isNode,
  Lexer,
  Parser,
  type Scalar,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { t } from './language.ts';
import { MAX_COUNT } from './limits.ts';

/**
 * Matches a token that starts a key or value: 0x1f, which the lexer emits before a plain scalar, a quote, an alias or a
 * bracket.
 */
const VALUE_START = /^[\x1f"'*[{]/;

/** Whether the YAML has more keys and values than the limit. Stops reading as soon as it is exceeded. */
export function hasMoreValues(text: string, limit: number): boolean {
  // Each value needs at least one character.
  if (text.length <= limit) return false;
  let count = 0;
  for (const token of new Lexer().lex(text)) if (VALUE_START.test(token) && ++count > limit) return true;
  return false;
}

/**
 * Call this before `parseDocument`. That function recurses, and V8 aborts the process if it compiles a regular
 * expression on a nearly full stack. The low-level `Parser` recurses only to close levels, so it is stopped before.
 */
export function isNestedTooDeeply(text: string, levels = MAX_COUNT.yamlLevels): boolean {
  // Each level needs at least one character.
  if (text.length <= levels) return false;
  const parser = new Parser();
  for (const token of new Lexer().lex(text)) {
    Array.from(parser.next(token));
    // Besides the open levels, the stack holds the document and the innermost value.
    if (parser.stack.length > levels + 2) return true;
  }
  return false;
}

/** @returns why the YAML must not be parsed, or undefined if it may */
export function findExceededLimit(text: string, levels = MAX_COUNT.yamlLevels): string | undefined {
  const tooDeep = t`It is nested too deeply: the limit is ${levels} levels.`;
  if (!hasMoreValues(text, MAX_COUNT.yamlValues)) return isNestedTooDeeply(text, levels) ? tooDeep : undefined;
  // The depth check also takes memory for each value, so it gets only the start.
  const isStartTooDeep = isNestedTooDeeply(text.slice(0, MAX_COUNT.yamlValues), levels);
  return isStartTooDeep ? tooDeep : t`It has more than ${MAX_COUNT.yamlValues} keys and values.`;
}

export const TOO_MANY_ALIASES = t`The aliases (*name) expand too much: the limit is ${MAX_COUNT.yamlAliases} repetitions. Write out the repeated parts.`;

type Anchored = Scalar | YAMLMap | YAMLSeq;

/**
 * Call this before `toJS`. It gives each alias its anchor, for which the library would search the whole document.
 * @returns the name of the first alias inside its own anchor, which would expand forever
 */
export function linkAliases(document: Document): string | undefined {
  let endlessName: string | undefined;
  const anchors = new Map<string, Anchored>();
  visit(document, (_key, node, path) => {
    if (isNode(node) && !isAlias(node) && node.anchor !== undefined) anchors.set(node.anchor, node);
    const anchored = isAlias(node) ? anchors.get(node.source) : undefined;
    if (!isAlias(node) || anchored === undefined) return undefined;
    // With a context, the library also counts the repetitions.
    node.resolve = (_, context) =>
      context ? Alias.prototype.resolve.call(node, document, { ...context, aliasResolveCache: [anchored] }) : anchored;
    if (!path.includes(anchored)) return undefined;
    endlessName = node.source;
    return visit.BREAK;
  });
  return endlessName;
}
