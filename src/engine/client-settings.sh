for file in @FILES@; do
  [ ! -f "$file" ] || printf '%s\n' "$@" | grep -HowFf - "$file"
done 2>/dev/null | sort -u
