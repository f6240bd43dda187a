## Reports what is left to undo of a repair. Arguments: its undo scripts on this host, latest first. Output lines:
##   pending SCRIPT                       the script has not run yet
##   absent SCRIPT                        there is no trace of it
##   incomplete SCRIPT                    a backup that it would put back is gone
##   same|changed content|access PATH     whether a file is still as the repair left it
##   end                                  the report is complete
## SCRIPT.sum has the checksums after the repair, SCRIPT.modes has "uid:gid:mode path", and a script that has run is SCRIPT.done.

# The script compares each replaced file with its copy, whose name begins with two numbers.
has_copies() {
  ## $1 is an undo script, with a line `cmp -s COPY FILE || …` for each file. COPY is beside the script, and is named
  ## STEP.NUMBER-NAME. COPY.undone is no backup: it holds what an undo has overwritten.
  sed -n 's|^cmp -s [^ ]*/\([0-9]*\.[0-9]*-\).*|\1|p' "$1" | while read -r prefix; do
    find "${1%/*}/" -name "$prefix*" ! -name '*.undone' | grep -q . || exit 1
  done
}

for script; do
  if [ ! -e "$script" ]; then
    [ -e "$script.done" ] || printf 'absent %s\n' "$script"
    continue
  fi
  has_copies "$script" || printf 'incomplete %s\n' "$script"
  printf 'pending %s\n' "$script"
  [ ! -e "$script.sum" ] || while IFS= read -r line; do
    if printf '%s\n' "$line" | sha256sum -c >/dev/null 2>&1; then state=same; else state=changed; fi
    printf '%s content %s\n' "$state" "${line#*  }"
  done <"$script.sum"
  [ ! -e "$script.modes" ] || while IFS= read -r line; do
    if [ "$(stat -Lc '%u:%g:%a %n' "${line#* }" 2>/dev/null)" = "$line" ]; then state=same; else state=changed; fi
    printf '%s access %s\n' "$state" "${line#* }"
  done <"$script.modes"
done
echo end
