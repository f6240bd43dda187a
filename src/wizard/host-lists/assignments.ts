/**
 * Reads hosts from variables whose values are lists or mappings in brackets, as in TOML, Terraform, shell scripts and
 * Vagrantfiles. It parses the text loosely into nested data, in which tree.ts then finds the hosts.
 */
import { readTree } from './tree.ts';
import type { ListReader } from './types.ts';

/** A name, `=` and an opening bracket. `pi1=[fd00::1]:22` does not match, because that is a typed host. */
const ASSIGNMENT = /^[ \t]*["']?[\w.-]+["']?[ \t]*=[ \t]*(?:\w*\(|\{|\[(?![\da-f]*:))/m;
/** One token: a comment, a TOML section, a string, an assignment sign, a bracket or a word. */
const TOKEN =
  /#.*|^[ \t]*\[{1,2}[a-z][\w.-]*\]{1,2}[ \t]*$|"[^"\n]*"|'[^'\n]*'|=>|:(?=\s)|[=[\]{}()]|[\w./@-]+(?::[\w./@:-]+)?/gim;
const MAX_DEPTH = 20;

interface Block {
  fields: Map<string, unknown>;
  items: unknown[];
  /** The key that waits for its value. */
  key?: string;
}

const createBlock = (): Block => ({ fields: new Map(), items: [] });

/**
 * A block is a mapping if it has any field, else a list. A block around a single block, as in `tolist([…])`, is
 * unwrapped.
 */
function toValue({ fields, items }: Block): unknown {
  if (fields.size > 0) return Object.fromEntries(fields);
  return items.length === 1 && typeof items[0] === 'object' ? items[0] : items;
}

/** Builds nested data from tokens. */
class TreeBuilder {
  readonly #root = createBlock();
  /** The blocks whose bracket is still open, the innermost last. The first is the root or a TOML section. */
  #openBlocks = [this.#root];
  /** TOML sections by name. `[[name]]` may occur several times. */
  readonly #sections = new Map<string, Block[]>();

  get depth(): number {
    return this.#openBlocks.length;
  }

  get #innermost(): Block {
    return this.#openBlocks.at(-1) ?? this.#root;
  }

  read(token: string): void {
    if (/^\s*\[+\w/.test(token)) this.#startSection(token);
    else if (/^[[{(]$/.test(token)) this.#openBlocks.push(createBlock());
    else if (/^[\]})]$/.test(token)) this.#closeBlock();
    // The word before an assignment sign turns out to be a key.
    else if (/^(?:=>?|:)$/.test(token)) this.#innermost.key = String(this.#innermost.items.pop() ?? '');
    else this.#addValue(token.replace(/^["']|["']$/g, ''));
  }

  finish(): Record<string, unknown> {
    while (this.depth > 1) this.#closeBlock();
    for (const [name, blocks] of this.#sections) {
      const values = blocks.map(({ fields }) => Object.fromEntries(fields));
      this.#root.fields.set(name, values.length === 1 ? values[0] : values);
    }
    return Object.fromEntries(this.#root.fields);
  }

  #startSection(token: string): void {
    // `[cluster.nodes]` is named "nodes".
    const name = token.replace(/[\s[\]]/g, '').replace(/^.*\./, '');
    const section = createBlock();
    const sameName = this.#sections.get(name) ?? [];
    sameName.push(section);
    this.#sections.set(name, sameName);
    this.#openBlocks = [section];
  }

  /** Ignores a closing bracket that nothing has opened. */
  #closeBlock(): void {
    if (this.depth > 1) this.#addValue(toValue(this.#openBlocks.pop() ?? this.#root));
  }

  #addValue(value: unknown): void {
    const block = this.#innermost;
    const { key, fields, items } = block;
    if (key === undefined) items.push(value);
    // A repeated key gets a number, so that both values are kept.
    else fields.set(fields.has(key) ? `${key} ${fields.size}` : key, value);
    block.key = undefined;
  }
}

/** Tolerates anything between the assignments, because they may be part of a program or of its output. */
export const readAssignments: ListReader = (text) => {
  if (!ASSIGNMENT.test(text)) return undefined;
  const builder = new TreeBuilder();
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    const isFunctionName = /^\w/.test(token) && text[index + token.length] === '(';
    if (token.startsWith('#') || isFunctionName) continue;
    builder.read(token);
    if (builder.depth > MAX_DEPTH) return undefined;
  }
  return readTree(builder.finish());
};
