/** Loads and enables a unit after its files are written: the member's own, or the kubelet's. */
import { quote } from '../../base/quote.ts';
import type { Layout } from '../layout.ts';
import type { FileWrite } from '../types.ts';

/**
 * Enables the unit, and first removes a temporary mask that a package installation may have left. This precedes the
 * start, so that a power cut in between leaves no member that stays down after boot. SYSTEMCTL_SKIP_SYSV saves the
 * second that Debian's update-rc.d takes for an unused init script.
 */
const getEnableCommand = (unit: string) =>
  `export SYSTEMCTL_SKIP_SYSV=1; [ ! -h /run/systemd/system/${unit} ] || systemctl --no-reload unmask --runtime ${unit} 2>/dev/null; systemctl --no-reload enable ${unit} 2>&1`;

/**
 * Reloads systemd only if it has not loaded this unit file as it is now. A reload runs all generators, which takes
 * longer than writing all files.
 */
const getReloadCommand = (unit: string, unitFile: string) =>
  `[ "$(systemctl show -p FragmentPath -p NeedDaemonReload -- ${unit} | grep -cxF -e NeedDaemonReload=no -e FragmentPath=${quote(unitFile)})" = 2 ] || systemctl daemon-reload`;

interface UnitSteps {
  /** Commands that run before the unit is enabled. */
  prepare?: readonly string[];
  reload: boolean;
  restart?: boolean;
}

/** The commands as the plan shows them. `buildUnitScript` has those that really run. */
export const listUnitCommands = (
  { serviceName }: Layout,
  { enable }: FileWrite,
  { reload, restart }: UnitSteps,
): string[] => [
  ...(enable || reload ? ['systemctl daemon-reload'] : []),
  ...(enable ? [`systemctl enable ${serviceName}.service`] : []),
  ...(restart ? [`systemctl restart ${serviceName}.service`] : []),
];

export function buildUnitScript(
  { serviceName, unitFile = '' }: Layout,
  { enable, relabel }: FileWrite,
  { prepare = [], reload, restart }: UnitSteps,
): string | undefined {
  const unit = `${serviceName}.service`;
  const steps = [
    // A failure of restorecon is ignored: etcd may run anyway, and if not, the SELinux denials show why.
    ...(relabel ? [`restorecon -R -- ${relabel.map(quote).join(' ')} || true`] : []),
    ...prepare,
    ...(enable ? [getEnableCommand(unit)] : []),
    ...(enable || reload ? [getReloadCommand(unit, unitFile)] : []),
    ...(restart ? [`systemctl restart ${unit}`] : []),
  ];
  return steps.length === 0 ? undefined : steps.map((step) => `{ ${step}; }`).join(' && ');
}
