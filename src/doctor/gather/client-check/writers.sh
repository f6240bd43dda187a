## Arguments: absolute paths. For each one, prints `entry UID GID MODE OWNER` for every folder and link on the way to it and for the
## file itself, then `end`. A path that leads nowhere ends with `broken` instead.

## Resolves the path $1 part by part, as the kernel does. $reached is the resolved beginning, $rest what remains, and
## $links the number of links followed (Linux allows 40).
list_entries() {
  rest=$1 reached='' links=0
  while [ -n "$rest" ]; do
    rest=${rest#/}
    part=${rest%%/*}
    rest=${rest#"$part"}
    case $part in
      '' | .) continue ;;
      ..) reached=${reached%/*}; continue ;;
    esac
    stat -c 'entry %u %g %A %U' -- "$reached/$part" 2>/dev/null || return
    if [ -L "$reached/$part" ]; then
      links=$((links + 1))
      [ "$links" -le 40 ] || return
      target=$(readlink -- "$reached/$part") || return
      case $target in /*) reached='' ;; esac
      rest=$target$rest
    else
      reached=$reached/$part
    fi
  done
}

for path; do
  if list_entries "$path"; then echo end; else echo broken; fi
done
