/**
 * Protects Debian's etcd package while the member runs from a release archive. The package looks unused, but its removal stops the
 * member, and a purge deletes the user etcd and /var/lib/etcd.
 */
import type { HostFacts } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { isInPackageHome, listDataFolders, PACKAGE_HOME } from '../runtimes/layout.ts';
import { planAction } from './action.ts';
import type { Action } from './types.ts';
import type { HostView } from './view.ts';

export const GUARD_FILE = '/etc/apt/apt.conf.d/80etcd-wizard';

const PACKAGE = 'etcd-server';

/**
 * The package is marked as important rather than held: "apt purge" removes a held package after its usual question, and
 * a hold would also keep updates back.
 */
const GUARD_LINES = [
  `# Written by etcd-wizard. Removing ${PACKAGE} stops the etcd member, and purging it deletes ${PACKAGE_HOME}.`,
  `pkgCacheGen::ForceImportant { "${PACKAGE}"; };`,
];

/** apt reads the setting only when it builds its caches, which it does whenever they are missing. */
const DROP_CACHES = 'rm -f /var/cache/apt/pkgcache.bin /var/cache/apt/srcpkgcache.bin';

export function planPackageGuard(view: HostView): Action[] {
  const { name, facts } = view;
  if (!needsGuard(view)) return planGuardRemoval(view, t`The member no longer needs this protection.`);
  // The guard is already in place. An empty file, as after a power cut, is written again.
  if ((facts.files[GUARD_FILE]?.size ?? 0) > 0) return [];
  return planAction('mend', name, {
    id: `protect-package:${name}`,
    title: t`make apt refuse to remove the unused package ${PACKAGE}`,
    why: hasDataInPackageHome(view)
      ? t`Purging it would delete the member’s data in ${PACKAGE_HOME}. An uninstall lifts the protection.`
      : t`Removing it would stop the member. An uninstall lifts the protection.`,
    commands: [
      DROP_CACHES,
      `${quoteAll(['printf', '%s\\n', ...GUARD_LINES])} >${GUARD_FILE}`,
      `chmod 644 ${GUARD_FILE}`,
    ],
  });
}

export function planGuardRemoval({ name, facts }: { name: string; facts: HostFacts }, why: string): Action[] {
  if (facts.files[GUARD_FILE] === undefined) return [];
  return planAction('mend', name, {
    id: `unprotect-package:${name}`,
    title: t`let apt remove the package ${PACKAGE} again`,
    why,
    commands: [DROP_CACHES, `rm -f ${GUARD_FILE}`],
  });
}

function needsGuard(view: HostView): boolean {
  const { manager, installed, canBePurged } = view.facts.package;
  if (manager !== 'apt' || view.archive === undefined) return false;
  // A package that was removed can still be purged, which deletes its home folder.
  return installed !== undefined || (canBePurged === true && hasDataInPackageHome(view));
}

const hasDataInPackageHome = ({ layout }: HostView): boolean => listDataFolders(layout).some(isInPackageHome);
