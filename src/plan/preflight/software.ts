/** Checks of etcd on each host: installation, version and flags. */

import { upperFirst } from 'es-toolkit/string/upperFirst';
import { cleanLine } from '../../base/clean.ts';
import { formatList, pluralize } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { findValueProblem } from '../../etcd/flag-types.ts';
import { getEtcdPackages, hasEtcdPackage } from '../../etcd/packages.ts';
import { compareMembers, findFlagProblem, findOtherName, getMinorVersion } from '../../etcd/versions.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import { ARCHIVE_STEPS } from '../archive-steps.ts';
import type { PreflightFinding } from '../finding.ts';
import { stop, warn } from '../finding.ts';
import type { HostView } from '../view.ts';
import type { Check } from './check.ts';

export const ETCD_MISSING = 'etcd-missing';
export const ETCD_VERSION = 'etcd-version';
export const NO_PACKAGE = 'no-package';
export const VERSION_MIX = 'version-mix';
export const UNKNOWN_FLAG = 'unknown-flag';
export const FLAG_VALUE = 'flag-value';
export const FLAG_TWICE = 'flag-twice';

/** Whether the host's package manager is supported and offers etcd. */
const canInstallPackage = ({ facts }: HostView) => getEtcdPackages(facts.package.manager) && hasEtcdPackage(facts);

export const checkInstallation: Check = ({ input: { profile }, hosts }) => {
  const { install, version: wantedVersion } = profile.etcd;
  const hostsWithBinary = hosts.filter(({ runtime }) => !runtime.runsImage);
  // A broken binary blocks the plan, because a package would be installed beside it and it would stay first on the
  // path. It is harmless with an archive, whose binary the unit names, or if the plan reinstalls the package.
  const broken = hostsWithBinary.filter(
    ({ archive, needsPackage, facts }) =>
      !archive && facts.etcdBroken !== undefined && !(needsPackage && facts.package.installed !== undefined),
  );
  const missing =
    install === 'present' ? hostsWithBinary.filter((view) => !view.facts.etcd && !broken.includes(view)) : [];
  // Versions of archives have a check of their own, and kubeadm chooses that of a control plane.
  const hostsWithOtherVersion = hosts.filter(
    ({ archive, version, isControlPlane }) =>
      !archive && !isControlPlane && wantedVersion !== undefined && version !== undefined && version !== wantedVersion,
  );
  return [
    ...broken.map(({ name, goArch, facts }) =>
      stop('etcd-broken', [name], {
        what: t`${facts.etcdBroken?.path} does not run on ${name}.`,
        why: t`Its version check prints "${cleanLine(facts.etcdBroken?.output ?? '')}"; ${name} needs an etcd built for ${goArch}.`,
        remedy: [
          t`Install the correct binary, or remove this one:`,
          ...toRootCommands(facts, [`rm ${quote(facts.etcdBroken?.path ?? '')}`]),
        ],
      }),
    ),
    missing.length > 0 &&
      stop(ETCD_MISSING, missing, {
        what: t`etcd is not installed on ${formatList(missing)}.`,
        why: t`The profile says it is already installed (etcd.install: present).`,
        remedy: [t`Install etcd yourself, or set etcd.install to package to install the package.`],
      }),
    ...hosts.filter((view) => view.needsPackage && !canInstallPackage(view)).map(reportNoPackage),
    [...groupBy(hostsWithOtherVersion, ({ version, needsPackage }) => `${version} ${needsPackage}`).values()].map(
      (views) => {
        const fromPackage = views[0]?.needsPackage;
        return stop(ETCD_VERSION, views, {
          what: t`${fromPackage ? formatList(views, t`would get`, t`would get`) : formatList(views, t`has`, t`have`)} etcd ${views[0]?.version}, but the profile specifies ${wantedVersion}.`,
          why: fromPackage
            ? t`The distribution offers no other version of the package.`
            : t`A replay does not replace an installed etcd.`,
          remedy: [
            t`Remove etcd.version from the profile, use a release archive (etcd.install: archive) or install that version on ${pluralize(views.length, t`the host`, t`these hosts`)}.`,
          ],
        });
      },
    ),
  ];
};

const PACKAGE_HINTS: Readonly<Record<string, string>> = {
  apt: t`Debian has the package; Ubuntu has it in universe, which may be disabled.`,
  apk: t`Alpine has had the package in community since 3.22; /etc/apk/repositories lists the active repositories.`,
  dnf: t`Fedora has the package; Red Hat Enterprise Linux and its derivatives do not.`,
};

