/**
 * Checks for conflicts on a host: another etcd, another cluster's files, data without configuration. A "foreign" etcd
 * is a process that is not this cluster's member. With --take-over HOST the user allows replacing what is there.
 */

import { posix } from 'node:path';
import type { EtcdProcess } from '../../base/facts.ts';
import { formatCount, formatList, formatSome, pluralize } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { formatRetry } from '../../base/suggested-command.ts';
import { hasOwnAuthority } from '../../profile/authority.ts';
import { getInit } from '../../runtimes/init.ts';
import { MANIFESTS } from '../../runtimes/static-pod/layout.ts';
import { stop, warn } from '../finding.ts';
import { canStop, getServiceName, hasLeftoverData, isConflicting, isPackageDefault } from '../foreign-etcd.ts';
import { type ClusterView, getReplayCommand, type HostView, hasTrustedCa } from '../view.ts';
import type { Check } from './check.ts';

/** The command that repeats this run with --take-over. Pass all affected hosts, or the next run would stop again. */
export const formatTakeOver = (cluster: ClusterView, hosts: readonly string[]) =>
  formatRetry(cluster.input.allowed.takeOverCommand ?? getReplayCommand(cluster), { '--take-over': hosts });

/** If the process is a member of another cluster that etcd-wizard has set up, that cluster's name; else undefined. */
const findOtherCluster = ({ input: { profile } }: ClusterView, view: HostView, process: EtcdProcess) =>
  view.configuredCluster !== profile.name &&
  getServiceName(process) === view.layout.serviceName &&
  !isPackageDefault(process)
    ? view.configuredCluster
    : undefined;

/** Whether stopping this etcd needs --take-over: it has a service of its own, and may be in use. */
const needsConsent = (process: EtcdProcess): boolean =>
  getServiceName(process) !== undefined && !isPackageDefault(process);

/** Hosts that need --take-over, including those for which the user has already passed it. */
const listTakeOverHosts = (hosts: readonly HostView[]) =>
  hosts.filter((view) => view.takeOver || view.foreignProcesses.some(needsConsent)).map(({ name }) => name);

const formatLogin = ({ host, facts }: HostView): string => `${facts.user}@${host.ssh.host ?? host.address}`;

export const checkForeignEtcd: Check = (cluster) => {
  const { hosts } = cluster;
  // The first host whose foreign etcd runs as a service that etcd-wizard did not set up.
  const adoptable = hosts.find((view) =>
    view.foreignProcesses.some((each) => needsConsent(each) && findOtherCluster(cluster, view, each) === undefined),
  );
  return hosts.flatMap((view) =>
    view.foreignProcesses.flatMap((process) => {
      const { name } = view;
      const otherCluster = findOtherCluster(cluster, view, process);
      const service = getServiceName(process);
      const { label } = getInit(view.facts.init);
      const data = process.dataDir ?? t`an unknown directory`;
      // The package's own member has no data, and the plan's steps say that it is stopped.
      if (isPackageDefault(process)) return [];
      // The plan's own steps say that a returning host's old member is stopped.
      if (view.isReturningHost && canStop(view, process)) return [];
      if (service === undefined)
        return stop('foreign-etcd', [name], {
          what: t`Another etcd is running on ${name} (process ${process.pid}, user ${process.user}, data in ${data}).`,
          why: t`It has no service of its own, so the wizard cannot stop it: it was started by a container, by the kubelet or manually.`,
          remedy: [t`Stop it where it was started, or choose another host.`],
        });
      if (canStop(view, process))
        return warn('take-over', [name], {
          what: t`The etcd${otherCluster === undefined ? '' : t` of the cluster ${otherCluster}`} on ${name} (${label(service)}, data in ${data}) will be stopped.`,
          why: t`You passed this host to --take-over. Its data is kept.`,
          isLoss: true,
        });
      // `checkRunningClusters` reports all hosts of that cluster together.
      if (otherCluster !== undefined) return [];
      return stop('foreign-etcd', [name], {
        what: t`Another etcd is running on ${name} (${label(service)}, data in ${data}).`,
        why:
          process.keyCount === undefined
            ? t`It may hold data and may still be in use.`
            : t`It holds ${formatCount(process.keyCount, 'key')} and may still be in use.`,
        remedy: [
          t`If it belongs to a cluster that you use, adopt that cluster into its own profile; it keeps running with all its data:`,
          // `adopt` needs only one host. All findings name the same one, so that the command is shown only once.
          `etcd-wizard adopt ${quote(formatLogin(adoptable ?? view))}`,
          t`If it is no longer needed, confirm stopping it; its data is kept:`,
          formatTakeOver(cluster, listTakeOverHosts(hosts)),
        ],
      });
    }),
  );
};

/** A running cluster of another profile, usually this one under its old name. */
export const checkRunningClusters: Check = (cluster) => {
  const { hosts } = cluster;
  const found = hosts.flatMap((view) => {
    const [otherCluster] = view.foreignProcesses.flatMap((process) => findOtherCluster(cluster, view, process) ?? []);
    return view.takeOver || otherCluster === undefined ? [] : [{ name: view.name, otherCluster }];
  });
  return [...groupBy(found, ({ otherCluster }) => otherCluster)].map(([otherCluster, members]) =>
    stop('other-cluster-runs', members, {
      what: t`${formatList(members, t`runs a member`, t`run members`)} of another cluster, ${otherCluster}.`,
      why: t`etcd-wizard set it up, and a host can run only one member. A replay never renames a cluster.`,
      remedy: [
        t`If you only renamed it in this profile, restore name: ${otherCluster}. If it is no longer needed, uninstall it first:`,
        `etcd-wizard uninstall ${otherCluster}`,
        t`Or confirm stopping it; its data is kept:`,
        formatTakeOver(cluster, listTakeOverHosts(hosts)),
      ],
    }),
  );
};

