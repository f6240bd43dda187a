/** Guards against YAML that would take all memory, or end the process. */
import { type CST, type Document, isAlias, isNode, Lexer, Parser, visit } from 'yaml';

/** Far above any real file. */
const MAX_NESTING = 500;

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
 * expression on a nearly full stack. The low-level `Parser` used here does not recurse.
 */
export function isNestedTooDeeply(text: string): boolean {
  // Each level needs at least one character.
  if (text.length <= MAX_NESTING) return false;
  const pending: { token: CST.Token; depth: number }[] = [...new Parser().parse(text)].map((token) => ({
    token,
    depth: 0,
  }));
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { token, depth } = next;
    if (depth > MAX_NESTING) return true;
    if (token.type === 'document' && token.value) pending.push({ token: token.value, depth });
    for (const { key, value } of 'items' in token ? token.items : [])
      for (const inner of [key, value]) if (inner) pending.push({ token: inner, depth: depth + 1 });
  }
  return false;
}

/** The name of the first alias inside its own anchor, which would expand forever. */
export function findEndlessAlias(document: Document): string | undefined {
  let aliasName: string | undefined;
  visit(document, {
    Alias(_key, alias, path) {
      // A cheap test first: does any ancestor have an anchor of this name?
      if (!path.some((node) => isNode(node) && !isAlias(node) && node.anchor === alias.source)) return undefined;
      const target = alias.resolve(document);
      if (target === undefined || !path.some((node) => node === target)) return undefined;
      aliasName = alias.source;
      return visit.BREAK;
    },
  });
  return aliasName;
}
