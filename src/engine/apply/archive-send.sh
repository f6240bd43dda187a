## Installs one release archive on a host, beside the active version.
## Arguments: the folder of all versions, this version's name in it, SHA-256, version, GOARCH, the folder in the archive, programs. The
## archive comes on standard input. After its checksum is verified, only the named programs are unpacked. The new folder gets its name
## by a rename once `etcd --version` reports the right version.
## Output for archive.ts: "@got BYTES" is progress, and "@! TEXT" the reason of a failure.
set -u
umask 022
LC_ALL=C; export LC_ALL
root=$1 name=$2 sum=$3 version=$4 arch=$5 top=$6
shift 6
## `work` is a temporary folder. Its name ends with this shell's process ID, which shows later whether its run has ended.
work=$root/.$name.$$
fail() { printf '%s\n' "@! $1" >&2; rm -rf -- "$work"; exit 70; }
mkdir -p -- "$root" || fail "$root cannot be made"
## Already installed from the same archive (`there` is the recorded checksum): only drain the input.
if [ -r "$root/$name/archive.sha256" ] && read -r there rest <"$root/$name/archive.sha256" && [ "$there" = "$sum" ]; then
  cat >/dev/null; exit 0
fi
# Leftovers of ended runs.
for left in "$root"/.etcd-v*; do
  if [ -d "$left" ] && [ ! -d "/proc/${left##*.}" ]; then rm -rf -- "$left"; fi
done
trap 'rm -rf -- "$work"; exit 143' HUP INT TERM PIPE
mkdir -- "$work" "$work/programs" || fail "$root cannot be written to"
archive=$work/archive.tar.gz
: >"$archive" || fail "$root cannot be written to"
## A background loop reports the received bytes every second. It is ended with KILL, for this reason:
# A newly forked shell may lose a TERM. It also ends when the archive is gone.
{ while sleep 1 >/dev/null && [ -e "$archive" ]; do printf '%s\n' "@got $(stat -c %s "$archive")"; done; } </dev/null 2>/dev/null &
watcher=$!
## `taken` is the exit code of cat, and `is` the checksum of what arrived.
cat >"$archive"; taken=$?
kill -KILL "$watcher" 2>/dev/null
[ $taken -eq 0 ] || fail 'the archive could not be stored'
is=$(sha256sum <"$archive"); is=${is%% *}
[ "$is" = "$sum" ] || fail "the archive did not arrive whole: it has the sum $is"
## The loop puts the archive's folder before each program name in the arguments.
# One call for all programs: each call decompresses the whole archive.
for program in "$@"; do shift; set -- "$@" "$top/$program"; done
tar -xzof "$archive" -C "$work" "$@" || fail 'the archive could not be unpacked'
for path in "$@"; do
  [ -f "$work/$path" ] && [ ! -h "$work/$path" ] || fail "${path##*/} is no file"
done
(cd -- "$work" && mv -- "$@" programs/) || fail 'the archive could not be unpacked'
rm -f -- "$archive"
[ "$(id -u)" -ne 0 ] || chown -hR root:root "$work/programs" || fail 'the owner cannot be set'
chmod 0755 "$work/programs" "$work/programs"/* || fail 'the mode cannot be set'
# Below /usr/local/lib SELinux would take them for libraries.
[ ! -e /sys/fs/selinux/enforce ] || chcon -R -t bin_t "$work/programs"
## `within` is an optional time limit, and `said` the output of `etcd --version`.
within='timeout 30'
command -v timeout >/dev/null || within=
said=$(ETCD_UNSUPPORTED_ARCH=$arch $within "$work/programs/etcd" --version 2>&1 </dev/null)
case $said in
  "etcd Version: $version"*) ;;
  *) printf '%s\n' "$said" | head -n 5 >&2; fail 'the program does not run here, or is another version' ;;
esac
printf '%s  %s\n' "$sum" "$top.tar.gz" >"$work/programs/archive.sha256" || fail "$root cannot be written to"
sync -- "$work/programs"/* 2>/dev/null || sync
if [ -e "$root/$name" ]; then
  rm -rf -- "$root/$name.before"
  mv -- "$root/$name" "$root/$name.before" || fail "$root/$name cannot be replaced"
fi
mv -- "$work/programs" "$root/$name" || fail "$root cannot be written to"
rm -rf -- "$work"
sync -- "$root" 2>/dev/null || sync
