/** A member that runs as an OpenRC service, with its settings in etcd's YAML file. */
import { t } from '../../base/language.ts';
import { readDisks } from '../../etcd/data-disk.ts';
import { readYaml, renderYaml } from '../../etcd/yaml.ts';
import { describeOwnService } from '../own-service.ts';
import { renderStartCheck, START_CHECK_FILE } from '../start-check/index.ts';
import type { HostRuntime, RuntimeHost } from '../types.ts';
import { checkKeyAccess, checkYamlFlags } from './checks.ts';
import {
  listStartChecksums,
  renderServiceScript,
  renderServiceSettings,
  START_CHECKSUM_VARIABLE,
  SUPERVISED_SCRIPT,
} from './files.ts';
import { OPENRC_INIT } from './init.ts';
import { readLaunch } from './launch.ts';
import { buildOpenrcLayout } from './layout.ts';
import { createOpenrcManager } from './service.ts';

const withoutComments = (text: string): string => text.replace(/^#.*\n/gm, '');

/** Comments count in the start checksum, and are not worth a restart. */
function keepComments({ hasStarted, facts }: RuntimeHost, path: string, wanted: string): string {
  const present = facts.files[path]?.content;
  return hasStarted && present !== undefined && withoutComments(present) === withoutComments(wanted) ? present : wanted;
}

export const OPENRC: HostRuntime = {
  ...describeOwnService(OPENRC_INIT),
  isActiveOnlyWithEtcd: false,
  checks: { layout: checkKeyAccess, settings: checkYamlFlags },
  listInspectedFiles: ({ unitFile, openrc }) => [unitFile, openrc?.settingsFile, START_CHECK_FILE],
  listOverrides: () => [],
  readAwaitedDisks: (texts) => texts.flatMap(({ text }) => readDisks(text)),
  listLaunches: (host, texts) => [readLaunch(host, texts)],
  planRemoval: ({ layout }) => ({ steps: [], files: [layout.unitFile, layout.openrc?.settingsFile, START_CHECK_FILE] }),
  listPostWriteCommands: ({ serviceName = '' }, { enable }) => (enable ? [OPENRC_INIT.enable(serviceName)] : []),
  buildPostWriteScript: ({ serviceName }, { enable }) =>
    enable ? `rc-update -q add ${serviceName} default` : undefined,
  buildLayout: buildOpenrcLayout,
  getServiceManager: createOpenrcManager,

  renderFiles(member, host) {
    const { cluster, version, settings, environment, hasRevocations } = member;
    const { layout, binary, disks } = host;
    const { confFile, conf, unitFile, unit, openrc } = layout;
    if (!unitFile || !unit || !openrc) throw new RangeError('this layout has no OpenRC service');
    // etcd's configuration file cannot name a CRL, and etcd ignores flags when it has such a file. So with a CRL, the
    // service script passes all settings as flags.
    const comment = hasRevocations
      ? `Not read by etcd, which would take no revoked certificates from here: ${unitFile} has the same as flags.`
      : undefined;
    const script = renderServiceScript(cluster, layout, binary, disks, hasRevocations ? settings : []);
    const serviceSettings = keepComments(
      host,
      openrc.settingsFile,
      renderServiceSettings(cluster, layout, environment),
    );
    return [
      { path: confFile, text: renderYaml(cluster, settings, version, comment), owned: conf },
      renderStartCheck(member, host, SUPERVISED_SCRIPT, { log: openrc.logFile }),
      { path: unitFile, text: script, owned: unit },
      { path: openrc.settingsFile, text: serviceSettings, owned: conf },
    ];
  },

  readConfiguration(text) {
    const variables = readYaml(text);
    return variables && { variables };
  },

  // The process does not show the settings of a configuration file. The checksum in its environment tells instead
  // whether its files have changed.
  readProcessSettings: () => ({}),
  listRestartReasons({ process }, { changedSettings, wanted }) {
    const texts = wanted.flatMap(({ path, text }) => (path === START_CHECK_FILE ? [] : text));
    const isCurrent = listStartChecksums(texts).includes(process?.environment[START_CHECKSUM_VARIABLE] ?? '');
    return isCurrent ? [] : [changedSettings ?? t`its files have changed since it was started`];
  },
};
