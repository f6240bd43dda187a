## Finds out which paths lead to a client's file, also through links and includes. Arguments: that file, and a script for `sed -nE` that
## prints what a configuration includes. Input, a line each: the folder that a process has as its root, a colon, and a path with wildcards.
## Prints the number of each line that does, from 0.
. ./shell-helpers.sh

file=$1 includes=$2 number=0

## Includes are relative to the folder of the main configuration, wherever they stand.
leads_to_file() {
  patterns=$1 seen=
  for _depth in 1 2 3 4 5 6; do
    next=
    for path in $patterns; do
      [ ! "$path" -ef "$file" ] || return 0
      if [ -z "$includes" ] || [ ! -f "$path" ] || has_line "$seen" "$path"; then continue; fi
      seen=$seen$NL$path
      next=$next$NL$(head -c 1048576 "$path" 2>/dev/null | sed -nE "$includes")
    done
    [ -n "$next" ] || return 1
    patterns=$(printf '%s\n' "$next" | tr -d "\"'" | grep . | head -n 1000 | while IFS=' ' read -r path; do
      case $path in /*) printf '%s\n' "$root$path" ;; *) printf '%s\n' "${1%/*}/$path" ;; esac
    done)
  done
  return 1
}

printf '@etcd-wizard-facts\n'
while IFS=: read -r root pattern; do
  (IFS=$NL; leads_to_file "$root$pattern") && say uses "$number"
  number=$((number + 1))
done
say end ''
