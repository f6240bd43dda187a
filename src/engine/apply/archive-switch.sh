## Activates an unpacked etcd version: points the symlink "current" at it by one rename, and links its programs into the PATH. A
## program that is already there is backed up and replaced only if the arguments name it. Versions before the previous one are deleted.
## Arguments: the folder of all versions, this version's name in it, the folder of the links, the backup folder, then the paths that
## may be replaced.
set -u
umask 022
root=$1 name=$2 links=$3 backup=$4
shift 4
## `work` names a temporary folder in both places, where links are prepared. A failure prints "@! REASON" for archive.ts.
work=.etcd-wizard.$$
# shellcheck disable=SC2115 # `work` is never empty.
fail() { printf '%s\n' "@! $1" >&2; rm -rf -- "$root/$work" "$links/$work"; exit 70; }
[ -x "$root/$name/etcd" ] || fail "$root/$name/etcd is not there"
## `was` is the version that was active so far.
was=$(readlink "$root/current")
rm -rf -- "$root"/.etcd-wizard.* "$links"/.etcd-wizard.*
mkdir -p -- "$links" && mkdir -- "$root/$work" "$links/$work" || fail "$root and $links cannot be written to"
new=
## archive.ts fills in the programs. `new` collects those whose link is prepared; `may` is set if a path may be
## replaced.
for program in @PROGRAMS@; do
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
## NAME.before stays too: archive-send.sh moves an earlier copy of this version there.
# The previous version stays: running members still use it.
for old in "$root"/etcd-v*; do
  case ${old##*/} in "$name" | "$was" | "$name.before") ;; *) rm -rf -- "$old" ;; esac
done
