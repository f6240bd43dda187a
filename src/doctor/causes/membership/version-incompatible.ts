/**
 * Cause: this etcd version does not fit the other members, the existing data, or kubeadm. `BEFORE_NEXT['3.5']` is the
 * 3.5 patch release that is required before the upgrade to 3.6.
 */

import { t } from '../../../base/language.ts';
import { BEFORE_NEXT, compareMembers, compareVersions } from '../../../etcd/versions.ts';
import { anyCaseOf } from '../../any-of.ts';
import { clusterIsHealthy } from '../../checks/contradictions.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { listNamedReleases } from '../../checks/releases.ts';
import { getEtcdVersion } from '../../checks/settings.ts';
import { quoteStatement } from '../../context/support.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence } from '../../evidence.ts';
import { findUpgradeFrom2, SNAPSHOT_FILE_MISSING } from '../data/shared.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, type Observation, onlyIf } from '../types.ts';

const REMOVE_V2_DATA = [
  t`If the member has old API (v2) keys, or v2 requests in its log, start it with 3.5 again (${BEFORE_NEXT['3.5']} or later) and remove enable-v2 from its settings. Remove or migrate any such keys.`,
  t`The log keeps these requests until etcd writes an internal snapshot ("snapshot save" does not count): start etcd once with --snapshot-count=1, write a key or two, then remove the flag. Upgrade once "etcdutl check v2store" finds nothing.`,
];

const UPGRADE_STEPWISE = t`Upgrade one minor version and one member at a time: members can be at most one minor version apart.`;

function detectIncompatibleVersions({ members }: Evidence): Observation | [] {
  const versionedMembers = members.flatMap((member) => {
    const version = getEtcdVersion(member);
    return version === undefined ? [] : { name: member.name, version };
  });
  const sorted = versionedMembers.toSorted((a, b) => compareVersions(a.version, b.version));
  const [oldest, newest] = [sorted[0], sorted.at(-1)];
  if (oldest === undefined || newest === undefined || compareMembers([oldest.version, newest.version]) !== 'too-far')
    return [];
  const text = t`${oldest.name} runs etcd ${oldest.version} and ${newest.name} runs ${newest.version}: more than one minor version apart.`;
  const countIncompatible = ({ version }: { version: string }): number =>
    versionedMembers.filter((other) => compareMembers([version, other.version]) === 'too-far').length;
  // The minority version is blamed; on a tie, the newer one.
  const blamed = countIncompatible(oldest) > countIncompatible(newest) ? oldest : newest;
  const hosts = versionedMembers
    .filter(({ version }) => compareMembers([blamed.version, version]) === 'equal')
    .map(({ name }) => name);
  return { hosts, text };
}

const LEARNER_MESSAGE =
  /rpc not supported for learner|"[a-z-]*is-learner": ?true|can only promote a learner member|learner is not ready/;
const VERSION_3_6 = /^v?3\.6(?:\.|$)/;

/** A member that was promoted long ago is a learner again since the upgrade to etcd 3.6. */
const detectReturnedLearner: Check = inPastedText(({ lines, userContext = [] }) => {
  const learnerLines = lines.filter(({ raw }) => LEARNER_MESSAGE.test(raw));
  const upgrade = userContext.find(({ event }) => event === 'upgraded');
  const releases = [upgrade?.versions?.to ?? '', ...listNamedReleases(lines)];
  if (learnerLines.length === 0 || upgrade === undefined || !releases.some((each) => VERSION_3_6.test(each))) return [];
  return {
    title: t`A promoted member became a learner again after the upgrade to etcd 3.6`,
    text: [quoteStatement(upgrade), ...learnerLines.slice(0, 1).map(quoteLine)],
    lines: learnerLines,
    instructions: [
      t`etcd 3.5.1 to 3.5.19 recorded promotions only in the older of its two member lists, and 3.6 reads the newer one. The data is intact: do not remove any member.`,
      t`Do not upgrade any more members now. Start this member with etcd 3.5 again (${BEFORE_NEXT['3.5']} or later) on the same data. Update all other members to that version too: it repairs the list.`,
      t`Once all members are healthy, upgrade to 3.6 one member at a time.`,
    ],
    commands: ['etcdctl member list -w table', 'etcdctl endpoint status --cluster -w table'],
  };
});

/**
 * Finds data whose last snapshot is still from etcd 2. Such a snapshot lacks the database file that 3.2 and later
 * require, and 3.0 and 3.1 write a new snapshot only after many changes.
 */
