/** Names the release of etcd that a package brings or has brought to the hosts, and what is known about it. */
import { formatList } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { describeRating } from '../../etcd/known-faults.ts';
import { NEW_CLUSTER_RELEASE, rateForNewCluster } from '../../etcd/new-cluster-release.ts';
import { note, warn } from '../finding.ts';
import type { HostView } from '../view.ts';
import type { Check } from './check.ts';

/** A new cluster also runs an etcd that is already installed, so its faults count, too. */
const hasInstalled = ({ needsPackage, archive, runtime, version }: HostView): boolean =>
  !needsPackage && archive === undefined && !runtime.runsImage && version !== undefined;

export const checkPackageRelease: Check = ({ input, hosts, state, profileArg }) => {
  if (input.allowed.renews !== undefined) return [];
  const { length: count } = input.profile.hosts;
  const remedy = [
    t`For a better version, set this in the profile. This computer downloads it, so the hosts need no internet access:`,
    `etcd: { install: archive, version: "${NEW_CLUSTER_RELEASE}" }`,
  ];
  const getting = hosts.filter(({ needsPackage, version }) => needsPackage && version !== undefined);
  const having = state === 'new' ? hosts.filter(hasInstalled) : [];
  return [
    ...[...groupBy(getting, ({ version = '' }) => version)].map(([version, members]) => {
      const rating = rateForNewCluster(version, count);
      const what = t`${formatList(members, t`gets`, t`get`)} etcd ${version} from the distribution’s package.`;
      if (rating.isRecommended)
        return note('package-release', members, {
          what,
          why: t`This version has no known bugs that affect this cluster.`,
        });
      const upgrade = rating.better && [
        t`To upgrade all members to a better version afterward:`,
        `etcd-wizard upgrade ${profileArg} --to ${rating.better}`,
      ];
      return warn('package-release', members, {
        what,
        why: describeRating(rating) ?? '',
        remedy: state === 'new' ? remedy : upgrade || [],
      });
    }),
    ...[...groupBy(having, ({ version = '' }) => version)].map(([version, members]) => {
      const why = describeRating(rateForNewCluster(version, count));
      return (
        why !== undefined &&
        warn('package-release', members, {
          what: t`${formatList(members, t`has`, t`have`)} etcd ${version}, which the cluster will run.`,
          why,
          remedy,
        })
      );
    }),
  ];
};
