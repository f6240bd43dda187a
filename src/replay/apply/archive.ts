/** Release archives on a host: sent and unpacked beside the active version, then activated by one rename. */

import { posix } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { CURRENT, getVersionFolder, LINK_FOLDER, PROGRAM_FOLDER, PROGRAMS } from '../../etcd/release.ts';
import type { ActionOf } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import { runScript } from './run-on.ts';

/**
 * Arguments: the folder of all versions, this version's name in it, SHA-256, version, GOARCH, the folder in the archive,
 * programs. The archive comes on standard input. After its checksum is verified, only the named programs are unpacked. The new
 * folder gets its name by a rename once `etcd --version` reports the right version.
 */
export const SEND_SCRIPT = `set -u
umask 022
LC_ALL=C; export LC_ALL
root=$1 name=$2 sum=$3 version=$4 arch=$5 top=$6
shift 6
work=$root/.$name.$$
fail() { printf '%s\\n' "@! $1" >&2; rm -rf -- "$work"; exit 70; }
mkdir -p -- "$root" || fail "$root cannot be made"
if [ -r "$root/$name/archive.sha256" ] && read -r there rest <"$root/$name/archive.sha256" && [ "$there" = "$sum" ]; then
  cat >/dev/null; exit 0
fi
# Leftovers of ended runs.
for left in "$root"/.etcd-v*; do
  if [ -d "$left" ] && [ ! -d "/proc/\${left##*.}" ]; then rm -rf -- "$left"; fi
done
trap 'rm -rf -- "$work"; exit 143' HUP INT TERM PIPE
mkdir -- "$work" "$work/programs" || fail "$root cannot be written to"
archive=$work/archive.tar.gz
: >"$archive" || fail "$root cannot be written to"
# A newly forked shell may lose a TERM. It also ends when the archive is gone.
{ while sleep 1 >/dev/null && [ -e "$archive" ]; do printf '%s\\n' "@got $(stat -c %s "$archive")"; done; } </dev/null 2>/dev/null &
watcher=$!
cat >"$archive"; taken=$?
kill -KILL "$watcher" 2>/dev/null
[ $taken -eq 0 ] || fail 'the archive could not be stored'
is=$(sha256sum <"$archive"); is=\${is%% *}
[ "$is" = "$sum" ] || fail "the archive did not arrive whole: it has the sum $is"
for program in "$@"; do
  tar -xzof "$archive" -C "$work" "$top/$program" || fail 'the archive could not be unpacked'
  [ -f "$work/$top/$program" ] && [ ! -h "$work/$top/$program" ] || fail "$program is no file"
  mv -- "$work/$top/$program" "$work/programs/$program" || fail 'the archive could not be unpacked'
done
rm -f -- "$archive"
[ "$(id -u)" -ne 0 ] || chown -hR root:root "$work/programs" || fail 'the owner cannot be set'
chmod 0755 "$work/programs" "$work/programs"/* || fail 'the mode cannot be set'
# Below /usr/local/lib SELinux would take them for libraries.
[ ! -e /sys/fs/selinux/enforce ] || chcon -R -t bin_t "$work/programs"
within='timeout 30'
command -v timeout >/dev/null || within=
said=$(ETCD_UNSUPPORTED_ARCH=$arch $within "$work/programs/etcd" --version 2>&1 </dev/null)
case $said in
  "etcd Version: $version"*) ;;
  *) printf '%s\\n' "$said" | head -n 5 >&2; fail 'the program does not run here, or is another version' ;;
esac
printf '%s  %s\\n' "$sum" "$top.tar.gz" >"$work/programs/archive.sha256" || fail "$root cannot be written to"
sync -- "$work/programs"/* 2>/dev/null || sync
if [ -e "$root/$name" ]; then
  rm -rf -- "$root/$name.before"
  mv -- "$root/$name" "$root/$name.before" || fail "$root/$name cannot be replaced"
fi
mv -- "$work/programs" "$root/$name" || fail "$root cannot be written to"
rm -rf -- "$work"
sync -- "$root" 2>/dev/null || sync`;

/**
 * Arguments: the folder of all versions, the version's name in it, the folder of the links, the backup folder, then the paths
 * that may be replaced. mv replaces a link of the same name by a rename without following it.
 */
