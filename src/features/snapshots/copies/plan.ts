/**
 * The part of the backup job's plan that concerns off-site copies: which secrets a host needs, whether it is set up, and whether
 * copying works. Pure.
 */

import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { sha256 } from '../../../base/sha256.ts';
import { COPIES, COPY_SECRETS, type CopySecrets, SNAPSHOTS } from '../../../etcd/host-timers.ts';
import { type Findings, warn } from '../../../plan/finding.ts';
import type { ClusterView, HostView } from '../../../plan/view.ts';
import { parseCopyPlace } from '../../../profile/copies-schema.ts';
import { getSchedule } from '../../../profile/snapshots-schema.ts';
import { findCopyFailure, readCopyResult } from './failure.ts';

/** The script on the hosts that takes a snapshot and then copies the newest one. */
export const COPY_FILE = posix.join(SNAPSHOTS.folder, 'copy.sh');
export const COPY_SECRET_FILES = COPY_SECRETS.map((name) => posix.join(COPIES.folder, name));

/** @returns only the secrets that this kind of destination needs */
export function pickCopySecrets(to: string, all: CopySecrets): CopySecrets {
  const namesByKind: Record<string, readonly string[]> = { disk: [], ssh: ['ssh-key', 'known_hosts'], s3: ['s3'] };
  const loginNames = namesByKind[parseCopyPlace(to)?.kind ?? 'disk'] ?? [];
  return Object.fromEntries(Object.entries(all).filter(([name]) => name === 'password' || loginNames.includes(name)));
}

/** @returns SHA-256 by path on the hosts */
export const hashCopySecrets = (secrets: CopySecrets): Record<string, string> =>
  Object.fromEntries(Object.entries(secrets).map(([name, text]) => [posix.join(COPIES.folder, name), sha256(text)]));

/** Whether this computer or any host has the secrets. That is enough, because a new host can get them from another one. */
export const knowsCopySecrets = (
  localSecrets: object | undefined,
  facts: readonly { files: Readonly<Record<string, unknown>> }[],
): boolean =>
  localSecrets !== undefined || facts.some(({ files }) => COPY_SECRET_FILES.some((path) => files[path] !== undefined));

/** @returns a sentence that says why the host has to be set up for copies; undefined if it is set up, or cannot be */
export function explainMissingCopies({ input }: ClusterView, { facts }: Pick<HostView, 'facts'>): string | undefined {
  const { profile, copySecrets } = input;
  if (!getSchedule(profile)?.copies || !knowsCopySecrets(copySecrets, input.facts)) return undefined;
  const result = readCopyResult(facts.files[COPIES.result]?.content);
  if (result?.state === 'unready') return t`The last attempt failed. ${result.text}`;
  // If this computer has no secrets to compare, it is enough that the host has the password file.
  const hasRightSecrets =
    copySecrets === undefined
      ? facts.files[COPY_SECRET_FILES[0] ?? ''] !== undefined
      : Object.entries(copySecrets).every(([path, sum]) => facts.files[path]?.sha256 === sum);
  return result === undefined || !hasRightSecrets
    ? t`Off-site copies are enabled in the profile (snapshots.copies).`
    : undefined;
}

/**
 * Reports missing secrets and failed copies. These are only warnings, because the cluster works.
 * @param isFinal this run should end with working copies, and does not test them again
 */
export function checkHostCopies({ input, hosts, profileArg }: ClusterView, isFinal: boolean): Findings {
  const snapshots = getSchedule(input.profile);
  if (!snapshots?.copies) return [];
  const { to } = snapshots.copies;
  if (!knowsCopySecrets(input.copySecrets, input.facts))
    return warn('copies-secret-missing', hosts, {
      // A part of the profile is not in effect, even after this run.
      isUnmet: true,
      what: t`The hosts cannot copy snapshots to ${to}: the password for the copies is not on any host or on this computer.`,
      why: t`It is not in the profile.`,
      remedy: [t`To provide it:`, `etcd-wizard snapshot schedule ${profileArg} --copy-to ${to}`],
    });
  // Hosts whose setup has not succeeded are left to `explainMissingCopies`.
  const results = new Map(
    hosts.flatMap(({ name, facts }) => {
      const result = readCopyResult(facts.files[COPIES.result]?.content);
      return result === undefined || result.state === 'unready' ? [] : [[name, result] as const];
    }),
  );
  const why = findCopyFailure(results, snapshots, input.now, input.profile.hosts.length);
  if (why === undefined) return [];
  return warn('copies-failed', hosts, {
    ...(isFinal && { isUnmet: true }),
    what: t`No snapshot has been copied to ${to} recently.`,
    why,
    remedy: [...results.values()].every(({ state }) => state === 'absent')
      ? [t`Mount the disk on one of them, then run on that host:`, `sudo ${COPY_FILE} begin`]
      : [t`The hosts retry every hour. To retry now, run on a host that can copy:`, `sudo ${COPY_FILE} now`],
  });
}
