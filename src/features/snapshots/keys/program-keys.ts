/** The keys in a snapshot by which known programs recognize their data. */
import type { ProgramKeys } from '../../handoff/connect/program.ts';
import { PROGRAMS } from '../../handoff/connect/programs.ts';
import type { KeySource } from './snapshot-keys.ts';

export const PROGRAM_DATA = Object.values(PROGRAMS).flatMap(({ data }) => data ?? []);

/** Enough to recognize a value. */
const VALUE_BYTES = 512;

export const isProgramKey = (name: string): boolean => PROGRAM_DATA.some(({ keys }) => keys.test(name));

/** @returns `stale`: the keys that must not come back @throws WizardError `bad-input` for a damaged file */
export async function readProgramKeys(source: KeySource): Promise<{ keys: ProgramKeys; stale: string[] }> {
  const keys = new Map<string, string>();
  for (const name of source.table.keys())
    if (isProgramKey(name)) keys.set(name, (await source.read(name)).value.toString('latin1', 0, VALUE_BYTES));
  return { keys, stale: PROGRAM_DATA.flatMap((data) => data.listStaleKeys?.(keys) ?? []) };
}
