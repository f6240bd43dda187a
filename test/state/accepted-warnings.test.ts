/** Warnings that were read and accepted with a plan are not repeated by later ones. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { PreflightFinding } from '../../src/plan/finding.ts';
import { selectFindings } from '../../src/plan/groups.ts';
import { AcceptedWarnings } from '../../src/state/accepted-warnings.ts';

let folder: string;
let file: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'accepted-'));
  file = join(folder, 'accepted-warnings.json');
});
afterEach(() => rm(folder, { recursive: true }));

const warning = (host: string, what = `${host} keeps its data in memory.`): PreflightFinding => ({
  id: 'overlay',
  severity: 'warn',
  hosts: [host],
  what,
  why: '',
  remedy: [],
});
const show = async (...findings: PreflightFinding[]) => {
  const plan = await new AcceptedWarnings(file).mark({ findings });
  return selectFindings(plan.findings).map(({ what }) => what);
};

it('leaves out what was accepted, and shows other hosts, other words and what stops', async () => {
  const stop = { ...warning('pi1'), severity: 'stop' as const };
  await new AcceptedWarnings(file).add([warning('pi1'), stop]);
  expect(await show(warning('pi1'), warning('pi2'), warning('pi1', 'pi1 is slow.'), stop)).toEqual([
    'pi2 keeps its data in memory.',
    'pi1 is slow.',
    'pi1 keeps its data in memory.',
  ]);
});

it('shows everything without a usable file, and rewrites it', async () => {
  await writeFile(file, '{"half');
  expect(await show(warning('pi1'))).toEqual(['pi1 keeps its data in memory.']);
  await new AcceptedWarnings(file).add([warning('pi1')]);
  expect(JSON.parse(await readFile(file, 'utf8'))).toHaveLength(1);
  expect(await show(warning('pi1'))).toEqual([]);
});
