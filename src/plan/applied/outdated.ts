/**
 * Notices that another computer has changed the settings or the CA since this computer last saw the cluster. A run must
 * not undo such unseen changes by accident. The "record" is the file on each member with the last applied settings, and
 * the "seen record" is this computer's copy of it. A record's `serial` rises with each change.
 */
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { formatRetry } from '../../base/suggested-command.ts';
import { formatMoment } from '../../base/time.ts';
import { findListed, listMembers } from '../../etcd/members.ts';
import { type Difference, keepOverlapping, listDifferences } from '../../profile/differences.ts';
import type { Profile } from '../../profile/schema.ts';
import { DEFAULT_SCHEDULE } from '../../profile/snapshots-schema.ts';
import { isRaisedDefault } from '../../profile/validity.ts';
import { ROTATION_PHASES } from '../controller-state.ts';
import { type PreflightFinding, stop } from '../finding.ts';
import { planCluster } from '../plan.ts';
import { identifyAuthority } from '../revocation.ts';
import { type ClusterView, getReplayCommand, getTrustedCas, inspectChain } from '../view.ts';
import { readEffectiveSettings } from './effective-settings.ts';
import type { History } from './history.ts';
import { type FoundRecord, findRecord, type SeenRecord } from './record.ts';
import { revertsEntry } from './replaced-values.ts';

export interface Settings {
  /** The members' newest record of this cluster. */
  record: FoundRecord | undefined;
  /**
   * The settings in that record. Absent if the member list has changed since, which means that an older etcd-wizard has
   * run without updating the record.
   */
  recordedSettings: Profile | undefined;
  /** The settings that the cluster runs with now. */
  effectiveSettings: Profile;
}

export function readSettings(cluster: ClusterView, wantedProfile: Profile): Settings {
  const newestRecord = findRecord(cluster.input.facts);
  const record = newestRecord?.profile.name === wantedProfile.name ? newestRecord : undefined;
  const recordedSettings = record && hasSameMembers(cluster, record.profile) ? record.profile : undefined;
  return {
    record,
    recordedSettings,
    effectiveSettings: readEffectiveSettings(cluster, wantedProfile, recordedSettings),
  };
}

/**
 * Whether the cluster has the members of this profile. A member that has not finished joining is in no record yet, and
 * does not count.
 */
function hasSameMembers({ input: { observed }, leaving }: ClusterView, profile: Profile): boolean {
  if (observed === undefined || observed.members.length === 0) return true;
  // `observed` omits the member that this run removes, although the cluster still lists it.
  const members = [...observed.members, ...(leaving ? [leaving] : [])];
  const entries = listMembers(profile).map((member) => findListed(members, member));
  // A member has no name until its first start.
  const voters = members.filter(({ name, isLearner }) => name !== '' && !isLearner);
  return !entries.includes(undefined) && voters.every((voter) => entries.includes(voter));
}

/**
 * The unseen changes: effective settings that the saved profile (the one stored on this computer) would change back.
 * The hosts show what differs; the records only show which computer changed it. A field that was edited on this
 * computer is left out, because the user wants that value.
 */
export function listUnseenChanges(
  cluster: ClusterView,
  { record, effectiveSettings }: Settings,
  savedProfile: Profile,
  seenRecord: SeenRecord | undefined,
): Difference[] {
  if (record === undefined) return [];
  const differences = keepOverlapping(
    listDifferences(effectiveSettings, savedProfile),
    listDifferences(record.profile, savedProfile),
  );
  const isChosen = (difference: Difference) => !isRaisedDefault(difference, record.profile, savedProfile);
  if (seenRecord === undefined)
    return withoutAlreadyApplied(cluster, differences.filter(isDecided).filter(isChosen), savedProfile);
  // The reachable members have missed the last run. Serial numbers are comparable only under the same cluster token.
  const isOlderRecord =
    record.serial < seenRecord.serial && record.profile.etcd.token === seenRecord.profile.etcd.token;
  if (isOlderRecord) return [];
  // As in a three-way merge, both sides are compared with the settings that they last had in common.
  const commonSettings = seenRecord.saved ?? seenRecord.profile;
  // The default schedule is no edit, although the cluster had no backups then.
  const { snapshots = DEFAULT_SCHEDULE } = commonSettings;
  const localEdits = listDifferences({ ...commonSettings, snapshots }, savedProfile).filter(isChosen);
  const changesElsewhere = listDifferences(commonSettings, record.profile);
  return keepOverlapping(differences, changesElsewhere).filter((difference) => {
    const [localEdit] = keepOverlapping(localEdits, [difference]);
    return localEdit === undefined || revertsEntry(difference, localEdit);
  });
}

/** That a cluster has yet to get backups is no decision of another computer. */
const isDecided = ({ path, from }: Difference): boolean => path.join() !== 'snapshots' || from !== undefined;

/**
 * A computer that has seen no record may have applied its profile with an older etcd-wizard, which writes none. If the
 * plan for that profile is empty, the profile is in effect, and the differences that such a plan covers are dropped.
 */
