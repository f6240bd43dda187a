/**
 * The whole matrix, or all slips, started by bench/clients.ts. It installs the clients, then starts itself again without a network.
 * Results, captures and the cases' folders stay beside the bundle.
 */

import { spawnSync } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isolation } from '../../../scripts/test/isolate.mjs';
import { CLI } from '../../lab/cli.ts';
import { etcdBinaries } from '../../setup/etcd.ts';
import { must, run } from '../../setup/process.ts';
import { chooseSeed } from '../measures/random.ts';
import { Certificates } from './certificates.ts';
import { describeSlip, trySlips } from './differential.ts';
import { FAULTS } from './faults.ts';
import { LIBRARIES } from './libraries.ts';
import { inspectCase, listMisses, nameCase, type Result, tryFault } from './matrix.ts';
import { PROGRAMS } from './programs.ts';

export interface Measurement {
  results: Result[];
  /** Wall times of `doctor --client` with the built command. */
  times: number[];
}

const VERSIONS = ['3.5', '3.4'] as const;
/** Failing clients mostly wait for their timeouts. */
const PARALLEL_FAULTS = 6;

const [, , part = '', place, trialIndex] = process.argv;
const self = fileURLToPath(import.meta.url);
const folder = dirname(self);
const selection = new RegExp(process.env.ETCD_WIZARD_TEST_CASES ?? '');
const trials = VERSIONS.flatMap((version) =>
  FAULTS.map((fault) => ({
    version,
    fault,
    clients: [...PROGRAMS, ...LIBRARIES]
      .filter(({ skips = [] }) => !skips.includes(fault.id))
      .filter(({ id }) => selection.test(`${version}/${id}/${fault.id}`)),
  })),
).filter(({ clients }) => clients.length > 0);

async function isolate(): Promise<number> {
  for (const version of VERSIONS) await etcdBinaries(version);
  for (const client of new Set(trials.flatMap(({ clients }) => clients)))
    await client.install(await etcdBinaries('3.5'));
  const [command, ...args] = [...isolation(), process.execPath, self, part, 'isolated'];
  return spawnSync(command, args, { stdio: 'inherit' }).status ?? 1;
}

async function saveCapture(result: Result): Promise<void> {
  const { run, configuration, cell, control, file } = result;
  const path = join(folder, 'captures', nameCase(result));
  await mkdir(dirname(path), { recursive: true });
  const scores = Object.entries({ control, ...cell }).flatMap(([what, score]) =>
    score ? [`${what}: ${score.grade}: ${score.got}`] : [],
  );
  const txt = [file, ...scores, cell?.fix.shown].join('\n');
  const parts = { conf: configuration, txt, ...(cell && { out: run.output, log: run.log }) };
  for (const [extension, text] of Object.entries(parts)) await writeFile(`${path}.${extension}`, text);
}

const getShared = (certificates: Certificates) => ({
  certificates,
  folder: join(folder, 'cases'),
  reusesRuns: process.env.ETCD_WIZARD_TEST_REUSE === '1',
});

const locateResults = (index: number): string => join(folder, 'cases', `results-${index}.json`);

async function saveTrial(certificates: Certificates): Promise<void> {
  const index = Number(trialIndex);
  const results = await tryFault({ ...(trials[index] as (typeof trials)[number]), ...getShared(certificates) });
  for (const result of results) await saveCapture(result);
  await writeFile(locateResults(index), JSON.stringify(results));
}

/** Each fault gets its own process, because a process runs one doctor at a time and uses one core. */
async function tryFaults(): Promise<Result[]> {
  const results: Result[] = [];
  const waiting = trials.entries();
  const work = async (): Promise<void> => {
    for (const [index, { version, fault }] of waiting) {
      const start = Date.now();
      const tryOnce = () => must(process.execPath, [self, 'trial', 'isolated', String(index)], { timeoutMs: 0 });
      // A miss is a result. An error, such as a healthy client's timeout on a busy machine, would end the whole run.
      await tryOnce().catch((error: Error) => {
        console.error(error.message);
        return tryOnce();
      });
      results.push(...JSON.parse(await readFile(locateResults(index), 'utf8')));
      console.error(`etcd ${version}, ${fault.id}: ${Math.round((Date.now() - start) / 1000)} s`);
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_FAULTS }, work));
  return results.sort((a, b) => nameCase(a).localeCompare(nameCase(b)));
}

async function measure(certificates: Certificates): Promise<Measurement> {
  const results = await tryFaults();
  // Timed last and alone: each fault once, with the clients in turn.
  const times: number[] = [];
  for (const [index, trial] of trials.filter(({ version }) => version === trials[0]?.version).entries()) {
    const clients = trial.clients.slice(index % trial.clients.length).slice(0, 1);
    await inspectCase({ ...trial, ...getShared(certificates), clients }, async ({ file, settings }) => {
      times.push((await run(process.execPath, [CLI, 'doctor', '--client', file], { cwd: settings.folder })).elapsedMs);
    });
  }
  return { results, times };
}

async function saveMatrix(certificates: Certificates): Promise<void> {
  const measurement = await measure(certificates);
  const misses = measurement.results.flatMap((result) =>
    listMisses(result).map((miss) => `${nameCase(result)}: ${miss}\n`),
  );
  await writeFile(join(folder, 'misses.txt'), misses.join(''));
  await writeFile(join(folder, 'results.json'), JSON.stringify(measurement));
}

async function saveSlips(certificates: Certificates): Promise<void> {
  const seed = chooseSeed(true);
  const results = await trySlips({
    seed,
    clients: [...new Set(trials.flatMap(({ clients }) => clients))],
    counts: { settings: 30, other: 5, code: 8 },
    certificates,
    folder: join(folder, 'slips'),
    reusesRuns: process.env.ETCD_WIZARD_TEST_REUSE === '1',
  });
  const open = results.filter(({ grade, edit = 'works' }) => grade !== 'right' || edit !== 'works');
  await writeFile(join(folder, 'slips.txt'), `${open.map(describeSlip).join('\n')}\n`);
  await writeFile(join(folder, 'slips.json'), JSON.stringify({ seed, results }));
}

if (place !== 'isolated') process.exit(await isolate());
const scratch = await mkdtemp(join(tmpdir(), 'etcd-wizard-clients-'));
const save = { slips: saveSlips, trial: saveTrial }[part] ?? saveMatrix;
await save(new Certificates(scratch)).finally(() => rm(scratch, { recursive: true }));
