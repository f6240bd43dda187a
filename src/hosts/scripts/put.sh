## Installs a bundle of files. put.ts explains the order and the safety rules, and bundle-stream.ts builds the input.
## Most steps below are one pass over the manifest, whose tab-separated lines are:
## - `copy ENTRY FROM`: take this file from the host instead of the stream.
## - `backup FOLDER`, and `folder MODE OWNER GROUP PATH`.
## - `set STAGING files|version FOLDER`: starts the files for one folder. `version NAME MODE OWNER GROUP` may follow.
## - `own MODE OWNER GROUP`: applies to the following `file NAME` lines.
## - `end`, and then `remove PATH`.
## Temporary folders are named after this run: `$me.s` has the new files, `$me.o` the old files of a folder that gets
## its first version, and `$me.l` the links that will be renamed into place.
## Standard error has tagged lines: `@ STEP` for progress, `@! REASON` for a failure, and `@df LINE` for free space.

set -uf
umask 077
LC_ALL=C; export LC_ALL
TAB='	'
NL='
'
## `anchor` becomes the folder in which the bundle is unpacked.
anchor=$1

# started PID: when that process started, in ticks since boot; fails when there is no such process.
started() {
  { read -r line <"/proc/$1/stat"; } 2>/dev/null || return 1
  IFS=' '
  ## The fields after the command name begin with the third one. The start time is field 22.
  set -- ${line##*) }
  shift 19
  ticks=$1
}
ticks=0
started $$
me=.etcd-wizard.$$.$ticks

step() { printf '%s\n' "@ $1" >&2; }
## `staged` lists the temporary folders, and `created` the target folders that this run has made.
staged= created=
cleanup() {
  set -f; IFS=$NL
  [ -z "$staged" ] || rm -rf -- $staged
  staged=
}
fail() {
  printf '%s\n' "@! $1" >&2
  cleanup
  # Folders that this run created go again, unless they have content by now.
  set -- $created; created=
  for each; do (enter "${each%/*}" && rmdir -- "./${each##*/}") 2>/dev/null; done
  exit 70
}
# full FOLDER MESSAGE: fails, and reports the free space in case the file system is full.
full() {
  df -Pk -- "$1" 2>/dev/null | sed 's/^/@df /' >&2
  fail "$2"
}
# sweep: removes leftovers of ended runs from this folder.
sweep() {
  set +f
  for left in ./.etcd-wizard.[0-9]*; do
    [ -O "$left" ] || continue
    ## The name has a process id and its start time. If no such process runs, the folder is a leftover.
    pid=${left#./.etcd-wizard.}; since=${pid#*.}; since=${since%%.*}; pid=${pid%%.*}
    ticks=
    if [ -d /proc/self ]; then started "$pid"; else kill -0 "$pid" 2>/dev/null && ticks=$since; fi
    [ "$ticks" = "$since" ] || rm -rf -- "$left"
  done
  set -f
}
## Defines enter, enter_or_create and enter_own, which change folders without following links of other accounts.
. ./enter.sh
# folder PATH: enters it, and creates it with its parents if it is missing.
folder() {
  [ -d "$1" ] || created=$1$NL$created
  enter_or_create "$1" 022 || full "$PWD" "$1 cannot be made"
}
# private NAME: creates and enters a staging folder, which is removed at the end.
private() {
  sweep
  mkdir -- "./$1" || full "$PWD" "$PWD cannot be written to"
  staged=$staged$NL${PWD%/}/$1
  enter_own "$1"
}
# enter_versioned PATH: versions are switched by paths below it, which no other account may be able to redirect.
enter_versioned() {
  enter "$1"
  [ -O . ] || fail "$1 belongs to another account"
  [ ! -h .versions ] || fail "$1/.versions is a link"
}
# own MODE OWNER GROUP FILE...
own() {
  mode=$1 owner=$2 group=$3
  shift 3
  [ $# -gt 0 ] || return 0
  ## The owner "-" means that owner and group stay as they are.
  if [ "$owner" != - ]; then chown -h -- "$owner:$group" "$@" || fail "the owner cannot be set to $owner:$group"; fi
  chmod -- "$mode" "$@" || fail "modes cannot be set to $mode"
}
# flush FILE...: writes them to the disk. A sync without support for names writes everything.
flush() {
  [ $# -gt 0 ] || return 0
  said=$(sync -- "$@" 2>&1) && return
  ## The patterns match Invalid, Unrecognized and Usage in either case, from a sync that takes no file names.
  case $said in
    *nvalid* | *nrecognized* | *sage:* | *ignoring*) sync ;;
    *) printf '%s\n' "$said" >&2; full "$PWD" "the files cannot be written to the disk" ;;
  esac
}
# plain NAME: fails unless a rename can replace NAME in the parent folder: it must be missing, a file or a link.
plain() {
  if [ -h "../$1" ] || [ -f "../$1" ] || [ ! -e "../$1" ]; then return; fi
  [ -d "../$1" ] && fail "${PWD%/*}/$1 is a folder where a file has to be"
  fail "${PWD%/*}/$1 is not a regular file"
}

step 'unpacking'
## The bundle is unpacked in /run if this account owns it, as root does. Otherwise the first argument is used, or the
## nearest folder above it that exists.
# In a user namespace, root's folders seem to belong to the account "nobody".
if [ -O /run ] && [ -w /run ]; then anchor=/run; fi
while [ ! -d "$anchor" ]; do anchor=${anchor%/*}; anchor=${anchor:-/}; done
trap 'cleanup; exit 143' HUP INT TERM
enter "$anchor"
private "$me"
stage=$PWD
tar -xmof - || full "$stage" 'the files could not be unpacked'
manifest=$stage/manifest
# Files that are on this host already are copied into the stage, where their checksums are verified, too.
step 'copying what is there'
## `copied` is a second possible reason for the checksum error below. It stays empty if nothing is copied.
copied=
while IFS=$TAB read -r kind name from; do
  [ "$kind" = copy ] || continue
  copied=', or what lies on the host is not what it was'
  if [ ! -f "$from" ] || [ -h "$from" ]; then fail "$from is not there"; fi
  enter "${from%/*}"
  mkdir -p -- "$stage/${name%/*}" && cp -- "./${from##*/}" "$stage/$name" || full "$stage" "$from cannot be copied"
done <"$manifest"
step 'checking sums'
sum=sha256sum
command -v $sum >/dev/null || sum='shasum -a 256'
(cd "$stage" && $sum -c sums >/dev/null) || fail "the files did not arrive whole$copied"

# The files may have been on their way for minutes.
## keep_lock exists if KEEP_LOCK of lock.ts precedes this script. It tests that the run still holds the lock.
! command -v keep_lock >/dev/null || keep_lock || { cleanup; exit @LOCK_LOST@; }

step 'making folders'
while IFS=$TAB read -r kind mode owner group path; do
  [ "$kind" = folder ] || continue
  folder "$path"
  own "$mode" "$owner" "$group" .
done <"$manifest"

step 'staging'
set --
## In this and the later passes, `a` to `d` are the fields after the kind, as listed at the top. For `set`, `a` is the
## folder in the bundle, `b` the type and `c` the target folder. For `file`, `a` is the name. "$@" collects the files of
## one group, which are handled together when the group ends.
while IFS=$TAB read -r kind a b c d; do
  case $kind in set | own | end) [ $# -eq 0 ] || { own "$mode" "$owner" "$group" "$@"; set --; } ;; esac
  case $kind in
    set)
      folder "$c"
      private "$me.s"
      # mv would keep the SELinux label of /run.
      cp -R -- "$stage/$a/." . || full "$PWD" "nothing can be written to $c"
      ;;
    own) mode=$a owner=$b group=$c ;;
    file) plain "$a"; set -- "$@" "./$a" ;;
  esac
