/** Checks that the hosts have etcdutl, which backups and restores need since etcd 3.6. */
import { posix } from 'node:path';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { compareVersions } from '../../etcd/versions.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import { isRestore } from '../allowed.ts';
import { stop, warn } from '../finding.ts';
import type { HostView } from '../view.ts';
import type { Check } from './check.ts';

export const ETCDUTL_MISSING = 'etcdutl-missing';

/** Since this version etcdctl restores no snapshots: only etcdutl does. */
const FIRST_VERSION_NEEDING_ETCDUTL = '3.6.0';

/** An etcd that was unpacked by hand has its tools in its own folder, which need not be on the PATH. */
export const getEtcdutlBeside = (program: string): string => posix.join(posix.dirname(program), 'etcdutl');

/**
 * Release archives and images include etcdutl. On Alpine it is an optional package that only later releases offer.
 * Whether another distribution's package includes it is known only once that is installed.
 */
function lacksEtcdutl({ runtime, archive, version, needsPackage, facts, binary }: HostView): boolean {
  const { manager, optional: getsEtcdutlPackage } = facts.package;
  const isPackageContentKnown = !needsPackage || manager === 'apk';
  return (
    !runtime.runsImage &&
    archive === undefined &&
    version !== undefined &&
    compareVersions(version, FIRST_VERSION_NEEDING_ETCDUTL) >= 0 &&
    !facts.etcdutl &&
    !facts.files[getEtcdutlBeside(binary)] &&
    !getsEtcdutlPackage &&
    isPackageContentKnown
  );
}

/**
 * Reports a missing etcdutl before a restore, which would otherwise fail after it has changed the hosts. A cluster
 * works without backups, so these only get a warning.
 */
export const checkRestoreTools: Check = ({ input, hosts }) => {
  const isRestoreRun = isRestore(input);
  const hostsWithoutEtcdutl = input.profile.snapshots || isRestoreRun ? hosts.filter(lacksEtcdutl) : [];
  const [first] = hostsWithoutEtcdutl;
  if (first === undefined) return [];
  return (isRestoreRun ? stop : warn)(ETCDUTL_MISSING, hostsWithoutEtcdutl, {
    what: isRestoreRun
      ? t`Snapshots cannot be restored on ${formatList(hostsWithoutEtcdutl)}: etcdutl is missing.`
      : t`${formatList(hostsWithoutEtcdutl)} would be unable to take snapshots: etcdutl is missing.`,
    why: t`Since etcd 3.6, only etcdutl can read and restore snapshots${first.facts.package.manager === 'apk' ? t`, and the host’s etcd package does not include it` : ''}.`,
    remedy: [
      t`Install etcd from a release archive, which includes etcdutl (set etcd.install: archive and etcd.archives in the profile).`,
      ...(first.facts.package.manager === 'apk'
        ? [
            t`Or install the etcdutl package, available since Alpine 3.25:`,
            ...toRootCommands(first.facts, ['apk add etcd-utl']),
          ]
        : []),
      t`Or copy etcdutl from an etcd release to /usr/local/bin on the host.`,
    ],
  });
};
