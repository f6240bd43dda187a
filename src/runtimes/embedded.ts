/**
 * A member of the local cluster of `etcd-wizard try`. It is a process of the current user without a service, configured
 * by an environment file as under systemd.
 */

import { posix } from 'node:path';
import { t } from '../base/language.ts';
import { renderEnvironmentFile } from '../etcd/render.ts';
import type { Profile } from '../profile/schema.ts';
import type { Layout } from './layout.ts';
import { getCertificatePaths } from './layout-parts.ts';
import { SYSTEMD } from './systemd/index.ts';
import type { Runtime } from './types.ts';

export const EMBEDDED: Runtime = {
  ...SYSTEMD,
  listInspectedFiles: ({ unitFile }) => [unitFile],
  listFirstStartFolders: () => [],
  listLaunches: () => [],
  listPostWriteCommands: () => [],
  buildPostWriteScript: () => undefined,

  // `unitFile` is the file of command-line flags here. It is empty unless a practice fault has put flags there.
  renderFiles: ({ cluster, settings, environment }, { layout: { confFile, conf, unitFile, unit } }) => [
    { path: confFile, text: renderEnvironmentFile(cluster, settings, environment), owned: conf },
    ...(unitFile && unit ? [{ path: unitFile, text: '', owned: unit }] : []),
  ],

  listRestartReasons: ({ layout }, { changedSettings, written }) => [
    ...(changedSettings ? [changedSettings] : []),
    ...(written.some(({ path }) => path === layout.unitFile) ? [t`the unit changed`] : []),
  ],
};

/** Process id of an embedded member's last start. */
export const PID_FILE = 'etcd.pid';
/** Output of an embedded member since its last start; with `.1` that of the previous start. */
export const LOG_FILE = 'etcd.log';
/** Flags of an embedded member that etcd takes only from the command line, one word a line. */
export const ARGUMENTS_FILE = 'etcd.args';

export function buildEmbeddedLayout(profile: Profile, root: string): Layout {
  const certificateFolder = { path: posix.join(root, 'certificates'), mode: 0o700 };
  const dataDir = posix.join(root, 'data');
  return {
    kind: 'embedded',
    naming: 'plain',
    confFile: posix.join(root, 'etcd.conf'),
    conf: { mode: 0o600 },
    unitFile: posix.join(root, ARGUMENTS_FILE),
    unit: { mode: 0o600 },
    revocations: posix.join(root, 'revoked.crl'),
    certificateRoot: certificateFolder.path,
    versionedFolder: certificateFolder,
    ...getCertificatePaths(profile, certificateFolder.path),
    certificateFile: { mode: 0o400 },
    keyFile: { mode: 0o400 },
    folders: [{ path: root, mode: 0o700 }, certificateFolder, { path: dataDir, mode: 0o700 }],
    dataDir,
  };
}
