import { expect, it } from 'vitest';
import { formatPlan } from '../../src/plan/render.ts';
import { DETAILS } from './diff-cases.ts';

// After a change of a file on hosts or its reason: npx vitest run test/plan/diff.test.ts -u
it('plans write the files of the text file, for its reasons', async () => {
  const known = new Set<string>();
  const texts = Object.entries(DETAILS).map(([title, [name, make]]) => {
    const plan = make();
    const actions = plan.actions.filter(({ host }) => host === name || host === 'controller');
    const lines = formatPlan({ ...plan, actions }, { diff: true });
    // What an earlier plan has word for word is left out.
    const paragraphs = lines.join('\n').split(/\n\n+/);
    const fresh = paragraphs.filter((each) => !known.has(each));
    for (const each of fresh) known.add(each);
    return [`=== ${title}`, ...fresh].join('\n\n');
  });
  await expect(`${texts.join('\n\n')}\n`).toMatchFileSnapshot('diff.txt');
});
