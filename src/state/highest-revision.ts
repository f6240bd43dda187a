/** `highest-revision.json`: the highest revision that this computer has seen, and whether the cluster has fallen below it. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { parseJson } from '../base/objects.ts';
import type { RevisionDrop } from '../plan/revision-drop.ts';
import { readIfExists, writeJson } from './files.ts';

const schema = z.object({
  clusterId: z.string(),
  /** The cluster token. Every restore and every new setup replaces it. */
  token: z.string().optional(),
  revision: z.number(),
  /** When it was saved, in epoch milliseconds within the range of a Date. */
  at: z.number().min(0).max(8e15),
  /** The lower revision that was seen afterward, and when. */
  fall: z.object({ revision: z.number(), at: z.number() }).optional(),
});

export type HighestRevision = z.infer<typeof schema>;

/** The cluster's state folder. */
interface State {
  folder: string;
}

const getPath = ({ folder }: State): string => join(folder, 'highest-revision.json');

/** @returns undefined without a usable file */
export async function readHighestRevision(state: State): Promise<HighestRevision | undefined> {
  const text = await readIfExists(getPath(state)).catch(() => undefined);
  return schema.safeParse(parseJson(text ?? '')).data;
}

export const toDrop = (record: HighestRevision | undefined): RevisionDrop | undefined =>
  record?.fall && { from: record.revision, to: record.fall.revision, seenAt: record.at, fellAt: record.fall.at };

/** A full disk must not break a health report. */
export const saveHighestRevision = (state: State, record: HighestRevision): Promise<void> =>
  writeJson(getPath(state), record).catch(() => undefined);

/** The next revision that is seen counts as the highest. */
export const forgetHighestRevision = (state: State): Promise<void> => rm(getPath(state), { force: true });
