/**
 * Single rules on a healthy cluster in which one thing has changed, most often on pi2. A title that begins with "not:" must keep the
 * rule silent. What the others find is in the file of the rule’s name.
 */
import { expect, it } from 'vitest';
import { broken } from '../break.ts';
import { ANSWERS, DIALS } from './connections.ts';
import { FILES, IN_FORCE } from './hosts.ts';

/** Serial numbers of certificates that each run makes anew. */
const SERIAL = /\b(?:(?:[\dA-F]{2}:){7,}[\dA-F]{2}|[\dA-F]{16,40})\b/gi;

it.each(Object.entries({ answers: ANSWERS, dials: DIALS, file: FILES, 'in-force': IN_FORCE }))(
  'the rules of %s find what the file beside it says, and nothing in similar clusters',
  async (name, groups) => {
    const answers: string[] = [];
    for (const { rule, rows } of groups)
      for (const [title, ...changes] of rows) {
        const evidence = await broken(async (bench) => {
          for (const change of changes) await change(bench);
        });
        const signs = [rule(evidence)].flat();
        expect.soft(signs.length === 0, title).toBe(title.startsWith('not: '));
        const found = signs.map(({ text, ...rest }) => `${text}\n  ${JSON.stringify(rest)}`);
        if (found.length > 0) answers.push(`=== ${title}`, ...new Set(found), '');
      }
    await expect(answers.join('\n').replace(SERIAL, '…')).toMatchFileSnapshot(`${name}.txt`);
  },
);
