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
const NEEDS_ETCDUTL = '3.6.0';

/** Releases of etcd and its images bring etcdutl; of Alpine's packages only a later one does, and others are known once installed. */
function lacksEtcdutl({ runtime, archive, version, needsPackage, facts }: HostView): boolean {
  const { manager, optional } = facts.package;
  return (
    !runtime.runsImage &&
    archive === undefined &&
    version !== undefined &&
    compareVersions(version, NEEDS_ETCDUTL) >= 0 &&
    !facts.etcdutl &&
    !optional &&
    (!needsPackage || manager === 'apk')
  );
}

/** Without it each host would fail to save its data, or to restore it, after much else was done. */
export const checkRestoreTools: Check = ({ input, state, hosts }) => {
  const restores = isRestore(input);
  const lacking = input.profile.snapshots || restores ? hosts.filter(lacksEtcdutl) : [];
  const [first] = lacking;
  if (first === undefined) return [];
  return (state === 'new' || restores ? stop : warn)(ETCDUTL_MISSING, lacking, {
    what: restores
      ? t`Snapshots cannot be restored on ${formatList(lacking)}: etcdutl is missing.`
      : t`${formatList(lacking)} would be unable to take snapshots: etcdutl is missing.`,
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
