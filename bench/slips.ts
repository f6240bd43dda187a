/** The doctor against real programs, on configurations with everyday slips. A complete run updates the table in the docs. */
import { readFile } from 'node:fs/promises';
import type { SlipGroup, SlipResult } from '../test/doctor/clients/differential.ts';
import { runClients, share } from './clients.ts';
import { writeSection } from './page.ts';
import { formatTable, type Row } from './report.ts';

const GROUPS: Record<SlipGroup, string> = {
  settings: 'a program’s etcd settings',
  other: 'its other lines',
  code: 'source code that uses a library',
};

const BARS = [
  ['false all-clears', 1, ({ grade }) => grade === 'false all-clear'],
  ['false alarms', 1, ({ grade }) => grade === 'false alarm'],
  ['could not check', 10, ({ grade }) => grade === 'unchecked'],
  ['edits that make it worse', 0, ({ edit }) => edit === 'worse'],
] satisfies [what: string, percent: number, test: (result: SlipResult) => boolean][];

function formatGroup(title: string, results: readonly SlipResult[]): (string | number)[] {
  const edits = results.filter(({ edit }) => edit !== undefined);
  const working = edits.filter(({ edit }) => edit === 'works');
  const counts = BARS.map(([, , test]) => results.filter(test).length);
  return [title, results.length, ...counts, `${working.length} of ${edits.length}`];
}

export async function slips(): Promise<Row[]> {
  const folder = runClients('slips');
  const text = await readFile(`${folder}/slips.json`, 'utf8');
  const { seed, results }: { seed: number; results: SlipResult[] } = JSON.parse(text);
  const groups = Object.entries(GROUPS).map(([id, title]) =>
    formatGroup(
      title,
      results.filter(({ group }) => group === id),
    ),
  );
  const head = [`slip in (seed ${seed})`, 'cases', ...BARS.map(([what]) => what), 'edits that fix it'];
  const details = formatTable(head, [...groups, formatGroup('all', results)]);
  console.log(`${details}\n\nEach miss: ${folder}/slips.txt\n`);
  if (process.env.ETCD_WIZARD_TEST_CASES === undefined) await writeSection('slips', details);
  return BARS.map(([what, percent, test]) => {
    const { length } = results.filter(test);
    const met = 100 * length <= percent * results.length;
    return { what, measured: share(length, results.length), bar: `at most ${percent} %`, met };
  });
}
