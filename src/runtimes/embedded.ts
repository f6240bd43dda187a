/** A member of `try`: a process of the current user that reads systemd's environment file, but has no service. */
import { t } from '../base/language.ts';
import { renderEnvironmentFile } from '../etcd/render.ts';
import { SYSTEMD } from './systemd/index.ts';
import type { Runtime } from './types.ts';

export const EMBEDDED: Runtime = {
  ...SYSTEMD,
  listPostWriteCommands: () => [],
  buildPostWriteScript: () => undefined,

  // The file of flags is empty: only injected faults put any there.
  renderFiles: ({ cluster, settings, environment }, { layout: { confFile, conf, unitFile, unit } }) => [
    { path: confFile, text: renderEnvironmentFile(cluster, settings, environment), owned: conf },
    ...(unitFile && unit ? [{ path: unitFile, text: '', owned: unit }] : []),
  ],

  listRestartReasons: ({ layout }, { changedSettings, written }) => [
    ...(changedSettings ? [changedSettings] : []),
    ...(written.some(({ path }) => path === layout.unitFile) ? [t`the unit changed`] : []),
  ],
};
