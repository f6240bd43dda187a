## Reports what is left of a repair. Arguments: its undo scripts on this host, latest first. Output: `pending SCRIPT` for each one that
## has not run, then `same` or `changed`, `content` or `access`, and the path of each file that its step recorded.

for script; do
  [ -e "$script" ] || continue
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