done <"$manifest"

# Copies replaced files to the backup folder, unless it has an older copy already.
backup=
. ./backup-disk.sh
save() {
  ## Arguments: the files of the current folder to back up. `kept` is the same path below the backup folder.
  [ -n "$backup" ] || return 0
  kept=$backup$PWD
  [ ! -d "$kept" ] || (cd "$kept" && sweep)
  [ $# -gt 0 ] || return 0
  said=$(check_backup_disk "$kept") || fail "$said"
  { mkdir -p -- "$kept/$me.s" && chmod -- 0700 "$backup"; } || full "${backup%/*}" "$kept cannot be made"
  staged=$staged$NL$kept/$me.s
  cp -pP -- "$@" "$kept/$me.s/" || full "$kept" "the old files cannot be copied to $kept"
  for name in "$@"; do
    flushing=$flushing$NL$kept/${name#./}
    mv -f -- "$kept/$me.s/${name#./}" "$kept/" || fail "the old files cannot be copied to $kept"
  done
  rmdir -- "$kept/$me.s"
}
step 'backing up'
## `flushing` and `folders` list what to fsync before and after the renames. `at` is the current set's target folder.
flushing=
folders=
set --
at=
while IFS=$TAB read -r kind a b c d; do
  case $kind in set | end) [ -z "$at" ] || { save "$@"; set --; } ;; esac
  case $kind in
    ## The final script may save files there, too.
    backup) backup=$a; ! grep -qsF -- "$a" "$stage/after" || said=$(check_backup_disk "$a") || fail "$said" ;;
    set) at=$c type=$b; enter "$c"; folders=$folders$NL$PWD ;;
    file)
      flushing=$flushing$NL$PWD/$me.s/$a
      ## A link in a versioned folder needs no backup, because the previous version is kept.
      if [ "$type" = version ] && [ -h "./$a" ]; then continue; fi
      if [ -n "$backup" ] && { [ -h "./$a" ] || [ -e "./$a" ]; } && [ ! -h "$backup$PWD/$a" ] && [ ! -e "$backup$PWD/$a" ]; then
        set -- "$@" "./$a"
      fi
      ;;
  esac
