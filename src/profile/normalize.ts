/**
 * Corrects values that a user typed loosely in a profile: "Static Pod" for static-pod, "2379" for a number, "yes" for
 * true. Ambiguous values are left for the schema to refuse.
 */

import type * as z from 'zod';
import { parseYesNo } from '../base/yes-no.ts';
import { profileSchema } from './schema.ts';

type Issue = z.core.$ZodIssue;
type Path = readonly PropertyKey[];

/** Only values that the schema refuses change, so a valid profile stays as it is. @returns a copy */
export function normalizeValues(file: unknown): unknown {
  const copy: unknown = structuredClone(file);
  for (const issue of profileSchema.safeParse(file).error?.issues ?? []) correctIssue(copy, issue, []);
  return copy;
}

function correctIssue(file: unknown, issue: Issue, parentPath: Path): void {
  const path = [...parentPath, ...issue.path];
  if (issue.code === 'invalid_union') {
    for (const inner of issue.errors.flat()) correctIssue(file, inner, path);
    return;
  }
  const parent = path.slice(0, -1).reduce<unknown>((inner, key) => Reflect.get(Object(inner), key), file);
  const key = path.at(-1);
  if (key === undefined || typeof parent !== 'object' || parent === null) return;
  const typedValue: unknown = Reflect.get(parent, key);
  const value = typeof typedValue === 'string' ? interpret(typedValue.trim(), issue) : undefined;
  if (value !== undefined) Reflect.set(parent, key, value);
}

/** The value that the text stands for in the field that the schema refused; undefined if that is unclear. */
function interpret(text: string, issue: Issue): unknown {
  if (issue.code === 'invalid_value') return issue.values.find((each) => toSlug(String(each)) === toSlug(text));
  if (issue.code !== 'invalid_type') return undefined;
  if (issue.expected === 'boolean') return ON_OFF.get(text.toLowerCase()) ?? parseYesNo(text);
  // Only plain digits count: a leading zero may mean octal, and a comma or a point may mean thousands or decimals.
  const isNumber = ['int', 'number'].includes(issue.expected) && /^(?:0|[1-9]\d{0,14})$/.test(text);
  return isNumber ? Number(text) : undefined;
}

const ON_OFF = new Map([
  ['on', true],
  ['off', false],
]);

const toSlug = (text: string): string => text.toLowerCase().replace(/[ _]/g, '-');
