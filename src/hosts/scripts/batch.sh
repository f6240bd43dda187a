## The root shell of a batch (see batch.ts). It runs the scripts that are filled in below on request, each at most once,
## until its input ends.
## A request is a line `INDEX COUNT SIZE`, then COUNT arguments on a line each, then SIZE bytes of input for the script.
## After the script, both output streams get the mark and the exit status. The next request is sent only after that, so
## `head` cannot read into it.
##
## `run SCRIPT FRAME`: FRAME is the script that boot.sh loads, or empty.

## run SCRIPT FRAME: FRAME is what boot.sh loads, or empty.
run() {
  script=$1 frame=$2
  set --
  while [ $# -lt "$count" ]; do
    IFS= read -r value || exit 71
    set -- "$@" "$value"
  done
  {
    [ -z "$frame" ] || printf '%s\n' "$frame"
    [ "$size" -eq 0 ] || head -c "$size"
  } | {
    sh -c "$script" sh "$@"
    code=$?
    ## Unread input must not pass for a request.
    cat >/dev/null
    exit "$code"
  }
  code=$?
  printf '@MARK@ %s\n' "$code"
  printf '@MARK@ %s\n' "$code" >&2
}

used=
while read -r index count size; do
  case "$used " in *" $index "*) exit 71 ;; esac
  used="$used $index"
  case $index in
@SCRIPT_CASES@
    *) exit 71 ;;
  esac
done
