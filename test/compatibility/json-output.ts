/** What `--json` prints, as a list of fields: so that additions, another order and other texts make no difference. */
import { expect } from 'vitest';
import { LATER_RELEASES, Recording } from './recording.ts';

/** A state or an id, for example. */
const FIXED_VALUE = /^[a-z]+([-:][a-z]+)*$/i;

/** Depends on timing, on the user, or on what the doctor learns. */
const VARYING = /^harmless\[\]|^<waiting>|remarks\[\]|\.obstacle|\.under/;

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

export class JsonOutput {
  readonly #first: Recording<Answer>;
  readonly #later: Recording<Answer>[];

  /** @param name file of the recording */
  constructor(name: string) {
    this.#first = new Recording(name);
    this.#later = LATER_RELEASES.map((commit) => new Recording(`output-${commit}/${name}`));
  }

  /**
   * The exit code is the recorded one, and no field or fixed value is missing.
   * @param corrected fields that only a wrong result of the first release had
   */
  check(command: string, code: number | null, stdout: string, corrected: readonly string[] = []): void {
    const lines = stdout.split('\n').filter(Boolean);
    const fields = [...new Set(lines.flatMap((line) => fieldsOf(JSON.parse(line))))];
    const present = { code, fields: fields.filter((field) => !VARYING.test(field)) };
    const first = this.#first.expected(command, present);
    const later = this.#later.map((each) => each.expected(command, present));
    for (const answer of [first, ...later]) expect(code, stdout).toBe(answer.code);
    const released = [
      ...first.fields.filter((field) => !corrected.includes(field)),
      ...later.flatMap((each) => each.fields),
    ];
    expect(released.filter((field) => !fields.includes(field))).toEqual([]);
  }
}
