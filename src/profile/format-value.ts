/**
 * Quotes a profile's values and lines in error messages, and hides those that may be secrets. Users do put passwords
 * into profiles, often under field names that they made up, so text with an unknown field name is hidden too.
 */

import * as z from 'zod';
import { cleanLine } from '../base/clean.ts';
import { t } from '../base/language.ts';
import { findNearestName } from '../base/nearest.ts';
import { hasSecret } from '../base/secrets/hide.ts';
import { isSecretName } from '../base/secrets/names.ts';
import { profileSchema } from './schema.ts';

/** One line, at most 60 characters. */
export function formatValue(field: string, value: unknown): string {
  // etcd's cluster token is an identifier, not a secret.
  if (isSecretName(field) && field !== 'etcd.token') return HIDDEN_VALUE;
  if (typeof value === 'string') return formatText(value);
  const text = JSON.stringify(value) ?? String(value);
  return hasSecret(text) || !hasKnownNames(text) ? HIDDEN_VALUE : shorten(cleanLine(text), 60);
}

/** Quotes a line that has a YAML syntax error. */
export const formatLine = (line: string): string => (hasKnownNames(line) ? formatText(line) : HIDDEN_VALUE);

const formatText = (text: string): string =>
  hasSecret(text) ? t`(hidden; it looks like a secret)` : `"${shorten(cleanLine(text), 60)}"`;

export const HIDDEN_VALUE = t`(hidden; profiles must not contain secrets)`;

/**
 * Whether every field name in the text (`ssh: {`, `"ssh":{`, `- ssh:`) is one of the schema's, or a typo of one. The
 * schema's fields hold no secrets, so such text can be shown.
 */
function hasKnownNames(text: string): boolean {
  const names = [...text.slice(0, 2000).matchAll(/(?:^|[\s{[,"'])([\p{L}_][\p{L}\d_-]{1,60})["']?:(?!\/\/)/gu)];
  return names.every(
    ([, name = '']) => getFieldNames().has(name) || findNearestName(name, [...getFieldNames()]) !== undefined,
  );
}

let cachedFieldNames: ReadonlySet<string> | undefined;
const getFieldNames = (): ReadonlySet<string> => {
  cachedFieldNames ??= new Set(collectNames(z.toJSONSchema(profileSchema, { io: 'input', unrepresentable: 'any' })));
  return cachedFieldNames;
};

/** All property names in a JSON Schema, at any depth. */
function collectNames(schema: unknown): string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  return Object.entries(schema).flatMap(([key, inner]) => [
    ...(key === 'properties' ? Object.keys(inner as object) : []),
    ...collectNames(inner),
  ]);
}

export const shorten = (text: string, length: number): string =>
  text.length > length ? `${text.slice(0, length - 1)}…` : text;
