/** What a command achieved, read from `--json`, so that a reworded message fails no lab test. */
import { appendFileSync } from 'node:fs';
import { expect } from 'vitest';
import type { ErrorCode } from '../../src/base/errors.ts';
import { listUnmet, type PreflightFinding } from '../../src/plan/finding.ts';
import type { Result } from '../setup/process.ts';
import type { Controller } from './controller.ts';
import { USERS } from './image.ts';
import { eventsOf } from './interruption.ts';
import type { Lab } from './lab.ts';

type Computer = Pick<Controller, 'run'>;

export interface Outcome {
  code: number | null;
  error: { code: ErrorCode; host?: string; step?: string } | undefined;
  findings: PreflightFinding[];
  /** The commands that the error recommends. */
  next: string[];
  output: string;
}

export async function readOutcome(lab: Lab, line: string): Promise<Outcome> {
  const env = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };
  const { code, stdout, stderr } = await lab.run([...line.split(' '), '--json'], { env, timeoutMs: 600_000 });
  const texts = stdout.startsWith('{\n') ? [stdout] : stdout.split('\n').filter(Boolean);
  const documents = texts.map((each) => JSON.parse(each));
  const findings = documents.flatMap((each) => (each.plan ?? each).findings ?? []);
  const error = documents.findLast((each) => each.error)?.error;
  const next = (error?.next ?? []).filter((each: string) => /^(?:ssh|etcd-wizard) /.test(each));
  const log = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (log)
    appendFileSync(log, `\n$ ${line}\n${code} ${findings.map(({ id }) => id)}\n${JSON.stringify(error, null, 1)}\n`);
  return { code, error, findings, next, output: `${line}\n${stdout}${stderr}` };
}

/** Runs a command line that has to end with that exit code. */
export async function expectOutcome(lab: Lab, line: string, code: number): Promise<Outcome> {
  const outcome = await readOutcome(lab, line);
  expect(outcome.code, outcome.output).toBe(code);
  return outcome;
}

export const listIds = ({ findings }: Outcome): string[] => findings.map(({ id }) => id);

/** The findings of a run's first plan. */
export function findingsOf(result: Result): PreflightFinding[] {
  const event = eventsOf(result).find(({ type }) => type === 'plan') ?? expect.fail(`no plan in:\n${result.stdout}`);
  return (event.plan as { findings: PreflightFinding[] }).findings;
}

export const stopsOf = (result: Result): PreflightFinding[] =>
  findingsOf(result).filter(({ severity }) => severity === 'stop');

/** A replay finds that the hosts match the profile. */
export async function expectNothingToDo(computer: Computer, profile: string, ...flags: string[]): Promise<void> {
  const result = await computer.run(['replay', profile, ...flags, '--json']);
  const output = result.stdout + result.stderr;
  expect(result.code, output).toBe(0);
  expect(eventsOf(result).at(-1), output).toMatchObject({ type: 'finished', outcome: 'nothing-to-do' });
  expect(listUnmet({ findings: findingsOf(result) })).toEqual([]);
}

export async function expectHealthy(computer: Computer, profile: string, members = 3): Promise<void> {
  const { stdout, stderr } = await computer.run(['health', profile, '--once', '--json']);
  expect(JSON.parse(stdout), stdout + stderr).toMatchObject({ state: 'healthy', up: members });
}