done <"$manifest"

# A new version keeps the old version's other files. If plain files become links for the first time, they become the current version first,
# so that certificate and key still change by one rename.
version() {
  ## Arguments: NAME MODE OWNER GROUP FILE... In a versioned folder, each file is a link to .current/FILE, and .current
  ## is a link to .versions/NAME. `want` is the new version's name, and `before` the previous one's. `$me.l/a` gets the
  ## links that turn plain files into the previous version, and `$me.l/b` those that activate the new one.
  want=$1 mode=$2 owner=$3 group=$4
  shift 4
  mkdir -p .versions || full "$PWD" "$PWD/.versions cannot be made"
  own "$mode" "$owner" "$group" .versions "./$me.s"
  before=
  if [ -h .current ]; then
    before=$(readlink .current); before=${before##*/}
    set +f
    for old in .current/* .current/.[!.]*; do
      name=${old##*/}
      if [ -e "./$me.s/$name" ] || [ ! -e "$old" ]; then continue; fi
      cp -pP -- "$old" "./$me.s/" || full "$PWD" "$PWD/$old cannot be copied"
      flushing=$flushing$NL$PWD/$me.s/$name
    done
    set -f
  else
    ## `was` lists the plain files that exist already.
    was=
    for name in "$@"; do [ -f "$name" ] && was=$was$NL$name; done
    if [ -n "$was" ]; then
      before=$want.before
      rm -rf ".versions/$before"
      staged=$staged$NL$PWD/$me.o
      mkdir "./$me.o" && own "$mode" "$owner" "$group" "./$me.o"
      cp -p -- $was "./$me.o/" || full "$PWD" 'the old files cannot be copied'
    fi
  fi
  ## The new version must not overwrite the current one, so an equal name gets a plus sign.
  while [ "$want" = "$before" ]; do want=$want+; done
  rm -rf ".versions/$want"
  staged=$staged$NL$PWD/$me.l
  mkdir "./$me.l" || full "$PWD" "$PWD cannot be written to"
  printf '%s\n' "$want" >"./$me.l/want" || full "$PWD" "$PWD cannot be written to"
  printf '%s\n' "$before" >"./$me.l/before" || full "$PWD" "$PWD cannot be written to"
  mkdir "./$me.l/a" "./$me.l/b" && ln -s ".versions/$want" "./$me.l/b/.current" || full "$PWD" "$PWD cannot be written to"
  ## Targets of the links to create: `olds` for the plain files saved in `$me.o`, and `links` for the other names.
  links=; olds=
  for name in "$@"; do
    name=${name#./}
    [ -h "$name" ] && [ "$(readlink "$name")" = ".current/$name" ] && continue
    if [ -f "./$me.o/$name" ]; then olds=$olds$NL.current/$name; else links=$links$NL.current/$name; fi
  done
  [ -z "$links" ] || ln -s -- $links "./$me.l/b/" || full "$PWD" "$PWD cannot be written to"
  if [ -n "$olds" ]; then
    { ln -s ".versions/$before" "./$me.l/a/.current" && ln -s -- $olds "./$me.l/a/"; } || full "$PWD" "$PWD cannot be written to"
  fi
}
step 'staging versions'
set --
at=
while IFS=$TAB read -r kind a b c d e f; do
  case $kind in set | end) [ -z "$at" ] || { IFS=$NL; version "$want" "$vmode" "$vowner" "$vgroup" "$@"; set --; at=; } ;; esac
  case $kind in
    set) [ "$b" = version ] && { at=$c; enter_versioned "$c"; } ;;
    version) want=$a vmode=$b vowner=$c vgroup=$d ;;
    file) [ -z "$at" ] || set -- "$@" "./$a" ;;
  esac
