/** A member that runs as an OpenRC service, with its settings in etcd's YAML file. */
import { t } from '../../base/language.ts';
import { readDisks } from '../../etcd/data-disk.ts';
import { readYaml, renderYaml } from '../../etcd/yaml.ts';
import { describeOwnService } from '../own-service.ts';
import type { HostRuntime } from '../types.ts';
import { withDisks } from '../with-disks.ts';
import { checkKeyAccess, checkYamlFlags } from './checks.ts';
import { computeStartChecksum, renderServiceScript, renderServiceSettings, START_CHECKSUM_VARIABLE } from './files.ts';
import { OPENRC_INIT } from './init.ts';
import { readLaunch } from './launch.ts';
import { buildOpenrcLayout } from './layout.ts';
import { createOpenrcManager } from './service.ts';

export const OPENRC: HostRuntime = {
  ...describeOwnService(OPENRC_INIT),
  isActiveOnlyWithEtcd: false,
  checks: { layout: checkKeyAccess, settings: checkYamlFlags },
  listInspectedFiles: ({ unitFile, openrc }) => [unitFile, openrc?.settingsFile],
  listOverrides: () => [],
  readAwaitedDisks: (texts) => texts.flatMap(({ text }) => readDisks(text)),
  listLaunches: (host, texts) => [readLaunch(host, texts)],
  planRemoval: ({ layout }) => ({ steps: [], files: [layout.unitFile, layout.openrc?.settingsFile] }),
  listPostWriteCommands: ({ serviceName = '' }, { enable }) => (enable ? [OPENRC_INIT.enable(serviceName)] : []),
  buildPostWriteScript: ({ serviceName }, { enable }) =>
    enable ? `rc-update -q add ${serviceName} default` : undefined,
  buildLayout: buildOpenrcLayout,
  getServiceManager: createOpenrcManager,

  renderFiles({ cluster, version, settings, environment, hasRevocations }, host) {
    const { layout, binary } = host;
    const { confFile, conf, unitFile, unit, openrc } = layout;
    if (!unitFile || !unit || !openrc) throw new RangeError('this layout has no OpenRC service');
    // etcd's configuration file cannot name a CRL, and etcd ignores flags when it has such a file. So with a CRL, the
    // service script passes all settings as flags.
    const comment = hasRevocations
      ? `Not read by etcd, which would take no revoked certificates from here: ${unitFile} has the same as flags.`
      : undefined;
    const script = withDisks(host, unitFile, (disks) =>
      renderServiceScript(cluster, layout, binary, disks, hasRevocations ? settings : []),
    );
    return [
      { path: confFile, text: renderYaml(cluster, settings, version, comment), owned: conf },
      { path: unitFile, text: script, owned: unit },
      { path: openrc.settingsFile, text: renderServiceSettings(cluster, layout, environment), owned: conf },
    ];
  },

  readConfiguration(text) {
    const variables = readYaml(text);
    return variables && { variables };
  },

  // The process does not show the settings of a configuration file. The checksum in its environment tells instead
  // whether its files have changed.
  readProcessSettings: () => ({}),
  listRestartReasons: ({ process }, { changedSettings, wanted }) =>
    process?.environment[START_CHECKSUM_VARIABLE] === computeStartChecksum(wanted.map(({ text }) => text))
      ? []
      : [changedSettings ?? t`its files have changed since it was started`],
};
