/** Reads the revision of a data directory from a few pages of its database. It writes nothing, and etcd may be running or stopped. */

import { cleanLine } from '../base/clean.ts';
import { asWizardError } from '../base/errors.ts';
import { BoltError } from '../etcd/bolt.ts';
import { readSnapshotContent } from '../etcd/snapshot-file.ts';
import { readDatabasePages } from '../hosts/database-pages.ts';
import type { Transport } from '../hosts/transport.ts';
import type { DataReading } from '../plan/data-losses.ts';

const MAX_REASON_LENGTH = 200;

/** @returns undefined if there is no data @throws WizardError `interrupted` */
export async function readDatabase(
  transport: Transport,
  dataDir: string,
  signal: AbortSignal,
): Promise<DataReading | undefined> {
  const { host } = transport;
  try {
    const content = await readDatabasePages(transport, dataDir, readSnapshotContent, signal);
    return content && { host, content };
  } catch (thrown) {
    return toUnread(host, thrown);
  }
}

/**
 * Turns an error into a reading that says why the host's data could not be read.
 * @throws WizardError `interrupted`
 */
export function toUnread(host: string, thrown: unknown): DataReading {
  const error = asWizardError(thrown);
  if (error.code === 'interrupted') throw error;
  const reason = thrown instanceof BoltError ? thrown.message : error.withoutHost;
  return { host, problem: cleanLine(reason).slice(0, MAX_REASON_LENGTH) };
}