/** Reports the configuration of another cluster on a host where no etcd of that cluster runs. */
export const checkOtherClusters: Check = (cluster) =>
  cluster.hosts.flatMap(({ name, configuredCluster, foreignProcesses, takeOver: isTakenOver, layout }) => {
    // A host with a foreign etcd process is left to `checkForeignEtcd` and `checkRunningClusters`.
    if (
      configuredCluster === undefined ||
      configuredCluster === cluster.input.profile.name ||
      foreignProcesses.length > 0
    )
      return [];
    return (isTakenOver ? warn : stop)('other-cluster', [name], {
      what: t`${name} has the configuration of another cluster, ${configuredCluster} (${layout.confFile}).`,
      why: t`etcd-wizard wrote it, and a host can run only one member.`,
      remedy: isTakenOver
        ? []
        : [
            t`If ${configuredCluster} no longer runs on that host, or was only renamed in this profile, uninstall it first:`,
            `etcd-wizard uninstall ${configuredCluster}`,
            t`Or confirm replacing its configuration (a copy is kept) and moving conflicting data aside:`,
            formatTakeOver(cluster, [name]),
          ],
    });
  });

export const checkLeftoverData: Check = (cluster) =>
  cluster.hosts.flatMap((view) => {
    const { name, layout, facts, foreignProcesses } = view;
    const hasEtcdData = facts.dataDirs[layout.dataDir]?.hasWal === true;
    // Data that a running foreign etcd uses is reported with that process.
    if (
      !hasLeftoverData(view) ||
      foreignProcesses.some(({ dataDir }) => dataDir !== undefined && isConflicting(view, dataDir))
    )
      return [];
    const what = t`${layout.dataDir} on ${name} contains ${hasEtcdData ? t`etcd data` : t`files`}, but the host has no configuration for this cluster.`;
    // A joining host needs no finding if the user has allowed the take-over, or if the data is from an interrupted
    // restore, which this run repeats.
    const isFromInterruptedRestore = cluster.input.state.restore?.exchanges;
    if (view.getsNewData && (view.takeOver || isFromInterruptedRestore)) return [];
    if (view.takeOver)
      return warn('left-over-data', [name], {
        what,
        why: t`You passed this host to --take-over: the directory is moved aside, not deleted.`,
        isLoss: true,
      });
    return stop('left-over-data', [name], {
      what,
      why: hasEtcdData
        ? t`A member started in this directory would come up with the old data and the old cluster’s identity.`
        : t`The wizard does not recognize these files.`,
      remedy: [t`Choose another etcd.dataDir, or confirm moving the directory aside:`, formatTakeOver(cluster, [name])],
    });
  });

/**
 * Whether the file already has the CA that members are to trust, as when a kubeadm user has put it there. While an
 * external CA's certificate is not known yet (`hasTrustedCa` gives undefined), any file is assumed to be right.
 */
const isUserCa = (cluster: ClusterView, view: HostView, path: string) =>
  cluster.anchors.some(
    (anchor) =>
      view.layout.trust[anchor] === path &&
      (hasTrustedCa(cluster, view, anchor) ?? !hasOwnAuthority(cluster.input.profile)),
  );

/** Reports files that the wizard did not write but that are at its paths. They are backed up and replaced. */
export const checkConflictingFiles: Check = (cluster) => {
  const { input, hosts } = cluster;
  return hosts.flatMap((view) => {
    const { name, hasClusterFiles, hasFormerFiles, facts, layout, configuredCluster, takeOver: isTakenOver } = view;
    // The wizard wrote the files of such a host: for this cluster, under an earlier CA, or for another cluster.
    if (hasClusterFiles || hasFormerFiles || configuredCluster !== undefined) return [];
    // An adopted pod already has its files at these paths.
    if (view.isReturningHost && view.runtime.usesKubelet) return [];
    const ourPaths = [
      layout.confFile,
      layout.unitFile ?? '',
      layout.openrc?.settingsFile ?? '',
      layout.trust.client,
      layout.trust.peer,
      ...Object.values(layout.certificates).flatMap(({ cert, key }) => [cert, key]),
    ];
    // A link to /dev/null only masks a systemd unit.
    const existingPaths = [...new Set(ourPaths)].filter(
      (path) =>
        facts.files[path] !== undefined && facts.files[path]?.target !== '/dev/null' && !isUserCa(cluster, view, path),
    );
    if (existingPaths.length === 0) return [];
    const kubernetesPaths = existingPaths.filter(
      (path) =>
        layout.naming === 'kubeadm' && [layout.certificateRoot, MANIFESTS].some((at) => path.startsWith(`${at}/`)),
    );
    if (kubernetesPaths.length > 0 && !isTakenOver)
      return stop('kubernetes-files', [name], {
        what: t`${formatSome(kubernetesPaths)} ${pluralize(kubernetesPaths.length, t`is`, t`are`)} already on ${name} and not part of this cluster.`,
        why: t`They were created by kubeadm or manually; Kubernetes on that host may need them.`,
        remedy: [
          t`If they are no longer needed, confirm replacing them; they are backed up first:`,
          formatTakeOver(cluster, [name]),
        ],
      });
    return warn('files-replaced', [name], {
      what: t`${formatSome(existingPaths)} on ${name} will be replaced.`,
      why: pluralize(
        existingPaths.length,
        t`A user or a package put it there. It is backed up first, preserving owner and mode.`,
        t`A user or a package put them there. They are backed up first, preserving owner and mode.`,
      ),
      remedy: [
        t`${pluralize(existingPaths.length, t`The copy`, t`The copies`)} will be in ${posix.join(layout.backupRoot ?? '', input.stamp)}.`,
      ],
    });
  });
};
