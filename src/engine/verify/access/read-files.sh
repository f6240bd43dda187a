## Prints `PATH<tab>BASE64` for each regular file that matches one of the shell patterns in the arguments.
IFS=
for pattern in "$@"; do
  for file in $pattern; do
    [ -f "$file" ] || continue
    printf '%s\t%s\n' "$file" "$(head -c 65536 -- "$file" | base64 | tr -d '\n')"
  done
done
