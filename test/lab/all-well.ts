/** A healthy cluster is one for `plan`, `replay`, `health` and `doctor` alike: nothing to do, all well, no finding. */
import { expect } from 'vitest';
import type { Diagnosis } from '../../src/doctor/types.ts';
import type { ClusterHealth } from '../../src/health/types.ts';
import { formatFindings, ids } from '../doctor/faults.ts';
import type { Lab } from './lab.ts';

/** @returns what `health` reports */
export async function expectAllWell(lab: Lab, path: string, env: Record<string, string> = {}): Promise<ClusterHealth> {
  const [plan, replay, health, doctor] = await Promise.all([
    lab.run(['plan', path], { env }),
    lab.run(['replay', path], { env }),
    lab.run(['--json', 'health', path, '--once'], { env }),
    lab.run(['--json', 'doctor', path], { env }),
  ]);
  for (const run of [plan, replay])
    expect(run, run.stdout + run.stderr).toMatchObject({ code: 0, stdout: expect.stringContaining('nothing to do') });
  expect(health, health.stdout + health.stderr).toMatchObject({ code: 0 });
  const diagnosis: Diagnosis = JSON.parse(doctor.stdout);
  expect(ids(diagnosis), formatFindings(diagnosis)).toEqual([]);
  expect(diagnosis.unknown.lines).toEqual([]);
  const report: ClusterHealth = JSON.parse(health.stdout);
  // Where this computer reaches members only through SSH, both report it with the same sentence.
  expect(report.remarks).toEqual(expect.arrayContaining(diagnosis.gaps));
  return report;
}

/** Each run sees the traffic of those before it in the logs. Runs with only `--ssh` have no certificate. */
export async function expectQuietDoctor(lab: Lab, path: string, rounds = 3): Promise<void> {
  for (let round = 0; round < rounds; round++)
    for (const target of [['--ssh', `pi@${lab.host(0).sshAddress}`], [path]]) {
      const { code, stdout, stderr } = await lab.run(['--json', 'doctor', ...target]);
      const diagnosis: Diagnosis = JSON.parse(stdout);
      expect(ids(diagnosis), `${target}: ${formatFindings(diagnosis)}`).toEqual([]);
      expect(diagnosis.unknown.lines).toEqual([]);
      expect(code, stderr).toBe(0);
    }
}