export const SWITCH_SCRIPT = `set -u
umask 022
root=$1 name=$2 links=$3 backup=$4
shift 4
work=.etcd-wizard.$$
fail() { printf '%s\\n' "@! $1" >&2; rm -rf -- "$root/$work" "$links/$work"; exit 70; }
[ -x "$root/$name/etcd" ] || fail "$root/$name/etcd is not there"
was=$(readlink "$root/current")
rm -rf -- "$root"/.etcd-wizard.* "$links"/.etcd-wizard.*
mkdir -p -- "$links" && mkdir -- "$root/$work" "$links/$work" || fail "$root and $links cannot be written to"
new=
for program in ${PROGRAMS.join(' ')}; do
  [ -e "$root/$name/$program" ] || continue
  link=$links/$program
  [ "$(readlink "$link")" = "$root/current/$program" ] && continue
  if [ -e "$link" ] || [ -h "$link" ]; then
    may=
    for path in "$@"; do [ "$path" = "$link" ] && may=yes; done
    [ -n "$may" ] || fail "$link is there, and is not etcd-wizard's"
    if [ -d "$link" ] && [ ! -h "$link" ]; then fail "$link is a folder"; fi
    (umask 077; mkdir -p -- "$backup$links") && cp -pP -- "$link" "$backup$links/" || fail "$link cannot be copied to $backup"
  fi
  ln -s -- "$root/current/$program" "$links/$work/$program" || fail "$links cannot be written to"
  new="$new $program"
done
ln -s -- "$name" "$root/$work/current" && mv -f -- "$root/$work/current" "$root/" || fail "$root/current cannot be renamed"
for program in $new; do mv -f -- "$links/$work/$program" "$links/" || fail "$links/$program cannot be renamed"; done
rmdir -- "$root/$work" "$links/$work"
sync -- "$root" "$links" 2>/dev/null || sync
# The previous version stays: running members still use it.
for old in "$root"/etcd-v*; do
  case \${old##*/} in "$name" | "$was" | "$name.before") ;; *) rm -rf -- "$old" ;; esac
done`;

/** Generous: 25 MB to a Pi over a slow line. */
const SEND_MS = 30 * 60_000;
const MIB = 2 ** 20;

export async function sendArchive(
  context: ApplyContext,
  { host, arch, version, sha256, top, programs }: ActionOf<'send-archive'>,
): Promise<void> {
  if (context.archives === undefined) throw new WizardError('bug', t`There is no source of release archives.`);
  const input = context.archives.bytes(arch);
  let reported = 0;
  await runScript(context, host, SEND_SCRIPT, {
    args: [PROGRAM_FOLDER, posix.basename(getVersionFolder(version)), sha256, version, arch, top, ...programs],
    input,
    timeoutMs: SEND_MS,
    step: t`send the archive`,
    ...describeFailure(version),
    isProgress: (line) => {
      const got = Number(/^@got (\d+)$/.exec(line)?.[1] ?? Number.NaN);
      if (Number.isNaN(got)) return false;
      // In steps of a tenth: every second would be too often over a slow connection.
      if (got - reported < input.length / 10) return true;
      reported = got;
      const reason = t`${Math.floor(got / MIB)} of ${Math.ceil(input.length / MIB)} MiB of etcd ${version} have arrived`;
      context.emit({ type: 'waiting', host, reason });
      return true;
    },
  });
}

export const switchPrograms = (
  context: ApplyContext,
  { host, version, replace }: ActionOf<'switch-etcd'>,
): Promise<void> =>
  runScript(context, host, SWITCH_SCRIPT, {
    args: [
      PROGRAM_FOLDER,
      posix.basename(getVersionFolder(version)),
      LINK_FOLDER,
      `/var/backups/etcd-wizard/${context.profile.name}/${context.stamp}`,
      ...replace,
    ],
    step: t`activate etcd ${version}`,
    ...describeFailure(version),
  });

const describeFailure = (version: string) => ({
  code: 'install' as const,
  what: t`etcd ${version} could not be installed`,
  explain: (output: string) => {
    const reason = /^@! (.*)$/m.exec(output)?.[1] ?? t`the script was interrupted`;
    const isFull = /No space left/i.test(output);
    const isReadOnly = /Read-only file system/i.test(output);
    return t`${reason.charAt(0).toUpperCase()}${reason.slice(1)}${isFull ? t`: its disk is full` : isReadOnly ? t`: its file system is read-only` : ''}. The active version there (${CURRENT}) is unchanged.`;
  },
});
