/** Checks of etcd on each host: installation, version and flags. */

import { cleanLine } from '../../base/clean.ts';
import { formatList, pluralize } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { getEtcdPackages, hasEtcdPackage } from '../../etcd/packages.ts';
import { compareMembers, findFlagProblem, findOtherName, getMinorVersion } from '../../etcd/versions.ts';
import { findValueProblem } from '../../etcd/yaml.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import type { PreflightFinding } from '../finding.ts';
import { stop, warn } from '../finding.ts';
import type { HostView } from '../view.ts';
import type { Check } from './check.ts';

export const checkInstallation: Check = ({ input: { profile }, hosts }) => {
  const { install, version: wanted } = profile.etcd;
  const onHost = hosts.filter(({ runtime }) => !runtime.runsImage);
  // A package is installed beside the broken program, which stays first on the path. With an archive the unit names its program.
  const broken = onHost.filter(
    ({ archive, needsPackage, facts }) =>
      !archive && facts.etcdBroken !== undefined && !(needsPackage && facts.package.installed !== undefined),
  );
  const missing = install === 'present' ? onHost.filter((view) => !view.facts.etcd && !broken.includes(view)) : [];
  // Versions of archives have a check of their own.
  const others = hosts.filter(
    ({ archive, version }) => !archive && wanted !== undefined && version !== undefined && version !== wanted,
  );
  return [
    ...broken.map(({ name, goArch, facts }) =>
      stop('etcd-broken', [name], {
        what: t`On ${name} ${facts.etcdBroken?.path} does not run.`,
        why: t`Asked for its version it says "${cleanLine(facts.etcdBroken?.output ?? '')}"; ${name} needs an etcd for ${goArch}.`,
        remedy: [
          t`Put the right one there, or remove it:`,
          ...toRootCommands(facts, [`rm ${quote(facts.etcdBroken?.path ?? '')}`]),
        ],
      }),
    ),
    missing.length > 0 &&
      stop('etcd-missing', missing, {
        what: t`etcd is not installed on ${formatList(missing)}.`,
        why: t`The profile says that it is already there (etcd.install: present).`,
        remedy: [t`Install it there, or have its package installed: set etcd.install to package.`],
      }),
    ...hosts
      .filter(
        (view) => view.needsPackage && !(getEtcdPackages(view.facts.package.manager) && hasEtcdPackage(view.facts)),
      )
      .map(reportNoPackage),
    [...groupBy(others, ({ version, needsPackage }) => `${version} ${needsPackage}`).values()].map((views) => {
      const fromPackage = views[0]?.needsPackage;
      return stop('etcd-version', views, {
        what: t`${fromPackage ? formatList(views, t`would get`, t`would get`) : formatList(views, t`has`, t`have`)} etcd ${views[0]?.version}, the profile wants ${wanted}.`,
        why: fromPackage
          ? t`The distribution’s package has no other version.`
          : t`An installed etcd is not replaced by a replay.`,
        remedy: [
          t`Take etcd.version out of the profile, have it from a release archive (etcd.install: archive), or install that version on ${pluralize(views.length, t`the host`, t`these hosts`)}.`,
        ],
      });
    }),
  ];
};

const WHERE: Readonly<Record<string, string>> = {
  apt: t`Debian has one; Ubuntu has it in universe, which may be switched off.`,
  apk: t`Alpine has one in community since 3.22; /etc/apk/repositories lists the active repositories.`,
  dnf: t`Fedora has one; Red Hat Enterprise Linux and what is built from it have none.`,
};

