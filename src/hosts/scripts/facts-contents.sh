## Part of the facts script, whose functions and variables it uses.
## The contents of public files. base64 takes one file, but od takes all: facts-contents.ts cuts its output by the sizes of the files, and
## asks for them `separately` if a checksum does not fit. Files in /proc have no size.

set --
for path in $asked_files; do
  case $large in *"$NL$path$NL"*) continue ;; esac
  [ -f "$path" ] && [ -r "$path" ] || continue
  if [ -z "$asked_separately" ] && [ -s "$path" ]; then set -- "$@" "$path"
  else say content "$path"; base64 <"$path"; fi
done
if [ $# -gt 0 ]; then
  say contents "$@"
  od -An -v -tx1 -N $(($# * 262144)) -- "$@" 2>/dev/null
fi
