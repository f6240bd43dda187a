## Shared beginning of the scripts: environment and output functions (facts-lines.ts parses the output).

umask 077
LC_ALL=C; export LC_ALL
TAB='	'
NL='
'
has() { command -v "$1" >/dev/null 2>&1; }
## `has_line TEXT LINE`: true if LINE is one of the lines of TEXT.
has_line() { case $NL$1$NL in *"$NL$2$NL"*) return 0 ;; esac; return 1; }
# say KEY FIELD...: prints a record; fields with a tab or a line break are empty.
say() {
  line=$1; shift
  for field in "$@"; do
    case $field in *"$TAB"* | *"$NL"*) field= ;; esac
    line=$line$TAB$field
  done
  printf '%s\n' "$line"
}
# prefixed KEY: puts KEY before every line of the input.
prefixed() { sed "s/^/$1$TAB/"; }
# lines KEY TEXT: puts KEY before every line of the text that is not empty. Needs no process, but `set -f`.
lines() {
  [ -n "$2" ] || return 0
  OLD=$IFS; IFS=$NL
  printf "$1$TAB%s\n" $2
  IFS=$OLD
}
## `keep_lines COUNT TEXT`: sets `kept` to the first lines of the text that are not empty. Needs `set -f`, too.
keep_lines() {
  OLD=$IFS; IFS=$NL kept= room=$1
  for row in $2; do
    [ $((room -= 1)) -ge 0 ] || break
    kept=$kept$row$NL
  done
  IFS=$OLD
}
