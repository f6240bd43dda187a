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
import { findUpgradeFrom2, IS_BEHIND } from '../data/shared.ts';
import { type Cause, type Check, DOWN, type Observation, onlyIf } from '../types.ts';

const FROM_OLD_API = [
  t`With keys of the old API (v2), or with requests to it in the log: start 3.5 again on that member (${BEFORE_NEXT['3.5']} or later), and take enable-v2 out of its settings. Remove or migrate the keys, if there are any.`,
  t`The log keeps the requests until etcd writes a snapshot of its own ("snapshot save" does not count): start it once with --snapshot-count=1, write a key or two, and take the flag out again. Once "etcdutl check v2store" finds nothing, upgrade.`,
];

const ONE_STEP = t`Upgrade one minor version at a time, one member after another: members may be one apart, not more.`;

function detectIncompatibleVersions({ members }: Evidence): Observation | [] {
  const known = members.flatMap((member) => {
    const version = getEtcdVersion(member);
    return version === undefined ? [] : { name: member.name, version };
  });
  const sorted = known.toSorted((a, b) => compareVersions(a.version, b.version));
  const [low, high] = [sorted[0], sorted.at(-1)];
  if (low === undefined || high === undefined || compareMembers([low.version, high.version]) !== 'too-far') return [];
  const text = t`${low.name} has etcd ${low.version}, ${high.name} ${high.version}: more than one minor version apart.`;
  const countDistant = ({ version }: { version: string }): number =>
    known.filter((other) => compareMembers([version, other.version]) === 'too-far').length;
  // The minority version is blamed; on a tie, the newer one.
  const hosts = (countDistant(low) > countDistant(high) ? [low] : [high]).flatMap(({ version }) =>
    known.flatMap((each) => (compareMembers([version, each.version]) === 'equal' ? each.name : [])),
  );
  return { hosts, text };
}

const IS_LEARNER =
  /rpc not supported for learner|"[a-z-]*is-learner": ?true|can only promote a learner member|learner is not ready/;
const IS_36 = /^v?3\.6(?:\.|$)/;

/** A member that was promoted long ago is a learner again since the upgrade to etcd 3.6. */
const detectReturnedLearner: Check = inPastedText(({ lines, userContext = [] }) => {
  const learner = lines.filter(({ raw }) => IS_LEARNER.test(raw));
  const upgrade = userContext.find(({ event }) => event === 'upgraded');
  const releases = [upgrade?.versions?.to ?? '', ...listNamedReleases(lines)];
  if (learner.length === 0 || upgrade === undefined || !releases.some((each) => IS_36.test(each))) return [];
  return {
    title: t`Since the upgrade to etcd 3.6 a member that was promoted counts as a learner again`,
    text: [quoteStatement(upgrade), ...learner.slice(0, 1).map(quoteLine)],
    lines: learner,
    instructions: [
      t`etcd 3.5.1 to 3.5.19 wrote a promotion only into the older one of its two member lists, and 3.6 reads the newer one. The data is sound: remove no member.`,
      t`Upgrade no further member now. Start etcd 3.5 again on this one, with the same data: ${BEFORE_NEXT['3.5']} or later. Bring all others to it, too: it puts the list right.`,
      t`Once all are healthy, upgrade to 3.6, one member after another.`,
    ],
    commands: ['etcdctl member list -w table', 'etcdctl endpoint status --cluster -w table'],
  };
});

/** A snapshot of etcd 2 has no database beside it, and 3.0 and 3.1 write a new one only after many changes. */
const detectSnapshotOf2: Check = (evidence) => {
  const upgraded = findUpgradeFrom2(evidence.lines);
  const line = evidence.lines.find(({ raw }) => IS_BEHIND.test(raw));
  if (upgraded === undefined || line === undefined) return [];
  return {
    title: t`The last snapshot of this data is still one of etcd 2, and etcd 3.2 and later want one of their own`,
    text: [quoteLine(upgraded), quoteLine(line)],
    hosts: line.host === undefined ? [] : [line.host],
    lines: [line],
    instructions: [
      t`The data is sound: remove nothing, and restore no snapshot.`,
      t`Start the release before this one again (3.1 or 3.0) on the same data. Let it write a snapshot of its own: start it with --snapshot-count=10 and write some keys, until its log has "saved snapshot". Then upgrade again.`,
    ],
  };
};

export const versionIncompatible: Cause = {
  id: 'version-incompatible',
  family: 'membership',
  title: t`This version of etcd does not fit the cluster, its data, or Kubernetes`,
  explanation: t`etcd goes up one minor version at a time, and not down by simply starting an older binary: data of a newer version is refused, and members that are too far apart refuse each other. 3.6 also refuses data that still has keys of the old API (v2). kubeadm stops if an external etcd is older than its own minimum (3.5.24 in newer releases).`,
  patterns: [
    {
      match: /server version is not allowed to join when downgrade is enabled/,
      on: 'text',
      certainty: 'proved',
      values: (_match, { fields }) => ({ version: fields['target-cluster-version'] ?? '3.5' }),
      instructions: t`The cluster is going back to etcd {version}, and lets no other release join. Start {version} on this member, too, or end the downgrade on one that runs.`,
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
      on: 'text',
      certainty: 'proved',
      when: ({ message }) => !/is not allowed to join when/.test(message),
    },
    {
      match:
        /disallowed (?:custom )?(?:content in )?v2 ?(?:store|WAL)|detected (?:disallowed )?custom v2 ?store content|illegal v2store content|v2-deprecation=/i,
      on: 'text',
      instructions: FROM_OLD_API,
      commands: ['etcdutl check v2store --data-dir /var/lib/etcd'],
    },
    {
      match: /membership: too many learner members/,
      on: 'text',
      certainty: 'proved',
      summary: t`Members of 3.5 that were once learners count as learners again in 3.6: go back to 3.5, bring all members to ${BEFORE_NEXT['3.5']} or later, then upgrade.`,
      instructions: [
        t`Start etcd 3.5 again on this member, with the same data: ${BEFORE_NEXT['3.5']} or later. Bring all other members to it, too.`,
        t`Once all are healthy, upgrade to 3.6, one member after another.`,
      ],
    },
    {
      match: /only supports external etcd version >= (?<least>\w(?:[\w.-]{0,18}\w)?)/,
      certainty: 'proved',
      blames: 'nobody',
      summary: t`This kubeadm needs at least etcd $1: install a release archive where the distribution has none.`,
      instructions: [t`Upgrade the external etcd to {least} or later before kubeadm goes on.`, ONE_STEP],
    },
  ],
  checks: [detectIncompatibleVersions, detectReturnedLearner, detectSnapshotOf2],
  ruledOutBy: [clusterIsHealthy],
  suggestedBy: { upgraded: 2, downgraded: 2 },
  leadsTo: [...DOWN, 'no-existing-cluster'],
  instructions: [
    t`Install the version that the cluster runs.`,
    ONE_STEP,
    t`Down goes only by "etcdctl downgrade" (3.6) or from a snapshot.`,
  ],
  commands: ['etcdctl endpoint status --cluster -w table'],
};
