## Part of the facts script: prints the settings files that the other parts collected in `texts`, as base64. Lines that
## may hold a secret are emptied, and a file with a private key is skipped. TEXTS_LIMIT stands for the most files to
## print, and TEXT for the most bytes of each.

# Other settings than folders may hold a secret.
## Empties the lines that contain "password" or "secret", but keeps a backslash that continues the line. data-dir and
## wal-dir stay, since a path may contain these words.
without_secrets() {
  sed -e '/^[[:space:]"]*\(data\|wal\)-dir"*:/b' -e 's/.*\(password\|secret\).*\\$/\\/I' -e 's/.*\(password\|secret\).*//I'
}
## `path` is the name to report, `place` is where this script can read the file, and `inside` identifies its container.
count=0
[ -z "$texts" ] || printf '%s\n' "$texts" | while IFS=$TAB read -r path place inside; do
  [ -n "$path" ] || continue
  count=$((count + 1))
  [ $count -le @TEXTS_LIMIT@ ] || break
  ! is_unplugged "$place" && [ -f "$place" ] || continue
  if [ ! -r "$place" ]; then say unread "$path" "$inside"; continue; fi
  # A settings file has no private key.
  if grep -qs 'PRIVATE KEY' "$place"; then continue; fi
  ## `about` is the modification time and the size.
  about=$(stat -L -c '%Y %s' "$place" 2>/dev/null)
  say text "$path" "$inside" "${about% *}" "${about#* }"
  ## A file that is known to be small needs no `head`. A size of 0 may be untrue, as in /proc.
  if [ -s "$place" ] && [ "${about#* }" -le @TEXT@ ]; then without_secrets <"$place"
  else head -c @TEXT@ "$place" | without_secrets; fi | base64
done
