/** Checks that members still have their data, at the place where the profile has it. */

import { formatList, pluralize } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { readDisks } from '../../etcd/data-disk.ts';
import { getQuorum } from '../../etcd/members.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import { getInit } from '../../runtimes/init.ts';
import { type PreflightFinding, stop } from '../finding.ts';
import { hasLeftoverData } from '../foreign-etcd.ts';
import { isServing } from '../input.ts';
import type { ClusterView, HostView } from '../view.ts';
import { isKnownCluster } from '../view.ts';
import type { Check } from './check.ts';
import { formatCommand } from './identity.ts';

interface FormerFolder {
  field: 'dataDir' | 'walDir';
  before: string;
  after: string;
  /** The profile had no such field. */
  isUnset?: boolean;
}

/** Where data or log lie if the host's configuration names another folder, unless that one is known to be empty. */
function findPreviousDataFolder({
  current,
  layout: { dataDir, walDir },
  facts,
  configuredCluster,
  isOurs,
}: HostView): FormerFolder | undefined {
  const { ETCD_DATA_DIR: before, ETCD_WAL_DIR: log } = current ?? {};
  if (!isOurs || configuredCluster === undefined || before === undefined) return undefined;
  const isEmpty = log === undefined && facts.dataDirs[before]?.hasWal === false;
  if (before !== dataDir) return isEmpty ? undefined : { field: 'dataDir', before, after: dataDir };
  const inData = `${dataDir}/member/wal`;
  const [was, is] = [log ?? inData, walDir ?? inData];
  return was === is || isEmpty ? undefined : { field: 'walDir', before: was, after: is, isUnset: log === undefined };
}

export const checkDataDirs: Check = ({ profileArg, hosts }) => {
  const moved = hosts.flatMap((view) => {
    const folder = findPreviousDataFolder(view);
    return folder === undefined ? [] : [{ name: view.name, host: view.host, ...folder }];
  });
  return [...groupBy(moved, ({ before, after }) => `${before} ${after}`).values()].map((members) => {
    const [{ field, before, after, isUnset } = { field: 'dataDir' as const }] = members;
    const isOfAll = members.length === hosts.length && members.every(({ host }) => host[field] === undefined);
    const setting = isOfAll ? `etcd.${field}` : field;
    const place = isOfAll ? '' : t` (below hosts, for ${formatList(members)})`;
    return stop('data-dir-changed', members, {
      what: t`The profile puts the ${field === 'dataDir' ? t`data` : t`write-ahead log`} of ${formatList(members)} into ${after}; it lies in ${before}.`,
      why: t`A member started on an empty folder would silently begin an empty cluster. A replay never moves data.`,
      remedy: [
        isUnset
          ? t`Take ${setting} out of the profile${place}, or replace the ${pluralize(members.length, t`member`, t`members one by one`)}:`
          : t`Put ${setting}: ${before} back into the profile${place}, or replace the ${pluralize(members.length, t`member`, t`members one by one`)}:`,
        ...members.map(({ name }) => formatCommand('member', 'replace', profileArg, name)),
      ],
    });
  });
};

const DISK_MISSING = 'disk-missing';

/** If a member waits for a disk that is not mounted, the state of its data is unknown. */
export const checkDataDisks: Check = ({ profileArg, hosts }) =>
  hosts.map((view) => {
    const { name, host, newcomer, disks, layout, facts } = view;
    const started = facts.files[layout.unitFile ?? layout.confFile]?.content ?? '';
    const missing = readDisks(started).filter((disk) => !disks.includes(disk));
    if (newcomer || missing.length === 0 || findPreviousDataFolder(view) !== undefined) return [];
    return stop(DISK_MISSING, [name], {
      what: t`The disk of ${name}’s data is not mounted at ${formatList(missing)}.`,
      why: t`etcd does not start without it: in an empty folder it would begin an empty cluster.`,
      remedy: [
        t`See whether the disk is plugged in, and mount it; etcd then starts by itself:`,
        ...toRootCommands(
          facts,
          missing.map((disk) => `mount ${disk}`),
        ),
        t`If the disk is lost and other members work, put a new member in its place:`,
        formatCommand('member', 'replace', profileArg, name, '--address', host.address),
        ...(layout.unitFile === undefined
          ? []
          : [
              t`If you have moved the data away from that disk, remove this file there, and replay the profile:`,
              layout.unitFile,
            ]),
      ],
    });
  });

