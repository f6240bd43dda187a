// The small changes that can be made to a source file, one at a time. Texts, types, patterns and imports stay as they are.
import { parseSync, visitorKeys } from 'oxc-parser';

const OPPOSITES = { '===': '!==', '!==': '===', '<': '>=', '>=': '<', '>': '<=', '<=': '>', '&&': '||', '||': '&&' };
/** Without them lists and texts stay whole, or in their order. */
const METHODS = /^(?:filter|sort|toSorted|reverse|toReversed|trim|trimEnd|slice|toLowerCase)$/;
const TESTS = /^(?:filter|some|every|find|findIndex|findLast)$/;

const methodOf = ({ type, callee }) =>
  type === 'CallExpression' && callee.type === 'MemberExpression' && !callee.computed ? callee.property.name : '';

/** @returns {string | undefined} what stands in the node's place */
function changeOf(node, parent, show) {
  const { type, operator } = node;
  if (type in { BinaryExpression: 0, LogicalExpression: 0 } && operator in OPPOSITES)
    return `(${show(node.left)}) ${OPPOSITES[operator]} (${show(node.right)})`;
  if (operator === '??') return show(node.left);
  if (type === 'Literal' && typeof node.value === 'number') return String(node.value + 1);
  if (METHODS.test(methodOf(node))) return show(node.callee.object);
  if (type === 'AwaitExpression') return show(node.argument);
  const isCondition = parent.test === node || (parent.type === 'LogicalExpression' && parent.left === node);
  if (isCondition && parent.operator !== '??') return `!(${show(node)})`;
  if (!/^(?:Identifier|MemberExpression|CallExpression|TemplateLiteral)$/.test(type)) return undefined;
  if (parent.type === 'ArrowFunctionExpression' && parent.body === node && TESTS.test(parent.usedBy))
    return `!(${show(node)})`;
  const isValue =
    (parent.type === 'Property' && parent.value === node && !parent.shorthand && !parent.isPattern) ||
    parent.type === 'TemplateLiteral' ||
    parent.type === 'ReturnStatement';
  return isValue ? "''" : undefined;
}

/**
 * @param {string} path @param {string} source
 * @returns {{ start: number, end: number, line: number, text?: string }[]} without `text` a statement is left out
 */
export function listChanges(path, source) {
  const changes = [];
  const show = ({ start, end }) => source.slice(start, end);
  const add = ({ start, end }, text) =>
    changes.push({ start, end, line: source.slice(0, start).split('\n').length, text });
  const visit = (node, parent) => {
    if (/^(?:TS(?!As|NonNull|Satisfies)|Import|Export(?:All|Specifier))/.test(node.type)) return;
    for (const key of visitorKeys[node.type] ?? []) {
      if (/^(?:typeAnnotation|typeArguments|typeParameters|returnType)$/.test(key)) continue;
      for (const child of [node[key]].flat()) {
        if (!child) continue;
        if (node.type === 'CallExpression') child.usedBy = methodOf(node);
        if (node.type === 'ObjectPattern') child.isPattern = true;
        // `a?.b.c` is one expression: nothing can stand in the place of `a?.b`.
        if (node.type === 'ChainExpression') child.isChained = true;
        else if (node.isChained && (key === 'object' || key === 'callee')) child.isChained = child.isLink = true;
        visit(child, node);
      }
    }
    if (node.type === 'ExpressionStatement') add(node, undefined);
    else if (parent !== undefined && !node.isLink && (parent.key !== node || parent.computed)) {
      const text = changeOf(node, parent, show);
      if (text !== undefined) add(node, text);
    }
  };
  visit(parseSync(path, source).program, undefined);
  return changes;
}

/** The source with changes that do not overlap. Each is made while `isMutated(ID)` says so. */
export const withSwitches = (source, changes) =>
  changes
    .toSorted((a, b) => b.start - a.start)
    .reduce((text, { id, start, end, text: other }) => {
      const original = source.slice(start, end);
      const switched =
        other === undefined
          ? `{ if (!isMutated(${id})) { ${original} } }`
          : `(isMutated(${id}) ? ${other} : ${original})`;
      return text.slice(0, start) + switched + text.slice(end);
    }, source);
