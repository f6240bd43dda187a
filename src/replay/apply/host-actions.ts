/** Actions that run a single constant script on a host. */
import { posix } from 'node:path';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { adviseOnDisks, parseTiming } from '../../etcd/tuning.ts';
import { putBundle } from '../../hosts/bundle.ts';
import { measureFsync } from '../../hosts/disk.ts';
import { ENTER } from '../../hosts/scripts/enter.ts';
import type { ActionOf, TextFile } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';
import { removePackages } from './package.ts';
import { runScript } from './run-on.ts';

/**
 * Also disables the service, so that a reboot does not start it again. Debian's update-rc.d takes a second for an init script that
 * systemd ignores beside a unit; only without one systemd makes the service from that script. Reading all units again takes as long, and
 * follows once our own unit is written.
 */
const STOP_FOREIGN = `[ -e "/run/systemd/generator.late/\${1%.service}.service" ] || export SYSTEMCTL_SKIP_SYSV=1
systemctl --no-reload disable --now -- "$1" && systemctl reset-failed -- "$1" 2>/dev/null; ! systemctl is-active --quiet -- "$1"`;
const STOP_FOREIGN_OPENRC = `rc-service --ifexists -- "$1" stop
rc-update -q -a delete -- "$1"
rc-service --ifexists -- "$1" status >/dev/null 2>&1
[ $? -eq 3 ]`;

/** Never deletes or overwrites. Of a mount point only the contents are moved. Both parent folders may belong to other accounts. */
const MOVE_ASIDE = `set -eu
fail() { printf '%s\\n' "$1" >&2; exit 1; }
${ENTER}from=./\${1##*/} to=\${2##*/}
[ -e "$1" ] || exit 0
[ ! -e "$2" ] || fail "$2 is there already"
enter_or_create "\${2%/*}" 077 || exit 1
exec 4<.
device=$(stat -c %d .)
free=$(df -Pk . | { read -r head; read -r source size used free rest; printf '%s\\n' "$free"; })
enter "\${1%/*}"
# On another file system it is copied, and half a copy helps nobody.
if [ "$(stat -c %d "$from")" != "$device" ]; then
  needed=$(du -sk "$from" | cut -f 1)
  [ "\${free:-0}" -gt "$needed" ] || fail "@! $free $needed"
fi
# Files of an overlay may have another device than their folder and are mounted nowhere.
mounted() { [ -d "$1" ] && [ ! -h "$1" ] && [ "$(stat -c %d "$1")" != "$(stat -c %d .)" ]; }
mounted "$from" || exec mv -T "$from" "/proc/self/fd/4/$to"
enter "\${2%/*}"
fresh "$to"
exec 4<.
enter "$1"
for entry in ./* ./.[!.]*; do
  case $entry in ./lost+found | ./.etcd-wizard.disk) continue ;; esac
  [ ! -e "$entry" ] && [ ! -h "$entry" ] || mv "$entry" /proc/self/fd/4/
done`;

/** Moving to another file system copies everything: gigabytes, possibly to an SD card. */
export const MOVE_MS = 30 * 60_000;

const ENSURE_USER = `set -eu
if ! command -v useradd >/dev/null; then
  getent group etcd >/dev/null || addgroup -S etcd
  getent passwd etcd >/dev/null || adduser -S -D -H -h /var/lib/etcd -s /sbin/nologin -G etcd etcd
  exit
fi
getent group etcd >/dev/null || groupadd --system etcd
getent passwd etcd >/dev/null || useradd --system --gid etcd --home-dir /var/lib/etcd --no-create-home --shell /usr/sbin/nologin etcd`;

/** A kubelet may take the 30 s that a pod has for its end, and the same to notice that its manifest is gone. */
const STOP_POD_MS = 60_000;

export const stopForeign = (context: ApplyContext, { host, init, service, pod }: ActionOf<'stop-foreign'>) =>
  pod
    ? context.service.stop(getTransport(context, host), { timeoutMs: STOP_POD_MS, signal: context.signal })
    : runScript(context, host, init === 'openrc' ? STOP_FOREIGN_OPENRC : STOP_FOREIGN, {
        args: [service],
        step: 'stop',
        what: t`the etcd that was there (${service}) could not be stopped`,
      });

export const moveAside = (context: ApplyContext, { host, from, to }: ActionOf<'move-aside'>) =>
  runScript(context, host, MOVE_ASIDE, {
    args: [from, to],
    timeoutMs: MOVE_MS,
    step: t`move aside`,
    what: t`${from} could not be moved to ${to}`,
    explain: (output) => {
      const [, free, needed] = /^@! (\d+) (\d+)$/m.exec(output) ?? [];
      return free && t`It is ${needed} KiB large, and ${free} KiB are free there. It stays where it is.`;
    },
    next: [t`See what is wrong on the host, such as a full disk:`, quoteAll(['df', '-h', from, posix.dirname(to)])],
  });

export const ensureUser = (context: ApplyContext, { host }: ActionOf<'ensure-user'>) =>
  runScript(context, host, ENSURE_USER, { step: 'user', what: t`the user etcd could not be made` });

/** Runs the commands as the plan showed them. They are already quoted. */
export function runFix(
  context: ApplyContext,
  { host, title, commands, removes, writes }: ActionOf<'mend'>,
): Promise<void> {
  const what = t`this could not be done: ${title}`;
  if (removes) return removePackages(context, { host, commands, ...removes }, what);
  if (writes) return writeTexts(context, host, writes);
  return runScript(context, host, ['set -e', ...commands].join('\n'), { step: 'mend', what, next: commands });
}

async function writeTexts(context: ApplyContext, host: string, texts: readonly TextFile[]): Promise<void> {
  const files = texts.map(({ text, ...file }) => ({ ...file, content: Buffer.from(text) }));
  const backupFolder = `/var/backups/etcd-wizard/${context.profile.name}/${context.stamp}`;
  context.touched.add(host);
  await putBundle(
    getTransport(context, host),
    { files, folders: [], versioned: [], backupFolder },
    { privileged: true, signal: context.signal },
  );
}

/** Measurements by run: fsync by member, milliseconds. */
const MEASURED = new WeakMap<ApplyContext, Map<string, number>>();

/** After the last measurement of a run one note covers all slow disks. They are no failure. */
export async function measureDisk(context: ApplyContext, action: ActionOf<'measure-disk'>): Promise<void> {
  const { p99Ms } = await measureFsync(getTransport(context, action.host), action.folder, { signal: context.signal });
  const measured = MEASURED.get(context) ?? new Map<string, number>();
  MEASURED.set(context, measured.set(action.host, p99Ms));
  if (measured.size < context.plan.actions.filter(({ kind }) => kind === 'measure-disk').length) return;
  const { extraArgs } = context.profile.etcd;
  const lines = adviseOnDisks(measured, {
    roundTripMs: action.roundTripMs,
    present: parseTiming(extraArgs['heartbeat-interval'], extraArgs['election-timeout']),
  });
  if (lines.length > 0) context.emit({ type: 'note', text: lines.join('\n') });
}
