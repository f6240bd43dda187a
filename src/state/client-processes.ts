/** `client-processes.json`: whether running clients had read their current CA file when they were last seen. */
import { join } from 'node:path';
import * as z from 'zod';
import { consumerKind } from '../profile/schema.ts';
import { readJson, writeJson } from './files.ts';

const schema = z.array(
  z.object({
    /** The client program, such as k3s. */
    kind: consumerKind,
    host: z.string(),
    /** Fingerprints in its CA file. */
    cas: z.array(z.string()),
    /** When that file last gained a CA, in epoch milliseconds. Removing one needs no restart. */
    gainedAt: z.number(),
    /**
     * `current` or `stale`: the process started after or before `gainedAt`. `unknown`: the host's clock is too far off
     * to tell.
     */
    status: z.enum(['stopped', 'current', 'stale', 'unknown']),
    seenAt: z.number(),
  }),
);

export type ClientProcess = z.output<typeof schema>[number];

const isList = (value: unknown): value is ClientProcess[] => schema.safeParse(value).success;
const getPath = ({ folder }: { folder: string }): string => join(folder, 'client-processes.json');

/** A damaged file counts as empty, because the next run measures again. */
export const readClientProcesses = async (state: { folder: string }): Promise<ClientProcess[]> =>
  (await readJson(getPath(state), isList).catch(() => undefined)) ?? [];

/** Replaces the records of the same programs and hosts. */
export async function saveClientProcesses(state: { folder: string }, seen: readonly ClientProcess[]): Promise<void> {
  if (seen.length === 0) return;
  const before = await readClientProcesses(state);
  const others = before.filter((old) => !seen.some(({ kind, host }) => kind === old.kind && host === old.host));
  await writeJson(getPath(state), [...others, ...seen], 2);
}