/** Drops findings about data on hosts whose data disk is not mounted. */
export function withoutUnmountedData(findings: PreflightFinding[]): PreflightFinding[] {
  const hosts = findings.flatMap((each) => (each.id === DISK_MISSING ? each.hosts : []));
  return findings.filter(
    (each) => !/^(data-lost|wal-|leftover-)/.test(each.id) || !each.hosts.some((name) => hosts.includes(name)),
  );
}

/**
 * A known member that lost its write-ahead log could vote twice in the same election, so it needs a new identity. While other
 * members run, etcd itself refuses it ("already bootstrapped"); otherwise only this check does.
 */
export const checkLogs: Check = (cluster) => {
  const { input, profileArg, hosts } = cluster;
  const { profile } = input;
  const empty = hosts.filter(
    (view) => !view.hasStarted && findPreviousDataFolder(view) === undefined && !hasLeftoverData(view),
  );
  const lost = empty.filter((view) => wasStarted(cluster, view));
  const serves = isServing(input);
  if (!serves && lost.length === profile.hosts.length) {
    return stop('data-lost', lost, {
      what: t`${profile.name} has been running, but none of its members has any data.`,
      why: t`Starting now would make an empty cluster in its place.`,
      remedy: [
        t`Restore a snapshot:`,
        formatCommand('snapshot', 'restore', profileArg, 'FILE'),
        t`To start again without the old data, remove the cluster first:`,
        formatCommand('uninstall', profileArg),
      ],
    });
  }
  const unsure =
    input.observed === undefined && !isKnownCluster(input.state) && hosts.some(({ hasStarted }) => hasStarted)
      ? empty.filter((view) => !lost.includes(view))
      : [];
  // Without a majority the remaining members cannot add new ones.
  const { length: total } = profile.hosts;
  const isMajorityLost = lost.length > 0 && total - lost.length < getQuorum(total);
  if (isMajorityLost && !serves)
    return stop('data-lost', lost, {
      what: t`${formatList(lost, t`has`, t`have`)} no data any more, and ${profile.name} has lost its majority.`,
      why: t`Without it the other members can neither write nor take in new ones.`,
      remedy: [
        t`Save the data of a member that is left, and restore it on all hosts:`,
        formatCommand('snapshot', 'save', profileArg),
        formatCommand('snapshot', 'restore', profileArg, 'FILE'),
      ],
    });
  const isLearner = (name: string) => input.observed?.members.some((each) => each.name === name && each.isLearner);
  return [
    ...lost.map(({ name, host, layout }) =>
      stop('wal-lost', [name], {
        what: t`${name} has been a member, but its data is gone (${layout.walDir ?? `${layout.dataDir}/member/wal`}).`,
        why: t`Started empty under its old identity it could vote twice and lose what the cluster has confirmed. It has to come back as a new member.`,
        remedy: [
          // A learner would be taken for the newcomer of an interrupted replacement.
          ...(isLearner(name) ? [formatCommand('member', 'remove', profileArg, name)] : []),
          formatCommand('member', isLearner(name) ? 'add' : 'replace', profileArg, name, '--address', host.address),
        ],
      }),
    ),
    unsure.length > 0 &&
      stop('wal-unsure', unsure, {
        what: t`Whether ${formatList(unsure, t`has`, t`have`)} ever been started cannot be told from here.`,
        why: t`Other members have data and none of them answers; this machine did not make the cluster. A member that lost its data must not be started empty.`,
        remedy: [
          t`Go on from the machine that made the cluster, or start the other members first:`,
          ...hosts
            .filter(({ hasStarted }) => hasStarted)
            .slice(0, 1)
            .flatMap(({ facts, layout }) =>
              toRootCommands(facts, [getInit(facts.init).start(layout.serviceName ?? 'etcd', 'start')]),
            ),
        ],
      }),
  ];
};

/** A member with published client URLs has run before. Without an answer from the cluster, the record of its first verification counts. */
function wasStarted({ input: { observed, state } }: ClusterView, { name }: HostView): boolean {
  if (observed) return (observed.members.find((each) => each.name === name)?.clientUrls.length ?? 0) > 0;
  return state.bootstrappedAt !== undefined;
}
