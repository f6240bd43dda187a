/** Asks the hosts whether an edit is still pending. This computer's record alone does not prove it. */

import { findListed } from '../../etcd/members.ts';
import { getProgramLink } from '../../etcd/release.ts';
import { type Difference, keepOverlapping, listDifferences, withoutOverlapping } from '../../profile/differences.ts';
import { parseImageVersion } from '../../profile/names.ts';
import { isAddress, ownFields, RELEASE_FIELDS } from '../../profile/owned-fields.ts';
import type { Profile } from '../../profile/schema.ts';
import { renderMemberFiles } from '../member-files.ts';
import { buildClusterView, type ClusterView, type HostView } from '../view.ts';
import { buildBaseline } from './baseline.ts';
import { listArchiveVersions, takeFields } from './pending-edits.ts';
import { BEFORE_FIRST, findRecord, RECORD_FILE, type SeenRecord } from './record.ts';

export interface CheckedEdits {
  waiting: Difference[];
  /** Taking these back would change the hosts, too. */
  taken: Difference[];
}

/** @param cluster as read with the profile that lacks the edits */
export function checkEdits(
  cluster: ClusterView,
  { wanted, seen, edits }: { wanted: Profile; seen: SeenRecord; edits: readonly Difference[] },
): CheckedEdits {
  // A host that cannot be read may well have the cluster.
  if (cluster.hosts.length > 0 && !cluster.hosts.some((view) => hasSettings(view, seen)))
    return { waiting: [], taken: [] };
  // The plan itself deals with fields that another computer has changed since.
  const record = findRecord(cluster.input.facts);
  const newer = record && record.serial >= seen.serial ? listDifferences(seen.profile, record.profile) : [];
  const own = withoutOverlapping(edits, newer);
  const unmet = keepOverlapping(own, listDifferences(buildBaseline(cluster, wanted, seen.profile), wanted));
  const isBegun = (edit: Difference): boolean => {
    if (isInJournal(cluster, edit)) return true;
    if (isRelease(edit)) return hasNewRelease(cluster, wanted);
    if (isInBaseline(edit)) return !unmet.includes(edit);
    return isServedWith(cluster, wanted, edit);
  };
  const blank = cluster.hosts.filter((view) => !hasSettings(view, seen));
  const isOfBlankHost = ownFields(...blank.map(({ name }) => ['hosts', name]));
  const taken = own.filter((edit) => isOfBlankHost(edit) || isBegun(edit));
  return { waiting: own.filter((edit) => !taken.includes(edit)), taken };
}

const isRelease = ownFields(...RELEASE_FIELDS);
const isInBaseline = ownFields('snapshots', 'notify', 'certificates.extraSans', 'certificates.clients');

/** An interrupted restore has replaced the token. It has left the old record in place, unless the host was blank. */
function hasSettings(
  { configuredCluster, current, facts, hasStarted }: HostView,
  { serial, profile }: SeenRecord,
): boolean {
  // A member that has only lost its configuration still has its data and its record.
  if (configuredCluster === undefined) return hasStarted && facts.files[RECORD_FILE] !== undefined;
  if (configuredCluster !== profile.name) return false;
  // etcd may have refused the first settings, and the edit may be their correction.
  if (serial === BEFORE_FIRST && !hasStarted) return false;
  return current?.ETCD_INITIAL_CLUSTER_TOKEN === profile.etcd.token || facts.files[RECORD_FILE] !== undefined;
}

/** An unfinished operation has written its own change into the profile. */
function isInJournal({ input }: ClusterView, edit: Difference): boolean {
  return (input.state.operations ?? []).some(({ kind, members, decided: { client } }) => {
    if (kind === 'addresses') return isAddress(edit);
    if (client !== undefined) return ownFields(['certificates', 'clients', client])(edit) && edit.to === undefined;
    return ownFields(...members.map((name) => ['hosts', name]))(edit);
  });
}

function findVersion(profile: Profile): string | undefined {
  const { version, image = '' } = profile.etcd;
  return version ?? listArchiveVersions(profile)[0] ?? parseImageVersion(image);
}

/** A stopped member counts, too: the old release may be unable to read its data. */
function hasNewRelease({ input: { profile }, hosts }: ClusterView, wanted: Profile): boolean {
  const version = findVersion(wanted);
  if (version === undefined || version === findVersion(profile)) return false;
  return hosts.some(({ configuredCluster, facts: { etcd }, podVersion }) => {
    if (configuredCluster !== profile.name) return false;
    if (wanted.etcd.install === 'archive' && etcd?.path !== getProgramLink('etcd')) return false;
    return (podVersion ?? etcd?.version) === version;
  });
}

/** A value in the file of a member that does not serve may be the one that etcd has refused. */
function isServedWith(cluster: ClusterView, wanted: Profile, edit: Difference): boolean {
  const { input } = cluster;
  const { members = [], serving = [] } = input.observed ?? {};
  const [section, name = '', field] = edit.path;
  if (section === 'hosts' && field === undefined) return findListed(members, { name }) !== undefined;
  const edited = buildClusterView({ ...input, profile: takeFields(input.profile, wanted, [edit]) });
  return cluster.hosts.some((view) => {
    const editedView = edited.hosts.find((each) => each.name === view.name);
    if (editedView === undefined || view.process === undefined || !serving.includes(view.name)) return false;
    const before = renderMemberFiles(cluster, view).variables;
    const after = renderMemberFiles(edited, editedView).variables;
    const changed = Object.keys({ ...before, ...after }).filter((each) => before[each] !== after[each]);
    const running = view.runtime.readProcessSettings(view.process, after);
    const isKnown = Object.keys(running).some((each) => each.startsWith('ETCD_'));
    const settings = isKnown ? running : view.current;
    return changed.length > 0 && changed.every((each) => settings?.[each] === after[each]);
  });
}