const detectEtcd2Snapshot: Check = (evidence) => {
  const upgraded = findUpgradeFrom2(evidence.lines);
  const line = evidence.lines.find(({ raw }) => SNAPSHOT_FILE_MISSING.test(raw));
  if (upgraded === undefined || line === undefined) return [];
  return {
    title: t`The last snapshot in this data is from etcd 2, but etcd 3.2 and later need their own format`,
    text: [quoteLine(upgraded), quoteLine(line)],
    hosts: line.host === undefined ? [] : [line.host],
    lines: [line],
    instructions: [
      t`The data is intact: do not remove anything or restore a snapshot.`,
      t`Start the previous version (3.1 or 3.0) again on the same data. To force an internal snapshot, start it with --snapshot-count=10 and write keys until it logs "saved snapshot". Then upgrade again.`,
    ],
  };
};

export const versionIncompatible: Cause = {
  id: 'version-incompatible',
  family: 'membership',
  title: t`This etcd version is incompatible with the cluster, its data or Kubernetes`,
  explanation: t`etcd upgrades one minor version at a time and cannot be downgraded just by starting an older binary: it rejects data from a newer version, and members too far apart reject each other. 3.6 also rejects data that still has old API (v2) keys. kubeadm stops if an external etcd is below its minimum version (3.5.24 in newer releases).`,
  patterns: [
    {
      match: /server version is not allowed to join when downgrade is enabled/,
      searchIn: 'message-and-error',
      certainty: 'proved',
      values: (_match, { fields }) => ({ version: fields['target-cluster-version'] ?? '3.5' }),
      instructions: t`The cluster is downgrading to etcd {version} and allows no other version to join. Start {version} on this member too, or cancel the downgrade on a running member.`,
      commands: [onlyIf('quorum', 'etcdctl downgrade cancel')],
    },
    {
      match: anyCaseOf([
        'cluster version of remote member is not compatible',
        // 2.x misspelled the word.
        /incomp(?:a)?tible with current running cluster/,
        'server version incompatib',
        'request version incompatibility',
        /running cluster version\S{0,40} is (?:lower|higher) than/,
        /[Cc]hanging major storage version/,
        'version compatibility',
        /(?:local|remote) version is too low/,
        'incompatible version',
        /version \S{1,20} is not allowed to join/,
        'mismatching etcd version',
        /cannot (?:downgrade|upgrade) (?:from|to)/,
        'downgrade target version',
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
      // The previous pattern handles that message.
      when: ({ message }) => !/is not allowed to join when/.test(message),
    },
    {
      match: anyCaseOf([
        /disallowed (?:custom )?(?:content in )?v2 ?(?:store|WAL)/,
        /detected (?:disallowed )?custom v2 ?store content/,
        'illegal v2store content',
        'v2-deprecation=',
      ]),
      searchIn: 'message-and-error',
      instructions: REMOVE_V2_DATA,
      commands: ['etcdutl check v2store --data-dir /var/lib/etcd'],
    },
    {
      match: /membership: too many learner members/,
      searchIn: 'message-and-error',
      certainty: 'proved',
      summary: t`Members that were once learners in 3.5 become learners again in 3.6: go back to 3.5, update all members to ${BEFORE_NEXT['3.5']} or later, then upgrade.`,
      instructions: [
        t`Start this member with etcd 3.5 again (${BEFORE_NEXT['3.5']} or later) on the same data. Update all other members to that version too.`,
        t`Once all members are healthy, upgrade to 3.6 one member at a time.`,
      ],
    },
    {
      match: /only supports external etcd version >= (?<least>\w(?:[\w.-]{0,18}\w)?)/,
      certainty: 'proved',
      blames: 'unknown',
      summary: t`This kubeadm requires etcd $1 or later: install a release archive if your distribution does not ship it.`,
      instructions: [
        t`Upgrade the external etcd to {least} or later before you continue with kubeadm.`,
        UPGRADE_STEPWISE,
      ],
    },
  ],
  checks: [detectIncompatibleVersions, detectReturnedLearner, detectEtcd2Snapshot],
  ruledOutByLaterOutput: [clusterIsHealthy],
  rankAfterEvent: { upgraded: 2, downgraded: 2 },
  leadsTo: [...DOWNTIME_EFFECTS, 'no-existing-cluster'],
  instructions: [
    t`Install the version that the cluster runs.`,
    UPGRADE_STEPWISE,
    t`You can downgrade only with "etcdctl downgrade" (3.6) or from a snapshot.`,
  ],
  commands: ['etcdctl endpoint status --cluster -w table'],
};
