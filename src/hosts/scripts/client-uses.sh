## Finds out which services use a client's file: directly, through a link, or through an include in their configuration.
## Arguments: the client's file, and a script for `sed -nE` that prints the paths which a configuration includes.
## Input: lines of `ROOT:PATH`, where ROOT is the root folder of a process, and PATH may have wildcards.
## Output: the number of each line that leads to the file, counted from 0.
. ./shell-helpers.sh

file=$1 includes=$2 number=0

## `leads_to_file PATH`: follows includes up to six levels deep. A relative include starts from the folder of the main
## configuration.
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