function reportNoPackage({ name, facts }: HostView): PreflightFinding {
  const { manager, none } = facts.package;
  const { refresh } = getEtcdPackages(manager) ?? {};
  const system = facts.os.name || facts.os.id || 'Linux';
  const what = t`There is no package of etcd for ${name}, which runs ${system}.`;
  const archive = t`Have etcd from a release archive (in the profile etcd.install: archive, and etcd.archives).`;
  if (refresh === undefined) {
    return stop('no-package', [name], {
      what: t`etcd cannot be installed as a package on ${name}.`,
      why: t`Packages are installed with apt, apk and dnf only; ${name} runs ${system}.`,
      remedy: [archive, t`Or install etcd there yourself; the next run finds it.`],
    });
  }
  return none
    ? stop('no-package', [name], {
        what,
        why: t`None of ${manager}’s repositories there has one. ${WHERE[manager] ?? ''}`.trim(),
        remedy: [archive, t`Or, if that list is old, fetch it again on ${name}:`, ...toRootCommands(facts, [refresh])],
      })
    : stop('no-package', [name], {
        what: t`Whether there is a package of etcd for ${name} is not known; it runs ${system}.`,
        why: t`Its dnf has fetched no metadata of its repositories yet. Fedora has such a package; Red Hat Enterprise Linux and what is built from it have none of their own.`,
        remedy: [
          archive,
          t`Or have the metadata fetched on ${name}, if a repository was added that has etcd:`,
          ...toRootCommands(facts, [refresh]),
        ],
      });
}

export const checkVersions: Check = ({ hosts }) => {
  const known = hosts.flatMap(({ name, version }) => (version === undefined ? [] : [{ name, version }]));
  const distance = compareMembers(known.map(({ version }) => version));
  if (distance === 'equal') return [];
  const report = distance === 'too-far' ? stop : warn;
  return report('version-mix', known, {
    what: t`The hosts have different versions of etcd: ${formatList(known.map(({ name, version }) => `${name} ${getMinorVersion(version)}`))}.`,
    why: t`etcd allows members one minor version apart, and that only while a cluster is upgraded.`,
    remedy: [
      t`Have the same etcd on all of them: from a release archive (etcd.install: archive), or from the same release of one distribution.`,
    ],
  });
};

/** etcd ignores unknown variables and keys, but refuses unknown flags. */
const IGNORED = t`etcd itself would go on without it.`;
const REFUSED = t`etcd itself would not start with it.`;

export const checkFlags: Check = ({ input: { profile }, hosts }) =>
  Object.entries(profile.etcd.extraArgs).flatMap(([flag, value]) => {
    const wrong = hosts.flatMap(({ name, version }) => {
      const problem = version === undefined ? undefined : findFlagProblem(flag, version);
      return problem === undefined ? [] : [{ name, version, problem }];
    });
    const [first] = wrong;
    if (first === undefined) return [checkFlagValue(flag, String(value)), checkFlagAlias(flag, profile.etcd.extraArgs)];
    const isRefused = hosts.some(({ name, runtime }) => runtime.refusesUnknownSettings && name === first.name);
    return stop('unknown-flag', wrong, {
      what: t`etcd ${first.version} does not know etcd.extraArgs.${flag}.`,
      why: `${first.problem[0]?.toUpperCase()}${first.problem.slice(1)}. ${isRefused ? REFUSED : IGNORED}`,
      remedy: [t`Correct it in the profile.`],
    });
  });

function checkFlagValue(flag: string, value: string) {
  const problem = findValueProblem(flag, value);
  return problem === undefined
    ? []
    : stop('flag-value', [], {
        what: t`etcd cannot take etcd.extraArgs.${flag} as the profile sets it.`,
        why: `${problem}. ${REFUSED}`,
        remedy: [t`Correct it in the profile.`],
      });
}

function checkFlagAlias(flag: string, extraArgs: Readonly<Record<string, unknown>>) {
  const other = findOtherName(flag, extraArgs);
  return other === undefined
    ? []
    : stop('flag-twice', [], {
        what: t`etcd.extraArgs has ${flag} and ${other}: both set the same.`,
        why: t`etcd does not start with both.`,
        remedy: [t`Take ${flag} out of the profile: ${other} is its newer name.`],
      });
}
