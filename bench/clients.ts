/** The doctor with real clients and real TLS faults (test/doctor/clients). A complete run updates the tables in the docs. */
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type { Measurement } from '../test/doctor/clients/main.ts';
import type { Result } from '../test/doctor/clients/matrix.ts';
import { writeSection } from './page.ts';
import { formatTable, type Row, table, timeRow } from './report.ts';

const resolve = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));
/** scripts/bench.mjs bundles the matrix into this folder. */
const FOLDER = '.cache/clients';

const count = <T>(items: readonly T[], test: (item: T) => boolean): number => items.filter(test).length;
export const share = (part: number, whole: number): string =>
  `${part} of ${whole} (${((100 * part) / (whole || 1)).toFixed(1)} %)`;

const listCells = (results: Result[]) => results.flatMap(({ cell }) => cell ?? []);
const listControls = (results: Result[]) => results.flatMap(({ control }) => control ?? []);

function listGoals({ results, times }: Measurement): Row[] {
  const [cells, controls] = [listCells(results), listControls(results)];
  const right = count(cells, ({ checked }) => checked.grade === 'right');
  const wrong = count(cells, ({ output }) => output.grade === 'wrong');
  const open = cells
    .flatMap(({ output, withLog }) => [output, withLog])
    .filter(({ grade }) => !/right|wrong/.test(grade));
  const guided = count(open, ({ hasNextStep }) => hasNextStep);
  const blamed = count(controls, ({ grade }) => grade === 'finding');
  const fixes = cells.filter(({ fix }) => fix.grade !== 'words');
  const working = count(fixes, ({ fix }) => fix.grade === 'works');
  const shown = count(cells, ({ fix }) => fix.isShownInFull);
  const repairs = cells.filter(({ repair }) => repair.grade !== 'out-of-reach');
  const repaired = count(repairs, ({ repair }) => repair.grade === 'works');
  const changed = count(results, ({ isChanged }) => isChanged === true);
  const row = (what: string, measured: string, bar: string, met: boolean): Row => ({ what, measured, bar, met });
  const all = (what: string, part: number, whole: number) => row(what, `${part} of ${whole}`, 'all', part === whole);
  return [
    row('`doctor --client`: right', share(right, cells.length), 'at least 98 %', right >= 0.98 * cells.length),
    row('… findings where the client works', `${blamed} of ${controls.length}`, 'none', blamed === 0),
    all('… the client connects after the printed commands and edits', working, fixes.length),
    all('… the answer has at most 8 lines and shows them', shown, cells.length),
    timeRow(
      '… wall time on loopback',
      times.map((elapsedMs) => ({ elapsedMs })),
    ),
    row(
      '`doctor --client … --fix`, without a profile: the client connects',
      share(repaired, repairs.length),
      'at least 90 %',
      repaired >= 0.9 * repairs.length,
    ),
    row('… working clients that it changed', `${changed} of ${controls.length}`, 'none', changed === 0),
    row(
      '`doctor --explain`, client’s output: confidently wrong',
      share(wrong, cells.length),
      'at most 2 %',
      wrong <= 0.02 * cells.length,
    ),
    all('… open answers that name one deciding step, with or without etcd’s log', guided, open.length),
  ];
}

function formatDetails(results: Result[]): string {
  const cells = listCells(results);
  const inputs = { checked: 'the configuration', output: 'the client’s output', withLog: 'the output and etcd’s log' };
  const byInput = (['checked', 'output', 'withLog'] as const).map((input) => [
    inputs[input],
    ...['right', 'undecided', 'missed', 'unknown', 'wrong'].map((grade) =>
      count(cells, (cell) => cell[input].grade === grade),
    ),
  ]);
  const byClient = [...new Set(results.map(({ client }) => client))].map((id) => {
    const own = listCells(results.filter(({ client }) => client === id));
    return [
      id,
      own.length,
      count(own, ({ checked }) => checked.grade === 'right'),
      ...['works', 'fails', 'words'].map((grade) => count(own, ({ fix }) => fix.grade === grade)),
      `${count(own, ({ repair }) => repair.grade === 'works')} of ${count(own, ({ repair }) => repair.grade !== 'out-of-reach')}`,
      ...['right', 'wrong'].map((grade) => count(own, ({ output }) => output.grade === grade)),
    ];
  });
  return [
    formatTable(['the doctor gets', 'right', 'undecided', 'missed', 'unknown', 'confidently wrong'], byInput),
    formatTable(
      [
        'client',
        'failures',
        'configuration: right',
        'fix works',
        'fix fails',
        'fix in words',
        '`--fix` works',
        'output: right',
        'output: confidently wrong',
      ],
      byClient,
    ),
  ].join('\n\n');
}

/** @returns the folder with its results */
export function runClients(part: 'matrix' | 'slips'): string {
  const { status } = spawnSync(process.execPath, [resolve(`${FOLDER}/main.mjs`), part], { stdio: 'inherit' });
  if (status !== 0) throw new Error(`the ${part} ended with status ${status}`);
  return resolve(FOLDER);
}

export async function clients(): Promise<Row[]> {
  runClients('matrix');
  const measurement: Measurement = JSON.parse(await readFile(resolve(`${FOLDER}/results.json`), 'utf8'));
  const goals = listGoals(measurement);
  const details = formatDetails(measurement.results);
  console.log(
    `${await readFile(resolve(`${FOLDER}/misses.txt`), 'utf8')}\n${details}\n\nEach case: ${FOLDER}/captures`,
  );
  if (process.env.ETCD_WIZARD_TEST_CASES === undefined) await writeSection('clients', `${table(goals)}\n\n${details}`);
  return goals;
}
