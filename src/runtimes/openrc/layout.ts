/** Where a member's files are under OpenRC. */
import { posix } from 'node:path';
import type { Profile } from '../../profile/schema.ts';
import type { Layout } from '../layout.ts';
import { ETCD, ROOT } from '../layout-parts.ts';
import { buildSystemdLayout } from '../systemd/layout.ts';

const LOG_FOLDER = '/var/log/etcd';

/** Paths as on Alpine. Certificates, owners and modes are the same as under systemd. */
export function buildOpenrcLayout(profile: Profile): Layout {
  const layout = buildSystemdLayout(profile);
  return {
    ...layout,
    kind: 'openrc',
    confFile: '/etc/etcd/conf.yml',
    unitFile: `/etc/init.d/${layout.serviceName}`,
    unit: { mode: 0o755, ...ROOT },
    openrc: {
      settingsFile: `/etc/conf.d/${layout.serviceName}`,
      logFile: posix.join(LOG_FOLDER, `${layout.serviceName}.log`),
    },
    folders: [...layout.folders, { path: LOG_FOLDER, mode: 0o750, ...ETCD }],
  };
}
