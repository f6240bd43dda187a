## Part of doctor-files.sh: asks each program once about all of the host's files, not once for each. Files of
## containers, and all files if the answers do not line up with the paths, are examined one at a time.
## NL and TAB are a line break and a tab, from shell-helpers.sh. doctor-files.ts fills in FILE, a limit in bytes.

## Mode, owner, group, size, the times of the last modification and status change, and the type of file.
STAT_FORMAT='%a %U %G %s %Y:%Z %F'
known= with_pem= without_key=
## `read_size`: sets `size` from `about`, the output of stat. The size is the last word before the times.
read_size() {
  # From the end, since a group's name may have spaces.
  size=${about% [0-9]*}
  size=${size##* }
}
## `examine_all PATHS PUBLIC`: both arguments have one path on each line. PUBLIC are those of PATHS that may be
## certificate, CA or CRL files.
## Adds `PATH<tab>REAL<tab>STAT` lines to `known`. Of the PUBLIC files that are not oversized, it adds those with a PEM
## block to `with_pem`, and those without a private key to `without_key`.
examine_all() {
  IFS=$NL paths=$1 public=$2 rows= small=
  [ -n "$paths" ] || return 0
  reals=$(realpath $paths 2>/dev/null) && stats=$(stat -L -c "$STAT_FORMAT" $paths 2>/dev/null) || return 0
  ## A tab in a real path would be taken for a separator in `known`.
  case $reals in *"$TAB"*) return 0 ;; esac
  set -- $stats
  reals=$reals$NL
  for path in $paths; do
    about=$1
    rows=$rows$NL$path$TAB${reals%%"$NL"*}$TAB$about
    reals=${reals#*"$NL"}
    shift
    read_size
    if has_line "$public" "$path" && [ "$size" -lt @FILE@ ] 2>/dev/null; then small=$small$NL$path; fi
  done
  ## Lines that are left over mean that the answers do not line up with the paths, so all of them are dropped.
  # A real name has a line break.
  [ -z "$reals" ] || return 0
  known=$known$rows
  [ -n "$small" ] || return 0
  with_pem=$with_pem$NL$(grep -ls -e '-----BEGIN ' -- $small)
  without_key=$without_key$NL$(grep -Ls 'PRIVATE KEY' -- $small)
}
## `examine`: sets `real` (the path without links), `about` (the output of stat) and `size` for $path. `place` is where
## this script can read the file, and `inside` is set for a container's file.
examine() {
  real=$path about= IFS=$NL
  ## Cutting the line out of `known` with a pattern would take quadratic time.
  [ -n "$inside" ] || for row in $known; do
    case $row in "$path$TAB"*) about=${row#"$path$TAB"}; break ;; esac
  done
  IFS=" $TAB$NL"
  if [ -n "$about" ]; then
    real=${about%"$TAB"*} about=${about#*"$TAB"}
  else
    [ -n "$inside" ] || real=$(readlink -f "$place")
    case $real in *"$NL"* | *"$TAB"*) real=$path ;; esac
    about=$(stat -L -c "$STAT_FORMAT" "$place" 2>/dev/null)
  fi
  read_size
}
