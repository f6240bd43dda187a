/** What a user does about a finding: `doctor PROFILE --fix`, then the printed commands, then taking the named change back. */
import { isComplete } from '../../src/doctor/report/placeholders.ts';
import type { Diagnosis } from '../../src/doctor/types.ts';
import { sleep } from '../setup/process.ts';
import { CLI } from './cli.ts';
import type { Host } from './host.ts';
import type { Lab } from './lab.ts';

/** Exit codes of `health`, the best first: healthy, degraded, no quorum. */
const STATES = [0, 3, 1];
const RECOVERY_MS = 8_000;
/** They replace a member or its data for good, and are printed for a lost disk. */
const ONLY_IF_LOST = /^etcd-wizard (?:member|snapshot) /;

/** Agrees to each plan. */
const OWN_COMMAND = `etcd-wizard() { '${process.execPath}' '${CLI}' "$@" --yes; }`;

export interface Patient {
  lab: Lab;
  profile: string;
  host: Host;
  /** Id of the first finding, if the cluster answered its clients all the same: then it has to be gone, too. */
  finding?: string | undefined;
}

export const getState = async ({ lab, profile }: Pick<Patient, 'lab' | 'profile'>): Promise<number> =>
  (await lab.run(['health', profile, '--once', '--json'])).code ?? 1;

async function isWell(patient: Patient): Promise<boolean> {
  if ((await getState(patient)) !== 0) return false;
  return patient.finding === undefined || !(await diagnose(patient)).findings.some(({ id }) => id === patient.finding);
}

export const diagnose = async ({ lab, profile }: Pick<Patient, 'lab' | 'profile'>): Promise<Diagnosis> =>
  JSON.parse((await lab.run(['doctor', profile, '--json'])).stdout) as Diagnosis;

/** A member that was just started needs a moment. */
export async function becomesWell(patient: Patient): Promise<boolean> {
  for (const end = Date.now() + RECOVERY_MS; Date.now() < end; await sleep(500)) if (await isWell(patient)) return true;
  return false;
}

/** @returns its last words, and whether the cluster works less than before */
export async function runFix(patient: Patient): Promise<{ said: string; isWorse: boolean }> {
  const before = await getState(patient);
  const { stderr } = await patient.lab.run(['doctor', patient.profile, '--fix', '--yes']);
  const after = await getState(patient);
  return { said: stderr.trim().split('\n').at(-1) ?? '', isWorse: STATES.indexOf(after) > STATES.indexOf(before) };
}

/** @returns those that a person has to complete */
export async function runPrinted({ lab, host }: Patient, { findings: [first] }: Diagnosis): Promise<string[]> {
  const commands = (first?.fix.commands ?? []).filter((command) => !ONLY_IF_LOST.test(command));
  for (const command of commands.filter(isComplete)) {
    if (command.startsWith('etcd-wizard ')) await lab.controller.exec('sh', ['-c', `${OWN_COMMAND}; ${command}`]);
    else await host.exec(command, { timeoutMs: 20_000 });
  }
  return commands.filter((command) => !isComplete(command));
}
