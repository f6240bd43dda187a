/** Releases of etcd to which a cluster can be upgraded next. Pure. */
import { findReleaseLine, LATEST_RELEASES } from './release-table.ts';
import { compareVersions, findUpgradeProblem, getMinorVersion } from './versions.ts';

/** @returns the date since when there are no fixes for a release's minor version, undefined if there are */
export const findEndOfSupport = (version: string): string | undefined =>
  findReleaseLine(compareVersions(version, '3.3.0') < 0 ? '3.3.0' : version)?.ended;

/**
 * @returns those that etcd's guides allow, the smallest step first, with the latest fixes before older ones. Minor versions that
 *   have ended are left out unless the way leads through them.
 */
export function listNextReleases(present: string, known: readonly string[] = LATEST_RELEASES): string[] {
  const minor = (version: string) => `${getMinorVersion(version)}.0`;
  const allowed = [...new Set(known)]
    .filter((each) => compareVersions(each, present) > 0 && findUpgradeProblem(present, each) === undefined)
    .sort((a, b) => compareVersions(minor(a), minor(b)) || compareVersions(b, a));
  const supported = allowed.filter((each) => findEndOfSupport(each) === undefined);
  return supported.length > 0 ? supported : allowed;
}

/** @returns the releases that a cluster must run, in order, before it can be upgraded to `to` */
export function listIntermediateReleases(from: string, to: string): string[] {
  if (findUpgradeProblem(from, to)?.first === undefined) return [];
  const next = listNextReleases(from).at(-1);
  return next === undefined ? [] : [next, ...listIntermediateReleases(next, to)];
}

/** @returns the lowest version by host name; undefined without any */
export const findOldest = (versions: Readonly<Record<string, string>> = {}): string | undefined =>
  Object.values(versions).sort(compareVersions)[0];
