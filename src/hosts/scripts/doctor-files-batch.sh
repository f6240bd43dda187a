## Part of doctor-files.sh: asks each program once about all of the host's files, not once for each. Files of
## containers, and all files if the answers do not line up with the paths, are examined one at a time.
## NL and TAB are a line break and a tab, from shell-helpers.sh.

## Mode, owner, group, size, the times of the last modification and status change, and the type of file.
STAT_FORMAT='%a %U %G %s %Y:%Z %F'
known= with_pem= without_key=
## `examine_all PATHS PUBLIC`: both arguments have one path on each line; PUBLIC are certificate, CA and CRL files.
## Fills `known` with `PATH<tab>REAL<tab>STAT` lines. Of the PUBLIC files, `with_pem` lists those with a PEM block, and
## `without_key` those without a private key.
examine_all() {
  IFS=$NL paths=$1
  if [ -n "$2" ]; then
    with_pem=$(grep -ls -e '-----BEGIN ' -- $2)
    without_key=$(grep -Ls 'PRIVATE KEY' -- $2)
  fi
  [ -n "$paths" ] || return 0
  reals=$(realpath $paths 2>/dev/null) && stats=$(stat -L -c "$STAT_FORMAT" $paths 2>/dev/null) || return 0
  ## A tab in a real path would be taken for a separator in `known`.
  case $reals in *"$TAB"*) return 0 ;; esac
  set -- $stats
  reals=$reals$NL
  for path in $paths; do
    known=$known$NL$path$TAB${reals%%"$NL"*}$TAB$1
    reals=${reals#*"$NL"}
    shift
  done
  ## Lines that are left over mean that the answers do not line up with the paths, so all of them are dropped.
  # A real name has a line break.
  [ -z "$reals" ] || known=
}
## `examine`: sets `real` (the path without links), `about` (the output of stat) and `size` for $path. `place` is where
## this script can read the file, and `inside` is set for a container's file.
examine() {
  real=$path about=${known#*"$NL$path$TAB"}
  ## `about` differs from `known` if the path was found in it.
  if [ -z "$inside" ] && [ "$about" != "$known" ]; then
    about=${about%%"$NL"*}
    real=${about%"$TAB"*} about=${about#*"$TAB"}
  else
    [ -n "$inside" ] || real=$(readlink -f "$place")
    case $real in *"$NL"* | *"$TAB"*) real=$path ;; esac
    about=$(stat -L -c "$STAT_FORMAT" "$place" 2>/dev/null)
  fi
  ## The size is the last word before the times.
  # From the end, since a group's name may have spaces.
  size=${about% [0-9]*}
  size=${size##* }
}
