/** The result of a command with `--json`, for assertions on ids and codes. */
import { appendFileSync } from 'node:fs';
import { expect } from 'vitest';
import type { ErrorCode } from '../../src/base/errors.ts';
import type { PreflightFinding } from '../../src/plan/finding.ts';
import { USERS } from './image.ts';
import type { Lab } from './lab.ts';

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
