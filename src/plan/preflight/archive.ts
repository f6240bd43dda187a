/** Checks of release archives: one for every host, and enough free space. */

import { formatBytes, formatList } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { isReleasedArch } from '../../etcd/arch.ts';
import { findEtcdSource } from '../../etcd/packages.ts';
import { LINK_FOLDER, PROGRAM_FOLDER, parseReleaseName } from '../../etcd/release.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import { getArchiveSource } from '../archive.ts';
import type { Findings, PreflightFinding } from '../finding.ts';
import { stop, warn } from '../finding.ts';
import type { ClusterView, HostView } from '../view.ts';
import type { Check } from './check.ts';
import { adviseOnFreeSpace } from './machine.ts';

/** Bytes for links, checksums and file system overhead. */
const MARGIN = 8 * 2 ** 20;

export const checkArchives: Check = (cluster) => {
  const { input, hosts } = cluster;
  if (input.allowed.renews !== undefined || hosts.every(({ archive }) => archive === undefined)) return [];
  const switching = hosts.filter(({ archive }) => archive?.needsSwitch);
  return [
    checkArchitecture(cluster),
    checkVersion(cluster),
    input.archives?.findings.map((finding) => offerPackage(cluster, finding)),
    switching.map((view) => [checkForeignPrograms(cluster, view), checkSpace(view)]),
  ];
};

/** Without the archive, hosts of a new cluster can still have their package. */
function offerPackage({ state, hosts }: ClusterView, finding: PreflightFinding): PreflightFinding {
  const affected = hosts.filter(({ name }) => finding.hosts.includes(name));
  const isPossible = state === 'new' && affected.every(({ facts }) => findEtcdSource(facts).from === 'package');
  if (finding.severity !== 'stop' || !isPossible) return finding;
  const offer = t`Or have the distribution’s package, in the wizard’s answers or in the profile:`;
  return { ...finding, remedy: [...finding.remedy, offer, 'etcd: { install: package }'] };
}

function checkArchitecture({ input: { profile }, hosts }: ClusterView): Findings {
  const without = hosts.filter(({ archive }) => archive !== undefined && archive.entry === undefined);
  const present = [...new Set(profile.etcd.archives.map(({ arch }) => arch))];
  return [...groupBy(without, ({ goArch }) => goArch)].map(([goArch, views]) => {
    if (isReleasedArch(goArch))
      return stop('archive-missing', views, {
        what: t`${formatList(views, t`needs`, t`need`)} an archive for ${goArch}; the profile has none.`,
        why: t`etcd.archives has one for ${formatList(present)}. A program for another processor does not start.`,
        remedy: [t`Add an entry with arch: ${goArch} to etcd.archives.`],
      });
    const narrowed = views.find(({ facts }) => facts.userlandBits === 32 && /64/.test(facts.kernelArch));
    const only = t`etcd is released for 64-bit systems only: amd64, arm64, ppc64le and s390x.`;
    return stop('archive-architecture', views, {
      what: t`There is no release archive of etcd for ${formatList(views)} (${goArch}).`,
      why: narrowed
        ? t`${only} The kernel there is 64-bit (${narrowed.facts.kernelArch}), the installed system is not.`
        : only,
      remedy: [
        ...(narrowed ? [t`Install the 64-bit system (64-bit Raspberry Pi OS), or:`] : []),
        t`Set etcd.install to package: Debian and Alpine build etcd for more processors.`,
      ],
    });
  });
}

/** Compares the profile's version with that of the archive, or with its file name until the archive is examined. */
function checkVersion({ input: { profile }, hosts }: ClusterView): Findings {
  const { version: wanted } = profile.etcd;
  return profile.etcd.archives.flatMap((entry) => {
    const views = hosts.filter(({ archive }) => archive?.entry === entry);
    const source = getArchiveSource(entry);
    const called = parseReleaseName(source);
    const version = views[0]?.archive?.fact?.version ?? called?.version;
    if (views.length === 0) return [];
    if (called !== undefined && called.arch !== entry.arch)
      return stop('archive-arch', views, {
        what: t`The profile’s archive for ${entry.arch} is one for ${called.arch}.`,
        why: t`It is called ${source}.`,
        remedy: [t`Correct arch, or name the archive for ${entry.arch}, in etcd.archives.`],
      });
    if (wanted === undefined || version === undefined || version === wanted) return [];
    return stop('archive-version', views, {
      what: t`The profile wants etcd ${wanted}; its archive for ${entry.arch} has etcd ${version}.`,
      why: t`${source} was named.`,
      remedy: [t`Make etcd.version and etcd.archives agree; without etcd.version the archives alone say it.`],
    });
  });
}

function checkForeignPrograms({ profileArg }: ClusterView, { name, archive, takeOver }: HostView): Findings {
  const there = archive?.conflicting ?? [];
  if (there.length === 0) return [];
  const what = t`On ${name} ${formatList(there, t`is`, t`are`)} there already, not from etcd-wizard.`;
  return takeOver
    ? warn('programs-replaced', [name], {
        what,
        why: t`You named this host with --take-over: what is there is copied to /var/backups/etcd-wizard and replaced.`,
      })
    : stop('programs-in-the-way', [name], {
        what,
        why: t`Programs of a release archive are linked to in ${LINK_FOLDER}; foreign programs there are not replaced without your consent.`,
        remedy: [
          t`If it is the etcd that shall be used, set etcd.install to present. Else agree to replacing it; a copy is kept:`,
          `etcd-wizard replay ${profileArg} --take-over ${name}`,
        ],
      });
}

function checkSpace({ name, facts, archive }: HostView): Findings {
  const mounts = facts.mounts.filter(({ path }) => path === PROGRAM_FOLDER || path === LINK_FOLDER);
  const readOnly = mounts.find((mount) => mount.readOnly);
  if (readOnly !== undefined)
    return stop('programs-read-only', [name], {
      what: t`On ${name} nothing can be written to ${readOnly.path}: its file system is read-only.`,
      why: t`Programs of a release archive go to ${PROGRAM_FOLDER} and ${LINK_FOLDER}.`,
      remedy: [
        t`Put etcd there the way that this system has for it and set etcd.install to present, or make it writable:`,
        ...toRootCommands(facts, ['mount -o remount,rw /usr']),
      ],
    });
  const folder = mounts.find(({ path }) => path === PROGRAM_FOLDER);
  if (!archive?.needsTransfer || archive.fact === undefined || folder === undefined) return [];
  const needed = archive.fact.bytes + archive.fact.unpackedBytes + MARGIN;
  if (folder.availableBytes >= needed) return [];
  return stop('programs-no-space', [name], {
    what: t`${name} has ${formatBytes(folder.availableBytes)} left where ${PROGRAM_FOLDER} is; ${formatBytes(needed)} are needed.`,
    why: t`The archive and the programs in it lie there while it is unpacked.`,
    remedy: adviseOnFreeSpace(facts, PROGRAM_FOLDER),
  });
}
