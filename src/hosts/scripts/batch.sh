## The root shell of a batch (see batch.ts). It runs the scripts that are filled in below on request, each at most once,
## until its input ends.
## A request is a line `INDEX COUNT SIZE`, then COUNT arguments on a line each, then SIZE bytes of input for the script.
## After the script, both output streams get the mark and the exit status. The next request is sent only after that, so
## `head` cannot read into it.
## The mark is a text by which the caller recognizes the end of a script's output. A bad request exits with 71.

## `run SCRIPT FRAME`: serves one request. For a long script, SCRIPT is the loader boot.sh, and FRAME is the long script
## in the form that the loader reads from its input. Otherwise FRAME is empty.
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

## `used` lists the indexes of the scripts that have already run.
used=
while read -r index count size; do
  case "$used " in *" $index "*) exit 71 ;; esac
  used="$used $index"
  case $index in
@SCRIPT_CASES@
    *) exit 71 ;;
  esac
done
