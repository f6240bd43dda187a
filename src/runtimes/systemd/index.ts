/** A member that runs as a systemd unit, with its settings in an environment file. */
import { t } from '../../base/language.ts';
import { parseEnvironmentFile } from '../../etcd/environment-file.ts';
import { renderEnvironmentFile } from '../../etcd/render.ts';
import { selectDirectives } from '../../hosts/discovery/directives.ts';
import { listServiceSettings, parseUnit } from '../../hosts/discovery/systemd.ts';
import { describeOwnService } from '../own-service.ts';
import { renderStartCheck, START_CHECK_FILE } from '../start-check/index.ts';
import START_CHECK from '../start-check/start-check.sh';
import type { HostRuntime, RuntimeHost } from '../types.ts';
import { SYSTEMD_INIT } from './init.ts';
import { buildSystemdLayout } from './layout.ts';
import { buildUnitScript, listUnitCommands } from './post-write.ts';
import { createSystemdManager } from './service.ts';
import { renderUnit } from './unit.ts';

/**
 * Matches the user's drop-ins for a unit; those of the distribution are elsewhere. It allows only plain file names,
 * because the paths go into commands.
 */
const DROP_IN = /^\/(?:etc|run)\/systemd\/system(?:\.control)?\/[\w@.-]+\.service\.d\/[\w@.+-]+\.conf$/;

/**
 * The unit's file and its drop-ins, including those that systemd has not loaded yet but will before the next start.
 * Without facts about that start, `fragment` lists the loaded ones.
 */
const listUnitFiles = ({ facts, service }: RuntimeHost): string[] =>
  facts.launch?.unitFiles.length ? facts.launch.unitFiles : (service?.fragment?.split(' ') ?? []);

export const SYSTEMD: HostRuntime = {
  ...describeOwnService(SYSTEMD_INIT),
  isActiveOnlyWithEtcd: true,
  checks: {},
  listInspectedFiles: ({ unitFile }) => [unitFile, START_CHECK_FILE],
  readConfiguration: (text) => ({ variables: parseEnvironmentFile(text) }),
  listOverrides: (host) => listUnitFiles(host).filter((path) => DROP_IN.test(path)),
  readAwaitedDisks: (texts) =>
    selectDirectives(listServiceSettings(texts)).flatMap(({ awaitedDisks = [] }) => awaitedDisks),
  planRemoval: ({ layout }) => ({ steps: [], files: [layout.unitFile, START_CHECK_FILE] }),
  buildLayout: buildSystemdLayout,
  getServiceManager: createSystemdManager,

  listLaunches(host, { read, isMissing, managerEnvironment }) {
    const { layout, facts } = host;
    const paths = listUnitFiles(host);
    // Our unit file, if it exists, overrides the package's. Files that end in .conf are drop-ins.
    const unit = [layout.unitFile ?? '', ...paths.filter((path) => !path.endsWith('.conf'))].find((path) => read(path));
    const texts = [unit ?? '', ...paths.filter((path) => path.endsWith('.conf'))].flatMap((path) => read(path) ?? []);
    const name = `${layout.serviceName}.service`;
    const file = (path: string) => read(path)?.text;
    const launch = parseUnit({ name, hostname: facts.hostname, texts, file, isMissing, managerEnvironment });
    return [{ launch, files: texts.map(({ path }) => path) }];
  },

  renderFiles(member, host) {
    const { cluster, settings, environment } = member;
    const { layout, binary, disks } = host;
    const { confFile, conf, unitFile, unit } = layout;
    return [
      { path: confFile, text: renderEnvironmentFile(cluster, settings, environment), owned: conf },
      renderStartCheck(member, host, START_CHECK),
      ...(unitFile && unit ? [{ path: unitFile, text: renderUnit(cluster, layout, binary, disks), owned: unit }] : []),
    ];
  },

  listRestartReasons({ layout, process, service }, { changedSettings, written }) {
    // Our unit gives etcd no flags, so any flags are from the former unit of an adopted member.
    const hasFlags = (process?.argv.length ?? 0) > 1;
    const settingsReason =
      changedSettings ?? (hasFlags ? t`it is running with the flags of its previous unit` : undefined);
    const isUnitWritten = written.some(
      ({ path, changesStartCheckOnly }) => path === layout.unitFile && !changesStartCheckOnly,
    );
    return [
      ...(settingsReason ? [settingsReason] : []),
      ...(isUnitWritten || service?.needsReload ? [t`the unit changed`] : []),
    ];
  },

  // These commands are only shown in the plan. The script below is what runs.
  listPostWriteCommands: (layout, write) =>
    listUnitCommands(layout, write, { reload: write.written.some(({ path }) => path === layout.unitFile) }),

  // A changed unit is normally loaded by the restart that follows; if that is interrupted, systemd's "needs reload"
  // tells the next run. Two cases are reloaded here: a new unit that overrides the package's, which systemd does not
  // mark, and a change of the start check only, which no restart follows.
  buildPostWriteScript: (layout, write) =>
    buildUnitScript(layout, write, {
      reload: write.written.some(
        ({ path, isNew, changesStartCheckOnly }) => path === layout.unitFile && (isNew || changesStartCheckOnly),
      ),
    }),
};
