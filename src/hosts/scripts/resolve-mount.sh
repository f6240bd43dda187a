## `resolve_mount INNER`: sets `place` to the host's path for a path inside a container. Links are resolved within the
## container, so that they cannot lead to files of the host that are not mounted into it.
## The caller sets `mounts`, with lines of `INSIDE<tab>OUTSIDE`, longest first, and `roots`, the layers of the
## container's root folder, uppermost first. `NL` and `TAB` come from shell-helpers.sh.
##
## `outside INNER` does the mapping alone, without following links.

outside() {
  OLD=$IFS; IFS=$NL
  for line in $mounts; do
    case $1/ in "${line%%"$TAB"*}"/*) IFS=$OLD; place=${line#*"$TAB"}${1#"${line%%"$TAB"*}"}; return ;; esac
  done
  place=
  for line in $roots; do
    place=$line$1
    if [ -e "$place" ] || [ -h "$place" ]; then break; fi
  done
  IFS=$OLD
}
resolve_mount() {
  ## `inner` is the part of the container's path that is resolved so far, and `rest` the remainder.
  inner= rest=$1 links=0
  while [ -n "$rest" ]; do
    rest=${rest#/} part=${rest%%/*}
    case $rest in */*) rest=/${rest#*/} ;; *) rest= ;; esac
    case $part in '' | .) continue ;; ..) inner=${inner%/*}; continue ;; esac
    outside "$inner/$part"
    ## Linux also follows at most 40 links. The limit ends a loop of links.
    if [ -h "$place" ] && [ $links -lt 40 ]; then
      links=$((links + 1)) to=$(readlink "$place")
      case $to in /*) inner= ;; esac
      rest=/$to$rest
    else inner=$inner/$part; fi
  done
  outside "${inner:-/}"
}
