/** What `--json` prints, as a list of fields: so that additions, another order and other texts make no difference. */
import { expect } from 'vitest';
import { Recording } from './recording.ts';

/** A state or an id, for example. */
const FIXED_VALUE = /^[a-z]+([-:][a-z]+)*$/i;

/** Depends on timing, on the user, or on what the doctor learns. */
const VARYING = /^harmless\[\]|^<waiting>|remarks\[\]|\.obstacle|\.under|\.fastestMs/;

/** `members[].latencyMs: number`, `members[].role: string`, and for fixed values `members[].role = leader`. */
function fieldsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return [`${path}: array`, ...value.flatMap((each) => fieldsOf(each, `${path}[]`))];
  if (typeof value === 'string') return [`${path}: string`, ...(FIXED_VALUE.test(value) ? [`${path} = ${value}`] : [])];
  if (typeof value !== 'object' || value === null) return [`${path}: ${value === null ? 'null' : typeof value}`];
  // Events and actions have fields by their kind.
  const { type, kind } = value as Record<string, unknown>;
  const name = [type, kind].find((each) => typeof each === 'string');
  const own = name === undefined ? path : `${path}<${name}>`;
  return Object.entries(value).flatMap(([key, inner]) => fieldsOf(inner, own === '' ? key : `${own}.${key}`));
}

interface Answer {
  code: number | null;
  fields: string[];
}

/** Differences from the release that the changelog declares. */
export interface Breaks {
  /** The present exit code. */
  code?: number;
  /** Fields and fixed values that are gone. */
  fields?: readonly (string | RegExp)[];
}

export class JsonOutput {
  readonly #recording: Recording<Answer>;

  /** @param name path of the recording below this folder */
  constructor(name: string) {
    this.#recording = new Recording(name);
  }

  /** The exit code is the recorded one, and no field or fixed value is missing, apart from `breaks`. */
  check(command: string, code: number | null, stdout: string, breaks: Breaks = {}): void {
    const lines = stdout.split('\n').filter(Boolean);
    const fields = [...new Set(lines.flatMap((line) => fieldsOf(JSON.parse(line))))];
    const present = { code, fields: fields.filter((field) => !VARYING.test(field)) };
    const released = this.#recording.expected(command, present);
    const isDeclared = (field: string) =>
      breaks.fields?.some((each) => (typeof each === 'string' ? each === field : each.test(field)));
    const missing = released.fields.filter((field) => !fields.includes(field) && !isDeclared(field));
    expect.soft({ code, missing }, command).toEqual({ code: breaks.code ?? released.code, missing: [] });
  }
}
