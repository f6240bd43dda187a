/** Runs clients against one fault, and has each case scored. */
import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheFolder } from '../../setup/cache.ts';
import { type EtcdVersion, etcdBinaries } from '../../setup/etcd.ts';
import { type Case, type ClientRun, type Member, runClient, startMember, writeCase } from './cases.ts';
import type { Certificates } from './certificates.ts';
import type { Client } from './client.ts';
import type { Fault } from './faults.ts';
import {
  type FixScore,
  type Grade,
  type RepairScore,
  runRepair,
  type Score,
  scoreConfiguration,
  scoreControl,
  scoreFix,
  scoreRepair,
  scoreText,
  type TextScore,
} from './score.ts';

export interface Trial {
  version: EtcdVersion;
  fault: Fault;
  clients: Client[];
  certificates: Certificates;
  /** Gets a folder for each case. */
  folder: string;
  /** Takes the clients' runs from the cache where their configuration is the same. The doctor always runs. */
  reusesRuns?: boolean;
}

export interface Result {
  version: EtcdVersion;
  client: string;
  fault: Fault;
  file: string;
  configuration: string;
  run: ClientRun;
  /** If the client works, also in spite of a fault. */
  control?: Score<'clean' | 'finding'>;
  /** `--fix` has changed a file of a client that works. */
  isChanged?: boolean;
  /** If it fails. */
  cell?: { checked: Score<Grade>; output: TextScore; withLog: TextScore; fix: FixScore; repair: RepairScore };
}

const hash = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12);

/** @param mustWork a failure is not recorded: it may come from a timeout on a busy machine */
async function findRun(subject: Case, commands: string, mustWork: boolean, reusesRuns = false): Promise<ClientRun> {
  const { member, client, file, settings } = subject;
  const recipe = [member.version, member.fault, client.id, await readFile(file, 'utf8'), commands];
  const folder = join(cacheFolder, 'client-runs');
  const path = join(folder, hash(JSON.stringify(recipe).replaceAll(settings.folder, '')));
  const recorded = reusesRuns ? await readFile(path, 'utf8').catch(() => undefined) : undefined;
  if (recorded !== undefined) return JSON.parse(recorded);
  const result = await runClient(subject);
  await mkdir(folder, { recursive: true });
  if (result.works || !mustWork) await writeFile(path, JSON.stringify(result));
  return result;
}

async function readFiles({ settings: { folder } }: Case): Promise<string> {
  const files = (await readdir(folder, { withFileTypes: true })).filter((each) => each.isFile());
  return hash(await Promise.all(files.map(async ({ name }) => [name, await readFile(join(folder, name), 'utf8')])));
}

async function score(subject: Case, run: ClientRun, { reusesRuns }: Trial): Promise<Result> {
  const { member, client, file } = subject;
  const about = { version: member.version, client: client.id, fault: member.fault, file, run };
  const configuration = await readFile(file, 'utf8');
  if (run.works) {
    const [control, before] = [await scoreControl(subject), await readFiles(subject)];
    await runRepair(subject);
    return { ...about, configuration, control, isChanged: (await readFiles(subject)) !== before };
  }
  if (member.fault.cause === undefined) throw new Error(`${client.id} fails with ${member.fault.id}:\n${run.output}`);
  const cell = {
    checked: await scoreConfiguration(subject),
    output: await scoreText(subject, run.output),
    withLog: await scoreText(subject, `${run.output}\n${run.log}`),
    fix: await scoreFix(subject, (commands) => findRun(subject, commands, true, reusesRuns)),
  };
  const fresh = await writeCase(subject, subject.settings.folder);
  const repair = await scoreRepair(fresh, () => runClient(fresh));
  return { ...about, configuration, cell: { ...cell, repair } };
}

async function withMember<T>(trial: Trial, work: (member: Member) => Promise<T>): Promise<T> {
  const member = await startMember(trial, await etcdBinaries(trial.version));
  try {
    return await work(member);
  } finally {
    member.etcd.child.kill('SIGKILL');
    await member.etcd.done;
  }
}

async function prepareCase({ version, fault, folder }: Trial, member: Member, client: Client): Promise<Case> {
  const launch = await client.install(await etcdBinaries(version));
  if (launch === undefined) throw new Error(`${client.id} is not available on this machine`);
  // The path is in error messages, so it must not give the fault or the client away.
  return writeCase({ member, client, launch }, join(folder, hash([version, fault.id, client.id])));
}

/** Builds each case, without running its client or scoring it. */
export const inspectCase = (trial: Trial, inspect: (subject: Case) => Promise<void>): Promise<void> =>
  withMember(trial, async (member) => {
    for (const client of trial.clients) await inspect(await prepareCase(trial, member, client));
  });

export function tryFault(trial: Trial): Promise<Result[]> {
  const { fault, reusesRuns } = trial;
  return withMember(trial, async (member) => {
    // The clients come first, so that the doctor's connections are not in etcd's log.
    const runs: [Case, ClientRun][] = [];
    for (const client of trial.clients) {
      const subject = await prepareCase(trial, member, client);
      runs.push([subject, await findRun(subject, '', fault.cause === undefined, reusesRuns)]);
    }
    const results: Result[] = [];
    for (const [subject, run] of runs) {
      results.push(await score(subject, run, trial));
      await member.restoreFault();
    }
    return results;
  });
}

export const nameCase = ({ version, client, fault }: Result): string => `${version}/${client}/${fault.id}`;

/** What falls short of the goals, one line each. @param withOutput also for the answers to the client's output */
export function listMisses(result: Result, withOutput = true): string[] {
  const { control, cell } = result;
  const misses: string[] = [];
  const add = (what: string, { got }: { got: string }) => misses.push(`${what}: ${got.split('\n')[0]}`);
  if (control?.grade === 'finding') add('finding although the client works', control);
  if (result.isChanged) misses.push('--fix changed a client that works');
  if (cell === undefined) return misses;
  if (cell.repair.grade === 'fails') add('--fix fails', cell.repair);
  const expected = `expected ${result.fault.cause}`;
  if (cell.checked.grade !== 'right') add(`configuration, ${cell.checked.grade}, ${expected}`, cell.checked);
  else if (cell.fix.grade === 'fails') add('fix fails', cell.fix);
  else if (!cell.fix.isShownInFull) add('text is too long or lacks a step', cell.fix);
  if (!withOutput) return misses;
  for (const [what, text] of Object.entries({ output: cell.output, 'output and log': cell.withLog })) {
    if (text.grade === 'wrong' || text.grade === 'missed') add(`${what}, ${text.grade}, ${expected}`, text);
    else if (text.grade !== 'right' && !text.hasNextStep) add(`${what}, ${text.grade} without a deciding step`, text);
  }
  return misses;
}
