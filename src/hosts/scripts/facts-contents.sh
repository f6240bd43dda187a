## Part of the facts script: prints the contents of the public files that were asked for.
## base64 would need a process for each file, so one `od` prints them all. facts-contents.ts cuts its output apart by
## the files' sizes, and asks again with `separately` if a checksum does not match. Files without a size, as in /proc,
## are always printed one by one.

set --
for path in $asked_files; do
  ## `large` (from facts-report.sh) lists the files over 262144 bytes, which are not sent.
  case $large in *"$NL$path$NL"*) continue ;; esac
  [ -f "$path" ] && [ -r "$path" ] || continue
  if [ -z "$asked_separately" ] && [ -s "$path" ]; then set -- "$@" "$path"
  else say content "$path"; base64 <"$path"; fi
done
if [ $# -gt 0 ]; then
  say contents "$@"
  od -An -v -tx1 -N $(($# * 262144)) -- "$@" 2>/dev/null
fi
