/** Writes the calendar file that reminds the user of the first certificate to expire, for `certs list --ics` and the app. */

import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { formatDay } from '../../base/time.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { ExpiryRow } from '../../plan/expiry-table.ts';
import type { Profile } from '../../profile/schema.ts';
import { ClusterState } from '../../state/cluster.ts';
import { readIfExists, writeAtomic } from '../../state/files.ts';
import { isReminder, renderReminder } from './render/calendar.ts';

interface ReminderRequest {
  /** The profile as typed by the user. */
  name: string;
  profile: Profile;
  rows: readonly ExpiryRow[];
  file: string;
  /** Overwrites any file at that path. An older reminder is overwritten in any case. */
  replace?: boolean;
}

/**
 * @returns the file and the reminder's date, or as `existing` the path of another file that is in the way
 * @throws WizardError `state` if no certificate is known
 */
export async function writeReminder(
  io: Pick<CommandIo, 'paths'>,
  { name, profile, rows, file, replace = false }: ReminderRequest,
): Promise<{ files: [string]; date: string } | { existing: string }> {
  const { resolved } = await new ClusterState(io.paths.state, profile.name).read();
  const reminder = renderReminder(rows, {
    cluster: profile.name,
    // The cluster token gives the event a stable ID, so that a newer file replaces it in the calendar.
    identity: resolved?.token ?? profile.etcd.token ?? profile.name,
    profileArg: quote(name),
    machine: hostname(),
    now: Date.now(),
  });
  if (reminder === undefined)
    throw new WizardError('state', t`${profile.name} has no certificates yet.`, {
      next: [t`Run a replay to issue them:`, `etcd-wizard replay ${quote(name)}`],
    });
  const path = resolve(file);
  const existingText = await readIfExists(path);
  if (existingText !== undefined && !replace && !isReminder(existingText)) return { existing: path };
  // The file has no secrets, and the user may want to share it.
  await writeAtomic(path, reminder.ics, 0o644);
  return { files: [path], date: formatDay(reminder.at) };
}
