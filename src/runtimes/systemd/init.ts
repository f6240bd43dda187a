/** systemd as a host's init system. */
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { Init } from '../init-types.ts';
import { renderTimerUnits } from './timer.ts';

/**
 * For a service that is not ours. Also disables the service, so that a reboot does not start it again. Debian's update-rc.d takes a second for an init script that
 * systemd ignores beside a unit; only without one systemd makes the service from that script. Reading all units again takes as long, and
 * follows once our own unit is written.
 */
const STOP = `[ -e "/run/systemd/generator.late/\${1%.service}.service" ] || export SYSTEMCTL_SKIP_SYSV=1
systemctl --no-reload disable --now -- "$1" && systemctl reset-failed -- "$1" 2>/dev/null; ! systemctl is-active --quiet -- "$1"`;

const START_AGAIN = '[ "$2" != enabled ] || systemctl enable -- "$1"; systemctl start -- "$1"';

export const SYSTEMD_INIT: Init = {
  name: 'systemd',
  title: 'systemd',
  label: (service) => `${service}.service`,
  getUnitName: (service) => `${service}.service`,
  enable: (service) => `systemctl enable ${service.endsWith('.timer') ? `--now ${service}` : `${service}.service`}`,
  start: (service, verb) => `systemctl ${verb} ${service}.service`,
  disable: (service) => [`systemctl disable --now ${quote(`${service}.service`)}`],
  reload: ['systemctl daemon-reload'],
  scripts: { stop: STOP, startAgain: START_AGAIN },
  packageHold: {
    why: t`etcd is not installed on the host; its service is masked during installation so that the package’s default member never starts.`,
    commands: ['systemctl mask --runtime etcd.service'],
  },

  enableTimeService({ clock, package: { manager } }) {
    if (clock.unit !== undefined) return [`systemctl enable --now ${clock.unit}`];
    if (manager === 'apt') return ['apt-get install systemd-timesyncd', 'timedatectl set-ntp true'];
    if (manager === 'dnf') return ['dnf install chrony', 'systemctl enable --now chronyd'];
    return ['timedatectl set-ntp true'];
  },
  restartTimeService: (unit) => `systemctl restart ${unit}`,

  needsCron: false,
  renderTimer: renderTimerUnits,
  getTimerService: ({ unit }) => `${unit}.timer`,
  disableTimer: ({ unit }) => [`systemctl disable --now ${unit}.timer || true`],
};
