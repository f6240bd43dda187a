## Prints FILE:ENDPOINT for each endpoint in the arguments that a client's settings file contains. It prints nothing else of a file,
## because some have passwords.
## client-settings.ts fills in the paths of the files.
for file in @FILES@; do
  [ ! -f "$file" ] || printf '%s\n' "$@" | grep -HowFf - "$file"
done 2>/dev/null | sort -u
