/**
 * Single rules on pasted texts. NAME.txt has texts for src/doctor/rules/NAME.ts, each below "=== RULE: what it is", or below
 * "=== not RULE: what it is" if the rule must be silent. Rows "old ⇒ new" stand for the last whole text with these changes; without
 * "old" they add to it, and ⏎ is a line break. NAME.answers.txt has what the rules find.
 * After a change: npx vitest run test/doctor/rules/signs -u
 */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { explainText } from '../../../../src/doctor/explain-text.ts';
import { USUAL_SERVICE } from '../../../../src/doctor/fix/service.ts';
import { byLines, type Rule, type Sign } from '../../../../src/doctor/rules/frame.ts';
import { getStepText, type LineRule, type Observation } from '../../../../src/doctor/types.ts';

const FILES = readdirSync(new URL('.', import.meta.url)).flatMap((name) => /^([^.]+)\.txt$/.exec(name)?.[1] ?? []);

function applyChanges(whole: string, changes: string): string {
  return changes.split('\n').reduce((text, row) => {
    const [before = '', after = ''] = row.split(/ ?⇒ ?/).map((each) => each.replaceAll('⏎', '\n'));
    expect(text).toContain(before);
    return before === '' ? `${text}\n${after}` : text.replaceAll(before, () => after);
  }, whole);
}

function readCases(name: string): { heading: string; text: string }[] {
  const parts = readFileSync(new URL(`${name}.txt`, import.meta.url), 'utf8').split(/^=== /m);
  let whole = '';
  return parts.slice(1).map((part) => {
    const end = part.indexOf('\n');
    const body = part.slice(end + 1).trimEnd();
    if (!body.includes('⇒')) whole = body;
    return { heading: part.slice(0, end), text: body === whole ? whole : applyChanges(whole, body) };
  });
}

type Found = Partial<Sign> & Partial<Pick<Observation, 'evidence' | 'steps'>>;

/** @param written long sentences of the answers above, of which the beginning is enough */
function writeSign(found: Found, written: Set<string>): string[] {
  const { title, text, evidence, steps, words, commands, lines, ...rest } = found;
  const fix = [words ?? steps?.words ?? [], commands ?? steps?.commands ?? []].flat().map(getStepText);
  const sentences = [
    ...(title === undefined ? [] : [title]),
    ...[text ?? evidence ?? []].flat().map((each) => `  < ${each}`),
    ...fix.map((step) => `  > ${typeof step === 'function' ? step(USUAL_SERVICE) : step}`),
  ].map((row) => {
    const isRepeated = written.has(row) && row.length > 70;
    written.add(row);
    return isRepeated ? `${row.slice(0, 60)}…` : row;
  });
  return [...sentences, `  ${JSON.stringify({ ...rest, rows: lines?.map(({ row }) => row) })}`];
}

it.each(FILES)('the rules of %s find what the file beside it says, and nothing in similar texts', async (name) => {
  const rules: Record<string, Rule | LineRule> = await import(`../../../../src/doctor/rules/${name}.ts`);
  const written = new Set<string>();
  const answers = readCases(name).flatMap(({ heading, text }) => {
    const [, not, id = ''] = /^(not )?(\w+):/.exec(heading) ?? [];
    const rule = rules[id];
    if (rule === undefined) throw new Error(`No such rule: ${heading}`);
    const signs = [(typeof rule === 'function' ? rule : byLines([rule]))(explainText(text).evidence)].flat();
    expect.soft(signs.length === 0, heading).toBe(not !== undefined);
    return signs.length === 0 ? [] : [`=== ${heading}`, ...signs.flatMap((sign) => writeSign(sign, written)), ''];
  });
  await expect(answers.join('\n')).toMatchFileSnapshot(`${name}.answers.txt`);
});