function withoutAlreadyApplied({ input }: ClusterView, differences: Difference[], savedProfile: Profile): Difference[] {
  if (differences.length === 0) return [];
  const { actions, findings } = planCluster({ ...input, profile: savedProfile, allowed: {}, jobs: [] });
  if (actions.length > 0 || findings.some(({ severity }) => severity === 'stop')) return differences;
  // That plan says nothing about jobs, programs on other hosts, and clients that the profile lacks.
  return differences.filter(({ path: [section = '', field], to }) => {
    const removesClient = field === 'clients' && to === undefined;
    return ['snapshots', 'notify', 'consumers'].includes(section) || removesClient;
  });
}

export const describeOrigin = ({ date, hosts }: FoundRecord): string =>
  t`${hosts.join(', ')} recorded the last change on ${formatMoment(Date.parse(date))}.`;

export function stopForProfile(
  cluster: ClusterView,
  record: FoundRecord,
  { seenRecord, profileByPath, repository }: History,
): PreflightFinding {
  const why = describeOrigin(record);
  const undo = [t`Or to undo them:`, formatRetry(getReplayCommand(cluster), { '--undo-newer': true })];
  if (profileByPath)
    return stop('profile-outdated', [], {
      what: t`This file would undo settings that may be newer than it.`,
      why,
      remedy: [t`To keep them, put the values before the arrows into the file.`, ...undo],
    });
  return stop('profile-outdated', [], {
    // With the same serial, the last change was this computer's run with a profile given by its path.
    what:
      seenRecord?.saved && seenRecord.serial === record.serial
        ? t`The saved profile would undo changes that were applied from another file.`
        : t`The saved profile would undo changes that were made from another computer.`,
    why,
    remedy: [...adviseOnPull(cluster.profileArg, repository), ...undo],
  });
}

/** `profile pull` edits the file, after which Git refuses to pull the commit with the same change. So Git comes first. */
export const formatPull = (profileArg: string, repository?: string): string =>
  repository === undefined ? `etcd-wizard profile pull ${profileArg}` : `git -C ${quote(repository)} pull`;

function adviseOnPull(profileArg: string, repository: string | undefined): string[] {
  const advice = [t`To pull them:`, formatPull(profileArg, repository)];
  return repository === undefined ? advice : [...advice, t`If they were never committed:`, formatPull(profileArg)];
}

/**
 * Stops the run if another computer has begun or advanced a CA rotation. No flag overrides this: removing a CA locks
 * out the clients that use it, and the keys of a new CA are only on the other computer.
 */
export function checkAuthorities(cluster: ClusterView, record: FoundRecord): PreflightFinding | undefined {
  const { input, hosts, cas, formerCas } = cluster;
  const { rotation, beginsPhase, ca } = input.state;
  // A record that only a minority has is not trusted. If this computer has no CA at all, another check reports that.
  if (!record.isAgreed || ca.client === undefined) return undefined;
  // This run replaces a stolen or expired CA in one step, whatever the members trust.
  if (beginsPhase && rotation?.atOnce) return undefined;
  // A CA is identified by the SHA-256 of its public key.
  const identify = (pem = '') => inspectChain(input, pem).map(identifyAuthority);
  const knownCas = [...getTrustedCas(cluster, 'client'), ...(cas.client ?? []), ...formerCas].map(identifyAuthority);
  const casOnHosts = hosts.flatMap(({ facts, layout }) => identify(facts.files[layout.trust.client]?.content));
  const hasNewCa = record.authorities.some((id) => !knownCas.includes(id) && casOnHosts.includes(id));
  const [nextCa = ''] = identify(rotation?.cas.client?.to.certificatePem);
  // The record has the new CA of this computer's rotation, but a later phase. A record without a phase means that the
  // rotation has ended. If the old and the new CA have the same key, the record cannot show which one it means.
  const isInLaterPhase =
    rotation !== undefined &&
    record.authorities.includes(nextCa) &&
    !identify(rotation.cas.client?.from.certificatePem).includes(nextCa) &&
    ROTATION_PHASES.indexOf(record.rotation ?? 'removal') > ROTATION_PHASES.indexOf(rotation.phase);
  if (!hasNewCa && !isInLaterPhase) return undefined;
  const { what, commands } = describeNewerCa(input.profile.name);
  const [exportCommand, importCommand] = commands;
  return stop('ca-outdated', [], {
    what,
    why: describeOrigin(record),
    remedy: [
      t`On that computer, export the cluster with its state:`,
      exportCommand,
      t`Copy the file to this computer and import it:`,
      importCommand,
    ],
  });
}

export function describeNewerCa(name: string): { what: string; advice: string; commands: [string, string] } {
  return {
    what: t`The CA of ${name} was changed from another computer.`,
    advice: t`Export the cluster with its state there, then import that file here.`,
    commands: [`etcd-wizard profile export ${name} --with-state`, `etcd-wizard profile import ${name}.etcd-wizard`],
  };
}
