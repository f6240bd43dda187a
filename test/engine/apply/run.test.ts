/** What runs on hosts, step by step. */
import { expect, it } from 'vitest';
import { record } from './recorded-run.ts';
import { RUNS } from './runs.ts';

// After a change of what runs there: npx vitest run test/engine/apply/run.test.ts -u
it('each kind of run has the commands of the file', async () => {
  const known = new Set<string>();
  const runs = await Promise.all(
    Object.entries(RUNS).map(async ([title, make]) => [`=== ${title}`, ...(await record(make())), '']),
  );
  const lines = runs.flat().map((line) => {
    const at = line.indexOf('\n');
    const details = line.slice(at);
    if (at < 0 || !known.has(details)) {
      known.add(details);
      return line;
    }
    return `${line.slice(0, at)}\n    (as above)`;
  });
  await expect(lines.join('\n')).toMatchFileSnapshot('run.txt');
});
