/** Checks of an adopted cluster, and of clients without TLS. */

import { formatList, pluralize } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { isHttp } from '../../etcd/peer-tls.ts';
import { toFlagOfVariable } from '../../etcd/setting.ts';
import { canServeBoth } from '../../etcd/versions.ts';
import { isTrustUpdateOnly, listNoticeableChanges } from '../adopted.ts';
import { type Findings, note, stop, warn } from '../finding.ts';
import { renderMemberFiles } from '../member-files.ts';
import { canChangePeerUrls } from '../peer-tls.ts';
import type { ClusterView, HostView } from '../view.ts';
import type { Check } from './check.ts';
import { cannotMoveLearner } from './release.ts';

/** Members that still run as they were built: what changes for them. They are never all restarted at once. */
export const checkAdopted: Check = (cluster) => {
  const { profileArg, input } = cluster;
  const former = cluster.hosts.filter(isAdopted);
  if (former.length === 0) return [];
  const running = former.filter(({ process }) => process !== undefined);
  if (isSilent(cluster))
    return stop('adopted-silent', former, {
      what: t`${formatList(running, t`runs`, t`run`)} etcd, but no member answers this machine with a quorum.`,
      why: t`Adopted members are changed one at a time beside a quorum. Without an answer nothing shows that there is one.`,
      remedy: [
        t`Bring the cluster up as it was, then run the same command again. To see what is wrong:`,
        `etcd-wizard doctor ${profileArg}`,
      ],
    });
  // The operation reports what happens to them.
  if (input.allowed.postpones || input.allowed.renews) return [];
  if (former.some((view) => isTrustUpdateOnly(cluster, view))) {
    const renamed = former.filter(({ layout, former: before }) => before?.service !== layout.serviceName);
    return renamed.length > 0
      ? stop('adopted-service', renamed, {
          what: t`${formatList(renamed, t`runs`, t`run`)} etcd by a service of another name than ${renamed[0]?.layout.serviceName}.`,
          why: t`Members are restarted one at a time by that name while the CA changes.`,
          remedy: [t`Rename the unit on each host, and restart it.`],
        })
      : noteKept(former, t`Only their files of trusted CAs change now. The rest follows when all trust the new CA.`);
  }
  const changes = new Set(
    former.flatMap((view) => {
      const { variables } = renderMemberFiles(cluster, view);
      const flags = Object.entries(variables).map(([name, value]) => [toFlagOfVariable(name), value]);
      return listNoticeableChanges(view.former?.settings ?? {}, Object.fromEntries(flags));
    }),
  );
  return note('adopted', former, {
    what: t`${describeAdopted(former)}. ${pluralize(former.length, t`It gets`, t`They get`)} configuration, certificates and service of ${input.profile.name}, one member at a time.`,
    why: [t`Data, names and membership stay.`, ...changes].join(' '),
  });
};

const isAdopted = ({ former }: HostView): boolean => former !== undefined;

const isSilent = ({ state, hosts }: ClusterView): boolean =>
  state !== 'running' && hosts.some((view) => isAdopted(view) && view.process !== undefined);

/** Empty if the cluster does not answer: `checkAdopted` stops the run then. */
export const listAdopted = (cluster: ClusterView): HostView[] =>
  isSilent(cluster) ? [] : cluster.hosts.filter(isAdopted);

const describeAdopted = (former: readonly HostView[]): string =>
  t`${formatList(former, t`still runs as it was`, t`still run as they were`)} built`;

export const noteKept = (former: readonly HostView[], why: string): Findings =>
  former.length > 0 &&
  note('adopted-kept', former, {
    what: t`${describeAdopted(former)}, and ${former.length === 1 ? t`is` : t`are`} left so.`,
    why,
  });

/** @param before what comes before the replay by which they get this cluster's configuration */
export function stopForAdopted(cluster: ClusterView, why: string, before = [t`Do that first:`]): Findings {
  const former = listAdopted(cluster);
  if (former.length === 0) return [];
  return stop('adopted-first', former, {
    what: `${describeAdopted(former)}.`,
    why,
    remedy: [...before, `etcd-wizard replay ${cluster.profileArg}`],
  });
}

/** Checks the transition period in which clients move from http to https. */
export const checkPlainClients: Check = ({ input, hosts, profileArg }) => {
  if (!input.profile.etcd.plainHttp || (input.allowed.postpones && hosts.some(({ former }) => former))) return [];
  const old = hosts.filter(({ version }) => version !== undefined && !canServeBoth(version));
  const remove = t`take plainHttp: true out of the profile (below etcd)`;
  if (old.length > 0)
    return stop('plain-http-version', old, {
      what: t`etcd ${old[0]?.version} on ${formatList(old)} cannot serve clients with and without TLS on one port.`,
      why: t`It can since 3.4.25 and 3.5.8; before, it refuses clients without TLS as soon as it serves others with it.`,
      remedy: [
        t`Upgrade in the same run: in the profile set etcd.install: archive and etcd.archives with a later version, in place of etcd.program.`,
        t`Or change all clients at the same time as the members: ${remove}, then:`,
        `etcd-wizard replay ${profileArg}`,
      ],
    });
  return warn('plain-http', [], {
    what: t`Clients may still connect without TLS, on the same port: whoever reaches it can read and write everything.`,
    why: t`The profile says so (etcd.plainHttp), to give clients time to change to https.`,
    remedy: [
      // Before the first replay no member serves https, and there is no certificate.
      t`${hosts.some(({ former }) => former) ? t`After this run, give` : t`Give`} each client an https:// endpoint and a certificate:`,
      `etcd-wizard handoff etcdctl ${profileArg}`,
      t`When all have changed: ${remove}, then:`,
      `etcd-wizard replay ${profileArg}`,
    ],
  });
};

export const checkLearnerTls: Check = ({ input, hosts }) => {
  const { observed } = input;
  if (!canChangePeerUrls(input)) return [];
  const open = hosts.filter(
    ({ name, version }) =>
      observed?.members.some((each) => each.name === name && each.isLearner && each.peerUrls.some(isHttp)) &&
      cannotMoveLearner(version),
  );
  if (open.length === 0) return [];
  return stop('learner-without-tls', open, {
    what: t`${formatList(open, t`is a learner`, t`are learners`)} and cannot go to https in this version of etcd.`,
    why: t`A change of its peer URL would make it a voting member at once, ready or not. etcd does that right since 3.5.31 and 3.6.12.`,
    remedy: [t`Make it a voting member first, when it has caught up:`, 'etcdctl member promote ID'],
  });
};