function reportNoPackage({ name, facts }: HostView): PreflightFinding {
  const { manager, none: isKnownToBeMissing } = facts.package;
  const { refresh } = getEtcdPackages(manager) ?? {};
  const system = facts.os.name || facts.os.id || 'Linux';
  const what = t`There is no etcd package for ${name}, which runs ${system}.`;
  const archiveAdvice = ARCHIVE_STEPS.insteadOfPackage;
  // Only a supported package manager has a command that refreshes its lists.
  if (refresh === undefined) {
    return stop(NO_PACKAGE, [name], {
      what: t`etcd cannot be installed as a package on ${name}.`,
      why: t`Only apt, apk and dnf are supported for packages; ${name} runs ${system}.`,
      remedy: [archiveAdvice, t`Or install etcd on the host yourself; the next run detects it.`],
    });
  }
  return isKnownToBeMissing
    ? stop(NO_PACKAGE, [name], {
        what,
        why: t`It is not in the host’s ${manager} repositories. ${PACKAGE_HINTS[manager] ?? ''}`.trim(),
        remedy: [
          archiveAdvice,
          t`Or, if the package list is outdated, refresh it on ${name}:`,
          ...toRootCommands(facts, [refresh]),
        ],
      })
    : stop(NO_PACKAGE, [name], {
        what: t`Cannot determine whether there is an etcd package for ${name}, which runs ${system}.`,
        why: t`dnf on the host has not fetched its repository metadata yet. Fedora has the package; Red Hat Enterprise Linux and its derivatives do not ship one.`,
        remedy: [
          archiveAdvice,
          t`Or, if you added a repository that has etcd, fetch the metadata on ${name}:`,
          ...toRootCommands(facts, [refresh]),
        ],
      });
}

export const checkVersions: Check = ({ hosts }) => {
  const knownVersions = hosts.flatMap(({ name, version }) => (version === undefined ? [] : [{ name, version }]));
  const distance = compareMembers(knownVersions.map(({ version }) => version));
  if (distance === 'equal') return [];
  const report = distance === 'too-far' ? stop : warn;
  return report(VERSION_MIX, knownVersions, {
    what: t`The hosts have different etcd versions: ${formatList(knownVersions.map(({ name, version }) => `${name} ${getMinorVersion(version)}`))}.`,
    why: t`etcd allows members to be one minor version apart, and only during an upgrade.`,
    remedy: [
      t`Install the same etcd on all hosts, from a release archive (etcd.install: archive) or from the same release of one distribution.`,
    ],
  });
};

// etcd ignores unknown variables and configuration keys, but refuses unknown flags. Which form a setting takes depends
// on the host's runtime.
const IGNORED_BY_ETCD = t`etcd itself would ignore it.`;
const REFUSED_BY_ETCD = t`etcd itself would fail to start with it.`;

export const checkFlags: Check = ({ input: { profile }, hosts }) =>
  Object.entries(profile.etcd.extraArgs).flatMap(([flag, value]) => {
    const hostsWithoutFlag = hosts.flatMap(({ name, version }) => {
      const problem = version === undefined ? undefined : findFlagProblem(flag, version);
      return problem === undefined ? [] : [{ name, version, problem }];
    });
    const [first] = hostsWithoutFlag;
    if (first === undefined) return [checkFlagValue(flag, String(value)), checkFlagAlias(flag, profile.etcd.extraArgs)];
    const isRefused = hosts.some(({ name, runtime }) => runtime.refusesUnknownSettings && name === first.name);
    return stop(UNKNOWN_FLAG, hostsWithoutFlag, {
      what: t`etcd ${first.version} does not recognize etcd.extraArgs.${flag}.`,
      why: `${upperFirst(first.problem)}. ${isRefused ? REFUSED_BY_ETCD : IGNORED_BY_ETCD}`,
      remedy: [t`Correct it in Settings or in the profile.`],
    });
  });

function checkFlagValue(flag: string, value: string) {
  const problem = findValueProblem(flag, value);
  return problem === undefined
    ? []
    : stop(FLAG_VALUE, [], {
        what: t`etcd does not accept etcd.extraArgs.${flag} with this value.`,
        why: `${problem}. ${REFUSED_BY_ETCD}`,
        remedy: [t`Correct it in Settings or in the profile.`],
      });
}

function checkFlagAlias(flag: string, extraArgs: Readonly<Record<string, unknown>>) {
  const other = findOtherName(flag, extraArgs);
  return other === undefined
    ? []
    : stop(FLAG_TWICE, [], {
        what: t`etcd.extraArgs has both ${flag} and ${other}, which set the same option.`,
        why: t`etcd does not start with both.`,
        remedy: [t`Remove ${flag}: ${other} is its newer name.`],
      });
}
