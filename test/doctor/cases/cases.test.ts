/**
 * The doctor's answers, by family of causes. Verdicts and checks are written by hand. After a change of texts, update the summaries
 * with `npx vitest run --project quick test/doctor/cases -u`, and read the diff.
 */
import { describe, expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { NOW } from '../../pki/certificates.ts';
import { type Answer, toAnswer } from '../answer.ts';
import { FAMILIES } from './families.ts';
import { formatVerdict, Summarizer } from './summary.ts';
import { breakLines, formatTextCase, readTextCases, type TextCase } from './text-cases.ts';

const explained = new Map<TextCase, ReturnType<typeof explainText>>();

function explain(each: TextCase): ReturnType<typeof explainText> {
  const result = explained.get(each) ?? explainText(each.text, { now: NOW });
  explained.set(each, result);
  return result;
}

function expectCheck(check: string, answer: Answer): void {
  const [, not, part = '', operator, wanted = ''] = /^(not )?(\w+)(:| ~) (.+)$/.exec(check) ?? [];
  const actual = answer[part as keyof Answer];
  if (actual === undefined) throw new Error(`Invalid check: ${check}`);
  const value = operator === ':' ? actual : [actual].flat().join('\n');
  const assertion = not === undefined ? expect(value, check) : expect(value, check).not;
  if (operator === ':') assertion.toContain(breakLines(wanted));
  else assertion.toMatch(new RegExp(wanted));
}

describe.each(FAMILIES)('%s', (family) => {
  const texts = readTextCases(family);

  it.each(texts.map((each) => [each.verdict, each.title, each] as const))('%s: %s', (verdict, _title, each) => {
    const result = explain(each);
    expect(formatVerdict(result.diagnosis)).toBe(verdict);
    // These texts hold no secret, so nothing may be redacted.
    expect(result.evidence.lines.filter(({ raw }) => raw.includes('left out]'))).toEqual([]);
    for (const check of each.checks) expectCheck(check, toAnswer(result));
  });

  it('gives the recorded answers', async () => {
    const summarizer = new Summarizer();
    const blocks = texts.map((each) => formatTextCase(each, summarizer.summarize(explain(each).diagnosis)));
    await expect(`${blocks.join('\n')}\n`).toMatchFileSnapshot(`${family}.txt`);
  });
});