done <"$manifest"

step 'writing to the disk'
IFS=$NL
flush $flushing

# From here on only a power cut can interrupt it, which leaves each file either old or new.
trap '' HUP INT TERM PIPE
step 'renaming'
# switch: activates a staged version by one rename of .current.
switch() {
  read -r want <"./$me.l/want"; read -r before <"./$me.l/before"
  set +f
  ## A folder with plain files first turns them into the previous version, with the same content.
  if [ -d "./$me.o" ]; then
    mv -- "./$me.o" ".versions/$before" || fail "$PWD/.versions cannot be written to"
    mv -f -- "./$me.l/a/.current" . || fail "$PWD/.current cannot be renamed"
    for name in "./$me.l/a"/* "./$me.l/a"/.[!.]*; do
      [ -h "$name" ] && { mv -f -- "$name" . || fail "$name cannot be renamed"; }
    done
  fi
  mv -- "./$me.s" ".versions/$want" || fail "$PWD/.versions cannot be written to"
  flush .versions
  mv -f -- "./$me.l/b/.current" . || fail "$PWD/.current cannot be renamed"
  set --
  for name in "./$me.l/b"/* "./$me.l/b"/.[!.]*; do
    [ -h "$name" ] && set -- "$@" "$name"
  done
  [ $# -eq 0 ] || mv -f -- "$@" . || fail "not every link in $PWD could be renamed"
  for old in .versions/*; do
    case ${old##*/} in "$want" | "$before") ;; *) rm -rf -- "$old" ;; esac
  done
  set -f
}
set --
at=
while IFS=$TAB read -r kind a b c d; do
  case $kind in
    set | end) [ $# -eq 0 ] || mv -f -- "$@" .. || fail "not every file in $at could be renamed"; set -- ;;
  esac
  case $kind in
    set)
      type=$b at=$c
      if [ "$type" = files ]; then enter "$c"; enter_own "$me.s"; else enter_versioned "$c"; switch; fi
      ;;
    file) [ "$type" = files ] && set -- "$@" "./$a" ;;
  esac
done <"$manifest"
IFS=$NL
flush $folders
# Files to delete.
while IFS=$TAB read -r kind gone; do
  [ "$kind" = remove ] && [ -d "${gone%/*}" ] || continue
  enter "${gone%/*}"
  rm -f -- "./${gone##*/}" || fail "$gone cannot be removed"
  ## The folder goes too if it is empty now, unless its path is a link.
  emptied=${PWD##*/}
  [ -h "${gone%/*}" ] || { cd -P .. && rmdir -- "./$emptied" 2>/dev/null; }
done <"$manifest"

## The bundle may bring a script to run once the files are in place.
after=
[ ! -f "$stage/after" ] || after=$(cat "$stage/after")
cleanup
trap - HUP INT TERM PIPE
[ -n "$after" ] || exit 0
step 'after'
cd /
exec sh -c "$after" sh </dev/null
