/**
 * Edits of the profile that no run has applied yet, and the profile without them. The old values come from this
 * computer's own record, so a host cannot choose them.
 */
import { groupBy } from '../../base/group.ts';
import { unique } from '../../base/unique.ts';
import { parseReleaseName } from '../../etcd/release.ts';
import { listConnected, listConsumerHosts, listConsumerKinds } from '../../profile/consumers.ts';
import { copyFields, type Difference, listDifferences, withoutOverlapping } from '../../profile/differences.ts';
import { ownFields, RELEASE_FIELDS } from '../../profile/owned-fields.ts';
import { parseProfile } from '../../profile/parse.ts';
import type { Profile } from '../../profile/schema.ts';
import type { SeenRecord } from './record.ts';

/** The versions in the names of the archives. */
export function listArchiveVersions({ etcd }: Profile): string[] {
  const versions = etcd.archives.flatMap(({ url, path }) => parseReleaseName(url ?? path ?? '')?.version ?? []);
  return unique(versions).sort();
}

const isArchives = ownFields('etcd.archives');
const isCaAccess = ownFields(
  ...['address', 'namespace', 'mount', 'roles', 'plainHttp'].map((key) => `ca.vault.${key}`),
  'ca.existing.host',
  'ca.dedicated',
);

/** Programs that are not connected. Their hosts are listed only so that runs can update what `handoff --install` put there. */
function listInstallTargets(profile: Profile): string[] {
  const connected = listConnected(profile).map(({ kind }) => kind);
  const others = listConsumerKinds(profile).filter((kind) => !connected.includes(kind));
  return others.filter((kind) => listConsumerHosts(profile, kind).length > 0);
}

/** Like an SSH login, these fields only say how to reach the same CA, release or client. Every run follows them. */
export function isAccess(difference: Difference, before: Profile, after: Profile): boolean {
  const [section, kind = ''] = difference.path;
  if (section === 'consumers') return listInstallTargets(after).includes(kind);
  if (isArchives(difference)) return `${listArchiveVersions(before)}` === `${listArchiveVersions(after)}`;
  return isCaAccess(difference) && before.ca.source === after.ca.source;
}

/** @param applied the settings that this computer last applied, possibly with an operation's own change */
export function listPendingEdits(applied: Profile, wanted: Profile): Difference[] {
  const differences = listDifferences(applied, wanted).filter((each) => !isArchives(each));
  // The comparison ignores local paths, but the path of an archive may name another release.
  differences.push({ path: ['etcd', 'archives'], from: applied.etcd.archives, to: wanted.etcd.archives });
  return differences.filter((each) => !isAccess(each, applied, wanted) && each.path.join('.') !== 'etcd.token');
}

/** What a run by path has applied is no edit of the saved profile, which only lacks it. */
export const withoutBypassed = (edits: readonly Difference[], { profile, saved }: SeenRecord): Difference[] =>
  withoutOverlapping(edits, saved ? listDifferences(profile, saved) : []);

const isClientPlace = ownFields('consumers.*.hosts', 'consumers.*.members', 'consumers.*.connected');

/** Every run follows such an edit, because that host would otherwise get new keys. */
export function dropsClientHost(edit: Difference): boolean {
  const { path, from, to } = edit;
  const isProgram = path[0] === 'consumers' && path.length === 2;
  if (!isProgram && !isClientPlace(edit)) return false;
  const toEntries = (value: unknown) => [value ?? []].flat().map((each) => JSON.stringify(each));
  return toEntries(from).some((entry) => !toEntries(to).includes(entry));
}

/** No run logs in to a host or an address that the user has taken out of the profile. */
export function canWait(edit: Difference): boolean {
  const [section, , field] = edit.path;
  if (section !== 'hosts') return !dropsClientHost(edit);
  return field === undefined ? edit.to !== undefined : field !== 'address';
}

function tryTakeFields(target: Profile, source: Profile, fields: readonly Difference[]): Profile | undefined {
  const paths = fields.map(({ path }) => path);
  if (fields.some(ownFields(...RELEASE_FIELDS))) paths.push(...RELEASE_FIELDS);
  const file = copyFields(target, source, paths);
  // Another order of hosts or flags would rewrite every member's configuration.
  const hosts = target.hosts.flatMap(({ name }) => file.hosts.filter((host) => host.name === name));
  const flags = Object.entries({ ...source.etcd.extraArgs, ...file.etcd.extraArgs });
  const extraArgs = Object.fromEntries(flags.filter(([flag]) => Object.hasOwn(file.etcd.extraArgs, flag)));
  const parsed = parseProfile({ ...file, hosts, etcd: { ...file.etcd, extraArgs } });
  return parsed.ok ? parsed.profile : undefined;
}

/** Gives these fields the values of the source, except in a section where that would make the profile invalid. */
export function takeFields(target: Profile, source: Profile, fields: readonly Difference[]): Profile {
  if (fields.length === 0) return target;
  const whole = tryTakeFields(target, source, fields);
  if (whole !== undefined) return whole;
  const sections = [...groupBy(fields, ({ path }) => path[0]).values()];
  return sections.reduce((profile, section) => tryTakeFields(profile, source, section) ?? profile, target);
}
