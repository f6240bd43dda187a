/** Validates a value read from YAML and fills in the defaults, or lists all its problems. */

import * as z from 'zod';
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { findNearestName } from '../base/nearest.ts';
import { isObject } from '../base/objects.ts';
import { hasOwnAuthority } from './authority.ts';
import { checkAcrossFields } from './cross-check.ts';
import { usesKubeadmLayout } from './kubeadm.ts';
import { listReleaseArchives } from './releases.ts';
import type { Parsed, ParseResult, Profile, ProfileProblem } from './schema.ts';
import { formatField, profileSchema, SCHEMA_VERSION } from './schema.ts';
import { snapshots } from './snapshots-schema.ts';
import { getDefaultDays } from './validity.ts';

export function parseProfile(value: unknown): ParseResult {
  const parsed = profileSchema.safeParse(value);
  if (parsed.success) {
    const problems = checkAcrossFields(parsed.data);
    return problems.length > 0 ? { ok: false, problems } : { ok: true, profile: withDefaults(parsed.data) };
  }
  // Reports only the first broken rule for each field.
  const byField = new Map<string, ProfileProblem>();
  for (const problem of parsed.error.issues.flatMap((issue) => toProblems(issue, value)))
    if (!byField.has(problem.field)) byField.set(problem.field, problem);
  const problems = [...byField.values()];
  // To report errors across fields in the same run, the profile is parsed again without its invalid values.
  const remainder = profileSchema.safeParse(removeInvalid(value, problems));
  const isNew = ({ field }: ProfileProblem) =>
    !problems.some((known) => field.startsWith(known.field) || known.field.startsWith(field));
  if (remainder.success) problems.push(...checkAcrossFields(remainder.data).filter(isNew));
  return { ok: false, problems };
}

/** Parses settings that were applied. They state every default, so without `snapshots` the cluster has no backups yet. */
export function parseApplied(value: unknown): ParseResult {
  if (!isObject(value) || value.snapshots !== undefined) return parseProfile(value);
  const parsed = parseProfile({ ...value, snapshots: false });
  if (parsed.ok) delete parsed.profile.snapshots;
  return parsed;
}

function withDefaults(parsed: Parsed): Profile {
  const kubeadmLayout = usesKubeadmLayout(parsed);
  const { install, version, archives } = parsed.etcd;
  return {
    ...parsed,
    addressing: parsed.addressing ?? (parsed.hosts.every((each) => each.dnsNames.length > 0) ? 'dns' : 'ip'),
    etcd: {
      ...parsed.etcd,
      archives: install === 'archive' && archives.length === 0 && version ? listReleaseArchives(version) : archives,
      dataDir: parsed.etcd.dataDir ?? (kubeadmLayout ? '/var/lib/etcd' : `/var/lib/etcd/${parsed.name}`),
    },
    // kubeadm has one etcd CA. With two, a client certificate is not accepted on the peer port.
    ca: {
      ...parsed.ca,
      peers: parsed.ca.peers ?? (hasOwnAuthority(parsed) && !kubeadmLayout ? 'separate' : 'same'),
    },
    certificates: {
      ...parsed.certificates,
      validityDays: parsed.certificates.validityDays ?? getDefaultDays(hasOwnAuthority(parsed)),
      directory: parsed.certificates.directory ?? (kubeadmLayout ? '/etc/kubernetes/pki' : '/etc/etcd/ssl'),
    },
  };
}

function toProblems(issue: z.core.$ZodIssue, value: unknown): ProfileProblem[] {
  const path = issue.path.filter((key) => typeof key !== 'symbol');
  const problem = (where: (string | number)[], expected: string) => ({
    path: where,
    field: formatField(where),
    value: getValueAt(value, where),
    expected,
  });
  // The section may be a boolean, too. The errors of its fields say more than that neither form fits.
  if (issue.code === 'invalid_union' && path.join() === 'snapshots')
    return (issue.errors[0] ?? []).flatMap((inner) => toProblems({ ...inner, path: [...path, ...inner.path] }, value));
  if (issue.code === 'unrecognized_keys') {
    const known = listFields(path);
    return issue.keys.map((key) => {
      const similarName = findNearestName(key, known);
      const hint = similarName === undefined ? t`see docs/profile.md` : t`did you mean ${similarName}?`;
      return {
        ...problem([...path, key], t`a known field name; ${hint}`),
        ...(similarName === undefined && { isUnknown: true as const }),
      };
    });
  }
  return [problem(path, `${describeExpected(issue, path)}${explainQuotes(issue, getValueAt(value, path))}`)];
}

