/** Variables whose values are lists or mappings in brackets, as in TOML, Terraform, shell scripts and Vagrantfiles. */
import { readTree } from './tree.ts';
import type { ListReader } from './types.ts';

/** `pi1=[fd00::1]:22` is a typed host. */
const ASSIGNMENT = /^[ \t]*["']?[\w.-]+["']?[ \t]*=[ \t]*(?:\w*\(|\{|\[(?![\da-f]*:))/m;
/** A comment, a TOML section, a string, a mark or a word. */
const TOKEN =
  /#.*|^[ \t]*\[{1,2}[a-z][\w.-]*\]{1,2}[ \t]*$|"[^"\n]*"|'[^'\n]*'|=>|:(?=\s)|[=[\]{}()]|[\w./@-]+(?::[\w./@:-]+)?/gim;
const MAX_DEPTH = 20;

interface Block {
  fields: Map<string, unknown>;
  items: unknown[];
  /** The key that waits for its value. */
  key?: string;
}

/** Tolerates anything between the assignments, because they may be part of a program or of its output. */
export const readAssignments: ListReader = (text) => {
  if (!ASSIGNMENT.test(text)) return undefined;
  const root: Block = { fields: new Map(), items: [] };
  const open = [root];
  const sections = new Map<string, Block[]>();
  const add = (value: unknown) => {
    const block = open.at(-1) ?? root;
    if (block.key === undefined) block.items.push(value);
    else block.fields.set(block.fields.has(block.key) ? `${block.key} ${block.fields.size}` : block.key, value);
    block.key = undefined;
  };
  const close = () => {
    const { fields, items } = open.pop() ?? root;
    // `tolist([…])` is its argument.
    add(
      fields.size > 0
        ? Object.fromEntries(fields)
        : items.length === 1 && typeof items[0] === 'object'
          ? items[0]
          : items,
    );
  };
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    const block = open.at(-1) ?? root;
    if (token.startsWith('#') || (/^\w/.test(token) && text[index + token.length] === '(')) continue;
    if (/^\s*\[+\w/.test(token)) {
      const name = token.replace(/[\s[\]]/g, '').replace(/^.*\./, '');
      const section: Block = { fields: new Map(), items: [] };
      if (sections.get(name)?.push(section) === undefined) sections.set(name, [section]);
      open.splice(0, open.length, section);
    } else if (/^[[{(]$/.test(token)) open.push({ fields: new Map(), items: [] });
    else if (/^[\]})]$/.test(token)) {
      if (open.length > 1) close();
    } else if (/^(?:=>?|:)$/.test(token)) block.key = String(block.items.pop() ?? '');
    else add(token.replace(/^["']|["']$/g, ''));
    if (open.length > MAX_DEPTH) return undefined;
  }
  while (open.length > 1) close();
  for (const [name, blocks] of sections) {
    const values = blocks.map(({ fields }) => Object.fromEntries(fields));
    root.fields.set(name, values.length === 1 ? values[0] : values);
  }
  return readTree(Object.fromEntries(root.fields));
};
