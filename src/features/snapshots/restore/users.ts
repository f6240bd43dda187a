/** Plans how a snapshot gets the profile's users before any member has its data. set-users.ts applies that. Pure. */

import { createHash } from 'node:crypto';
import { t } from '../../../base/language.ts';
import { isAuthEnabled, parseUsers, type StoredUsers, withEmptyRoles } from '../../../etcd/stored-users.ts';
import { hasOwnLogin, isManaged, setPassword, type UserStep } from '../../../etcd/users.ts';
import { planAction } from '../../../plan/action.ts';
import type { Action } from '../../../plan/types.ts';
import { listUserChanges, listWantedUsers } from '../../../plan/users.ts';
import type { HostView } from '../../../plan/view.ts';
import { hasLimitedClients } from '../../../profile/client-access.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getRestoreFolder } from '../../../runtimes/layout.ts';

declare module '../../../plan/types.ts' {
  interface FeatureActions {
    /** Changes the snapshot's users in a temporary etcd, which runs in that folder. */
    'snapshot-users': { folder: string };
  }
}

/** What still separates these users from the profile's, apart from passwords. */
export const listMissingSteps = (profile: Profile, stored: StoredUsers): UserStep[] =>
  listUserChanges({ profile, allowed: {} }, parseUsers(stored), isAuthEnabled(stored));

/**
 * The steps start from `withEmptyRoles(stored)`, because etcdctl cannot name every range that a role may have.
 * @returns an empty list if the snapshot can stay as it is
 */
export function listRestoreSteps(profile: Profile, stored: StoredUsers): UserStep[] {
  const present = parseUsers(stored);
  // The snapshot has only the hashes of passwords, so each may be an earlier one.
  const keptLogins = listWantedUsers(profile).filter((user) => user.hasPassword && hasOwnLogin(present, user.name));
  if (keptLogins.length === 0 && listMissingSteps(profile, stored).length === 0) return [];
  const steps = listMissingSteps(profile, withEmptyRoles(stored));
  if (steps.some(({ method }) => method === 'AuthDisable')) return steps;
  return [...steps, ...keptLogins.map(({ name }) => setPassword(name))];
}

/**
 * Identifies the data that the hosts get, so that a restore continues only with the same. Members that began with different
 * users would disagree on every write.
 * @param checksum of the snapshot with its own users
 */
export function identifyData(checksum: string, profile: Profile, stored: StoredUsers): string {
  if (!hasLimitedClients(profile) && !isManaged(parseUsers(stored))) return checksum;
  return createHash('sha256')
    .update(JSON.stringify([checksum, profile.certificates.clients]))
    .digest('hex');
}

/** @param view the host that runs the temporary etcd */
export function planSnapshotUsers(profile: Profile, stored: StoredUsers, { name, layout }: HostView): Action[] {
  const steps = listRestoreSteps(profile, stored);
  if (steps.length === 0) return [];
  return planAction('snapshot-users', name, {
    title: t`give the restored data the profile’s clients and limits`,
    why: t`A temporary etcd sets them before any member gets the data, so they apply from the first request.`,
    commands: steps.map(({ command }) => command),
    folder: getRestoreFolder(layout),
    round: 0,
  });
}
