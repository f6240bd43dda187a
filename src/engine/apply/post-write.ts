/** Builds the script that runs after a host's files are written, in the same round trip. */
import { posix } from 'node:path';
import { quote } from '../../base/quote.ts';
import { getDiskFile, readDisks } from '../../etcd/data-disk.ts';
import type { Layout } from '../../etcd/layout.ts';
import { changesDisksOnly } from '../../plan/restart.ts';
import type { ActionOf } from '../../plan/types.ts';

type FilesAction = ActionOf<'files'>;

/**
 * Enabled before the start, so that a power cut between the two leaves no member that stays down after boot. SYSTEMCTL_SKIP_SYSV saves
 * the second that Debian's update-rc.d takes for an unused init script.
 */
const getEnableCommand = (unit: string) =>
  `export SYSTEMCTL_SKIP_SYSV=1; [ ! -h /run/systemd/system/${unit} ] || systemctl --no-reload unmask --runtime ${unit} 2>/dev/null; systemctl --no-reload enable ${unit} 2>&1`;

/**
 * systemd reads the file of a unit that it has not loaded by itself. A reload runs all its generators, which takes longer than writing all
 * files.
 */
const getReloadCommand = (unit: string, unitFile: string) =>
  `[ "$(systemctl show -p FragmentPath -p NeedDaemonReload -- ${unit} | grep -cxF -e NeedDaemonReload=no -e FragmentPath=${quote(unitFile)})" = 2 ] || systemctl daemon-reload`;

/**
 * The restart that follows loads a changed unit; until then the next run sees it by systemd's "needs reload". A new unit that replaces
 * the package's has no such mark, and is loaded here.
 */
export function buildPostWriteScript(
  { kind, serviceName, unitFile = '', confFile, waitingFile, kubelet }: Layout,
  { enable, files, relabel }: FilesAction,
  backupFolder: string,
): string | undefined {
  if (serviceName === undefined) return undefined;
  if (kind === 'openrc') return enable ? `rc-update -q add ${serviceName} default` : undefined;
  const unit = `${serviceName}.service`;
  const written = files.filter(({ change }) => change !== 'mode');
  const has = (path: string | undefined) => written.some((file) => file.path === path);
  // Containers keep running while the kubelet restarts.
  const kubeletChanged = kubelet !== undefined && (has(kubelet.configFile) || has(kubelet.dropIn));
  const newUnit = files.some(({ path, change }) => path.endsWith('.service') && change === 'create');
  // No restart follows that would load it.
  const newDisks = files.some((file) => file.path === unitFile && changesDisksOnly(file));
  const disks = written.flatMap(({ path, content }) =>
    path === confFile && content.kind === 'text' ? readDisks(content.text) : [],
  );
  const steps = [
    // A failure is ignored: etcd may run all the same, and SELinux denials show if it does not.
    ...(relabel ? [`restorecon -R -- ${relabel.map(quote).join(' ')} || true`] : []),
    ...(waitingFile !== undefined && has(confFile) ? [getBackupCommand(confFile, backupFolder)] : []),
    ...disks.map(getMarkDiskCommand),
    ...(enable ? [getEnableCommand(unit)] : []),
    ...(enable || kubeletChanged || newUnit || newDisks ? [getReloadCommand(unit, unitFile)] : []),
    ...(kubeletChanged ? [`systemctl restart ${unit}`] : []),
  ];
  return steps.length === 0 ? undefined : steps.map((step) => `{ ${step}; }`).join(' && ');
}

/** etcd may own the disk's root folder. With `set -C` the shell creates nothing through a link. */
const getMarkDiskCommand = (disk: string): string =>
  `[ -e ${quote(getDiskFile(disk))} ] || (set -C; : >${quote(getDiskFile(disk))})`;

/** Backs up the active manifest, which is replaced only when the member starts. */
function getBackupCommand(path: string, backupFolder: string): string {
  const [from, folder] = [quote(path), quote(posix.join(backupFolder, posix.dirname(path)))];
  return `[ ! -e ${from} ] || { umask 077; mkdir -p -- ${folder} && cp -p -- ${from} ${folder}/; }`;
}
