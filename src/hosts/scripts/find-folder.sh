## `find_folder PATH`: sets `found` to the real name of the nearest folder that exists, and `absent` to the rest of the path.
## A link that leads nowhere is followed too, because its target may be on a disk that is not mounted. Changes the current folder.

find_folder() {
  found=$1 absent= hops=0
  while [ ! -d "$found" ]; do
    target=
    [ ! -h "$found" ] || [ $((hops += 1)) -gt 8 ] || target=$(readlink -- "$found")
    # A name with a line break or tab could imitate other records.
    case $target in
      '' | *"$NL"* | *"$TAB"*) absent=/${found##*/}$absent found=${found%/*}; found=${found:-/} ;;
      /*) found=$target ;;
      *) found=${found%/*}/$target ;;
    esac
  done
  cd -P -- "$found" 2>/dev/null && case $PWD in *"$NL"* | *"$TAB"*) ;; *) found=$PWD ;; esac
}
