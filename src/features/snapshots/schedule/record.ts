/**
 * `failed-backups.json`: the hosts whose backups were failing or missing when this computer last read them. The home screen,
 * which opens no SSH connection, shows it. Everything else works without a usable file, or on a full disk.
 */

import { join } from 'node:path';
import * as z from 'zod';
import { formatRelativeTime, formatSome } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { parseJson } from '../../../base/objects.ts';
import type { JobFailure } from '../../../plan/timer-result.ts';
import type { Profile } from '../../../profile/schema.ts';
import { readIfExists, writeJson } from '../../../state/files.ts';

/** By member name. `at` is when it was read, in epoch milliseconds. */
const schema = z.record(z.string(), z.object({ code: z.enum(['missing', 'failing']), at: z.number() }));

/** The cluster's state folder. */
interface State {
  folder: string;
}

/** A host that was read, and its failure if it has one. */
type Reading = readonly [host: string, code: JobFailure['code'] | undefined];

/** This limits writes of unchanged readings: the health pane samples every second. */
const REPEAT_MS = 10 * 60_000;

const getPath = ({ folder }: State): string => join(folder, 'failed-backups.json');

async function read(state: State): Promise<z.infer<typeof schema>> {
  const text = await readIfExists(getPath(state)).catch(() => undefined);
  return schema.safeParse(parseJson(text ?? '')).data ?? {};
}

/** @returns a function that records readings. A host that was not read keeps its entry. */
export function createBackupRecorder(state: State): (readings: readonly Reading[]) => Promise<void> {
  let last = { key: '', at: 0 };
  return async (readings) => {
    const [key, at] = [readings.join(' '), Date.now()];
    if (key === last.key && at - last.at < REPEAT_MS) return;
    last = { key, at };
    const record = await read(state);
    if (readings.every(([host, code]) => code === undefined && record[host] === undefined)) return;
    const entries = readings.map(([host, code]) => [host, code && { code, at }]);
    await writeJson(getPath(state), { ...record, ...Object.fromEntries(entries) }).catch(() => undefined);
  };
}

/** @returns warnings that name the time of the reading, because the hosts may have recovered since */
export async function describeFailedBackups(state: State, { hosts, snapshots }: Profile): Promise<string[]> {
  const record = snapshots ? await read(state) : {};
  return (['failing', 'missing'] as const).flatMap((code) => {
    const names = hosts.map(({ name }) => name).filter((name) => record[name]?.code === code);
    if (names.length === 0) return [];
    const when = formatRelativeTime(Math.min(...names.map((name) => record[name]?.at ?? 0)), Date.now());
    return code === 'failing'
      ? t`backups fail on ${formatSome(names)} (checked ${when})`
      : t`no backups on ${formatSome(names)} (checked ${when})`;
  });
}
