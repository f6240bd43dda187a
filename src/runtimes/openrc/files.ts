/** OpenRC's files of a member: the service script and its settings. */

import { fillScript } from '../../base/fill-script.ts';
import { quote } from '../../base/quote.ts';
import { sha256 } from '../../base/sha256.ts';
import { renderDiskWait } from '../../etcd/data-disk.ts';
import { renderHeader } from '../../etcd/render.ts';
import type { EnvironmentVariable, Setting } from '../../etcd/setting.ts';
import type { Layout } from '../layout.ts';
import { START_CHECK_FILE } from '../start-check/index.ts';
import supervisedTemplate from './supervised.sh';

/**
 * The environment variable that holds the checksum of the files that a member was started with. It shows whether a
 * restart is needed. etcd itself ignores it.
 */
export const START_CHECKSUM_VARIABLE = 'ETCD_WIZARD_STARTED_WITH';

/** The size in bytes from which the log is rotated. One older file of at most twice this size is kept. */
const LOG_LIMIT = 10 * 1024 * 1024;

export const SUPERVISED_SCRIPT = fillScript(supervisedTemplate, { LOG_LIMIT });

/** BusyBox's `mountpoint` compares device numbers, and so misses a bind mount within one file system. */
const START_CHECK_LINES = `	mountpoint() { grep -qF " $2 " /proc/mounts; }
	# This script checks that the member is still itself, rotates the log, and then becomes etcd.
	command_args="${START_CHECK_FILE} $command $command_args" command=/bin/sh
`;
const DISK_WAIT = /^\t# The data is on a disk [\s\S]*?^\tdone\n/gm;

/**
 * The checksums with which a running member needs no restart. They ignore `initial-…` settings, which etcd reads only
 * while it has no data, and the member may have started before its script had the checks for the next start.
 */
export function listStartChecksums(texts: readonly string[]): string[] {
  const text = texts.join('').replace(/^initial-.*\n/gm, '');
  return [text, text.replace(START_CHECK_LINES, '')].flatMap((each) => [each, each.replace(DISK_WAIT, '')]).map(sha256);
}

/**
 * Renders the service script. Its text must not change, comments included: a replay restarts every member whose script
 * changed.
 *
 * supervise-daemon restarts etcd without limit, as systemd does, because an address, the clock or the other members may
 * come minutes after boot. The script has `use net`: with Alpine's own `need net`, restarting the network would stop
 * the member.
 * @param flags all settings, to pass as flags if the configuration file cannot express one of them; otherwise empty
 */
export function renderServiceScript(
  cluster: string,
  layout: Layout,
  binary: string,
  disks: readonly string[] = [],
  flags: readonly Setting[] = [],
): string {
  const { settingsFile, logFile } = getOpenrcPaths(layout);
  const [conf, settings, log] = [layout.confFile, settingsFile, logFile].map(quote);
  return `#!/sbin/openrc-run
${renderHeader(cluster)}

description="etcd member of ${cluster}"
supervisor=supervise-daemon
command=${quote(binary)}
command_args=${flags.length === 0 ? quote(`--config-file=${layout.confFile}`) : renderFlags(flags)}
command_user=etcd:etcd
output_log=${log}
error_log=${log}
umask=0077
respawn_delay=2
respawn_max=0
# etcd hands its leadership over and closes its database.
retry=TERM/60/KILL/5

depend() {
	use net dns
	after firewall ntpd ntp-client chronyd ntpsec openntpd
}

start_pre() {
${START_CHECK_LINES}${renderDiskWait(disks)}	checkpath -d -m 0750 -o etcd:etcd "\${error_log%/*}" || return 1
	# By it the next replay knows whether what is written here is what etcd was started with.
	${START_CHECKSUM_VARIABLE}=$(sed '/^initial-/d' ${conf} "/etc/init.d/$RC_SVCNAME" ${settings} | sha256sum)
	export ${START_CHECKSUM_VARIABLE}="\${${START_CHECKSUM_VARIABLE}%% *}"
}
`;
}

/**
 * Puts each flag on its own line, so that the checksum can skip those that begin with `initial-`. Values are quoted,
 * because OpenRC evaluates `command_args` again.
 */
const renderFlags = (flags: readonly Setting[]): string =>
  `$(sed 's/^/--/' <<'FLAGS'\n${flags.map(([flag, value]) => `${flag}=${quote(value)}\n`).join('')}FLAGS\n)`;

export function renderServiceSettings(
  cluster: string,
  layout: Layout,
  environment: readonly EnvironmentVariable[],
): string {
  const { logFile } = getOpenrcPaths(layout);
  return `${[
    renderHeader(cluster),
    `# Every setting of etcd is in ${layout.confFile}.`,
    `# Its log is ${logFile}.`,
    ...environment.flatMap(({ name, value, comment }) => [`# ${comment}`, `export ${name}=${quote(value)}`]),
  ].join('\n')}\n`;
}

function getOpenrcPaths({ openrc }: Layout): NonNullable<Layout['openrc']> {
  if (openrc === undefined) throw new RangeError('this layout has no OpenRC service');
  return openrc;
}
