/**
 * Single rules on pasted texts. NAME.txt is for src/doctor/rules/NAME.ts, and NAME.answers.txt has all that the rules return.
 * A text stands below "=== RULE reports …" or "=== RULE ignores …". Its neighbours follow below "--- reports …" or "--- ignores …",
 * each with its differences from that text: "old ⇒ new" replaces, "⇒ new" appends, and ⏎ is a line break.
 * After a change: npx vitest run test/doctor/rules/variants -u
 */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { explainText } from '../../../../src/doctor/explain-text.ts';
import { USUAL_SERVICE } from '../../../../src/doctor/fix/service.ts';
import type { Rule, Sign } from '../../../../src/doctor/rules/frame.ts';
import { NOW } from '../../../pki/certificates.ts';

const NAMES = readdirSync(new URL('.', import.meta.url)).flatMap((file) => /^([^.]+)\.txt$/.exec(file)?.[1] ?? []);

function edit(text: string, difference: string): string {
  const [old = '', fresh = ''] = difference.split('⇒').map((each) => each.trim().replace(/ ?⏎ ?/g, '\n'));
  expect(text).toContain(old);
  return old === '' ? `${text}\n${fresh}` : text.replaceAll(old, () => fresh);
}

function writeValue(value: unknown): string {
  if (typeof value === 'function') return writeValue(value(USUAL_SERVICE));
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** One entry for each field. Of the lines that a sign explains, their rows in the text. */
const writeSign = ({ lines, ...sign }: Sign): string[] =>
  Object.entries({ ...sign, ...(lines && { rows: lines.map(({ row }) => row).join(' ') }) }).map(([key, value]) =>
    `  ${key}: ${[value].flat().map(writeValue).join('\n    ')}`.trimEnd(),
  );

/** Fields that are as for the first text are only named. */
function writeDifferences(fields: readonly string[], first: readonly string[]): string[] {
  const same = fields.filter((each) => first.includes(each)).map((each) => each.trim().split(':')[0]);
  return [
    ...fields.filter((each) => !first.includes(each)),
    ...(same.length > 0 ? [`  (same ${same.join(', ')})`] : []),
  ];
}

it.each(NAMES)('the rules of %s answer as in the file beside their texts', async (name) => {
  const rules = await import(`../../../../src/doctor/rules/${name}.ts`);
  const [, ...groups] = readFileSync(new URL(`${name}.txt`, import.meta.url), 'utf8').split(/^(?==== )/m);
  const answers = groups.flatMap((group) => {
    const [, ruleName = '', argument] = /^=== (\w+)(?:\((\w+)\))?/.exec(group) ?? [];
    const rule: Rule = argument === undefined ? rules[ruleName] : rules[ruleName](argument);
    const cases = group.split(/^(?=--- )/m).map((each) => each.trimEnd().split('\n'));
    const original = cases[0]?.slice(1).join('\n') ?? '';
    const written = cases.map(([heading = '', ...rows], index) => {
      const text = index === 0 ? original : rows.reduce(edit, original);
      const signs = [rule(explainText(text, { now: NOW }).evidence)].flat();
      const verb = /\b(?:reports|ignores)\b/.exec(heading)?.[0];
      expect.soft(signs.length === 0 ? 'ignores' : 'reports', `${ruleName} ${heading}`).toBe(verb);
      return { heading, fields: signs.flatMap(writeSign) };
    });
    return written.flatMap(({ heading, fields }, index) =>
      fields.length === 0 ? [] : [heading, ...writeDifferences(fields, index === 0 ? [] : (written[0]?.fields ?? []))],
    );
  });
  await expect(`${answers.join('\n')}\n`).toMatchFileSnapshot(`${name}.answers.txt`);
});
