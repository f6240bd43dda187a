/**
 * The `snapshot-users` action. A temporary etcd changes the snapshot's users, and the result replaces them in the uploaded
 * copy. That etcd gets no keys: leases would expire in it, and a resumed restore would then give its hosts other data.
 *
 * Guard: a restored cluster has its limits from its first request. Every restore and rescue uploads what this returns.
 */

import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { runScript } from '../../../engine/apply/run-script.ts';
import type { ApplyContext } from '../../../engine/options.ts';
import { BoltError, BoltFile } from '../../../etcd/bolt.ts';
import { createDatabase } from '../../../etcd/bolt-write.ts';
import {
  readAuthRevision,
  readStoredUsers,
  type StoredUsers,
  withAuthRevision,
  withEmptyRoles,
} from '../../../etcd/stored-users.ts';
import { setPassword, type UserStep } from '../../../etcd/users.ts';
import type { ActionOf } from '../../../plan/types.ts';
import { createRootLogin } from '../file/check.ts';
import { explainFailure, locateTools } from './host-script.ts';
import SET_USERS from './set-users.sh';
import { listMissingSteps, listRestoreSteps } from './users.ts';

/** etcd's restore expects these buckets. */
const EMPTY_BUCKETS = { alarm: [], cluster: [], key: [], lease: [], members: [], members_removed: [], meta: [] };
/** Each step waits for the disk, which may be a Pi's SD card. */
const SET_USERS_MS = 30 * 60_000;

/** @returns the users that the restored data has to have @throws WizardError */
export async function setSnapshotUsers(
  context: ApplyContext,
  { host, folder }: ActionOf<'snapshot-users'>,
  stored: StoredUsers,
): Promise<StoredUsers> {
  const steps = listRestoreSteps(context.profile, stored);
  const { commands, passwords } = await toCommands(context, steps);
  const { dataDir, variables } = locateTools(context, host);
  const step = t`set the snapshot’s users`;
  const what = t`the snapshot’s users could not be set. The current data is untouched`;
  const output: Buffer[] = [];
  await runScript(context, host, `${variables}\n${SET_USERS}`, {
    args: [folder, dataDir, ...commands.flatMap((words) => [String(words.length), ...words])],
    input: Buffer.concat([
      await createRootLogin(),
      Buffer.from(`${passwords.map((password) => `${password}\n`).join('')}\n`),
      createDatabase({ ...EMPTY_BUCKETS, ...withEmptyRoles(stored) }),
    ]),
    onData: (bytes) => output.push(bytes),
    timeoutMs: SET_USERS_MS,
    step,
    what,
    explain: explainFailure,
  });
  const changed = await readResult(context, Buffer.concat(output));
  if (changed === undefined)
    throw new WizardError('remote', `${host}: ${what}.`, { host, step, why: t`Its etcd returned other users.` });
  // A resumed restore may skip other steps, or run them on another etcd. All members still need the same count.
  return withAuthRevision(changed, readAuthRevision(stored) + BigInt(steps.length));
}

/** @returns undefined unless the host has sent a database with the profile's users */
async function readResult({ profile }: ApplyContext, database: Buffer): Promise<StoredUsers | undefined> {
  try {
    const stored = await readStoredUsers(await BoltFile.open(async (at, length) => database.subarray(at, at + length)));
    return listMissingSteps(profile, stored).length === 0 ? stored : undefined;
  } catch (thrown) {
    if (thrown instanceof BoltError) return undefined;
    throw thrown;
  }
}

/** Commands of etcdctl, and the password that each `user passwd` reads. */
async function toCommands({ state: { clients } }: ApplyContext, steps: readonly UserStep[]) {
  const commands: string[][] = [];
  const passwords: string[] = [];
  for (const { method, words, passwordOf: name } of steps) {
    if (name === undefined) {
      commands.push(toArguments(words));
      continue;
    }
    const isNewUser = method === 'UserAdd';
    const password = isNewUser ? await clients.ensurePassword(name) : await clients.findPassword(name);
    // A computer that lacks the password leaves the snapshot's, which the client may still have.
    if (password === undefined) continue;
    if (/\s/.test(password))
      throw new WizardError('bad-input', t`The password in ${clients.getPasswordPath(name)} contains whitespace.`, {
        why: t`etcdctl would cut it off there.`,
      });
    // Without this flag, etcdctl takes a ":" in the name for the start of a password. The next command sets the real one.
    if (isNewUser) commands.push(['user', 'add', '--new-user-password=unset', '--', name]);
    commands.push(toArguments(setPassword(name).words));
    passwords.push(password);
  }
  return { commands, passwords };
}

const FLAGS = ['--prefix=true', '--no-password', '--interactive=false'];

/** Puts names and key prefixes behind "--", because they may begin with a dash. */
function toArguments([noun = '', verb = '', ...words]: readonly string[]): string[] {
  const flags = words.filter((word) => FLAGS.includes(word));
  return [noun, verb, ...flags, '--', ...words.filter((word) => !flags.includes(word))];
}