/** The schema's own message, or a better one in place of zod's defaults, which do not say what belongs in the field. */
function describeExpected(issue: z.core.$ZodIssue, path: readonly (string | number)[]): string {
  if (issue.code === 'invalid_type' && issue.message.startsWith('Invalid')) return describeType(issue.expected, path);
  if (issue.code === 'too_big' && issue.origin === 'array' && issue.message.startsWith('Too big'))
    return t`at most ${Number(issue.maximum)} items`;
  return issue.message;
}

/** YAML distinguishes a number from a string by quotes, which an error message does not show. */
function explainQuotes(issue: z.core.$ZodIssue, value: unknown): string {
  const expectsText = issue.code === 'invalid_type' && issue.expected === 'string';
  // A message that contains a quoted number, such as "3.5.16", already shows that quotes are needed.
  if (expectsText && (typeof value === 'number' || typeof value === 'boolean') && !/"\d/.test(issue.message))
    return t`, in quotes: "${value}"`;
  return '';
}

const listFields = (path: readonly (string | number)[]): string[] => Object.keys(getShape(path));

/** Fields without a default. */
const listRequiredFields = (path: readonly (string | number)[]): string[] =>
  Object.entries(getShape(path)).flatMap(([name, field]) => (field.safeParse(undefined).success ? [] : [name]));

/** The schemas of the fields of the object at this path; empty if there is no object. */
function getShape(path: readonly (string | number)[]): Readonly<Record<string, z.ZodType>> {
  const unwrapOptional = (schema: unknown): unknown =>
    schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault
      ? unwrapOptional(schema.unwrap())
      : schema;
  const schemaAtPath = path.reduce<unknown>((schema, key) => {
    if (schema === profileSchema && key === 'snapshots') return snapshots;
    if (schema instanceof z.ZodArray) return unwrapOptional(schema.element);
    return schema instanceof z.ZodObject ? unwrapOptional(schema.shape[key]) : undefined;
  }, profileSchema);
  return schemaAtPath instanceof z.ZodObject ? schemaAtPath.shape : {};
}

function describeObject(path: readonly (string | number)[]): string {
  const required = formatList(listRequiredFields(path));
  if (path.length === 0) return t`the fields ${required}`;
  return required === '' ? t`fields, indented below it` : t`${required}, indented below it`;
}

function describeType(type: string, path: readonly (string | number)[]): string {
  const descriptions: Record<string, string> = {
    object: describeObject(path),
    array: t`a list`,
    record: t`fields, indented below it`,
    boolean: t`true or false`,
    string: t`text`,
    number: t`a number`,
  };
  return descriptions[type] ?? type;
}

const getValueAt = (value: unknown, path: readonly (string | number)[]): unknown =>
  path.reduce<unknown>(
    (inner, key) =>
      typeof inner === 'object' && inner !== null ? (inner as Record<string | number, unknown>)[key] : undefined,
    value,
  );

/**
 * A copy without the invalid values. Required fields get placeholders that conflict with nothing, such as RFC 5737
 * addresses.
 */
function removeInvalid(value: unknown, problems: readonly ProfileProblem[]): unknown {
  const copy: unknown = structuredClone(value);
  for (const { path, field } of problems) {
    const parent = getValueAt(copy, path.slice(0, -1));
    const key = path.at(-1);
    if (typeof parent !== 'object' || parent === null || key === undefined) continue;
    const placeholder = findPlaceholder(field, path);
    if (placeholder === undefined) Reflect.deleteProperty(parent, key);
    else Reflect.set(parent, key, placeholder);
  }
  return copy;
}

/** A valid value for a required field; undefined for a field that can be removed instead. */
function findPlaceholder(field: string, [, hostIndex]: readonly (string | number)[]): string | number | undefined {
  if (/^hosts\[\d+\]\.name$/.test(field)) return `host-${hostIndex}`;
  if (/^hosts\[\d+\]\.address$/.test(field)) return `192.0.2.${hostIndex}`;
  return { schemaVersion: SCHEMA_VERSION, name: 'name' }[field];
}
