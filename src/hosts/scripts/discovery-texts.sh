## The settings files.

count=0
printf '%s\n' "$texts" | while IFS=$TAB read -r path place inside; do
  [ -n "$path" ] || continue
  count=$((count + 1))
  [ $count -le @TEXTS_LIMIT@ ] || break
  [ -f "$place" ] || continue
  if [ ! -r "$place" ]; then say unread "$path" "$inside"; continue; fi
  # A settings file has no private key.
  if grep -qs 'PRIVATE KEY' "$place"; then continue; fi
  say text "$path" "$inside" "$(stat -L -c %Y "$place" 2>/dev/null)"
  # Other settings than folders may hold a secret.
  head -c @TEXT@ "$place" | sed -e '/^[[:space:]"]*\(data\|wal\)-dir"*:/b' -e 's/.*\(password\|secret\).*\\$/\\/I' -e 's/.*\(password\|secret\).*//I' | base64
done
