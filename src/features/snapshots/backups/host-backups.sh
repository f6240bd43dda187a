## Lists the scheduled backups on this host, or prints one of them.
## $1 the folder of the cluster's snapshots, $2 the spare folder, $3 the name of the one to print. With an empty name it
## prints `SIZE ./NAME` for each.
set -u
LC_ALL=C; export LC_ALL
fail() { printf '%s\n' "$1" >&2; exit 1; }
. ../../../hosts/scripts/enter.sh
## keep-backup.sh uses the other two folders if the chosen one is not fit.
name=$3 default=@DEFAULT@/${1##*/}
if [ "$1" = "$default" ]; then set -- "$1" "$2"; else set -- "$1" "$default" "$2"; fi
for folder; do
  [ -d "$folder" ] || continue
  enter "$folder"
. ./check-owner.sh
  if [ -n "$name" ]; then
    [ ! -f "./$name" ] || [ -h "./$name" ] || exec cat "./$name"
    continue
  fi
  for file in ./*.db; do
    # A line break in a name would forge an entry.
    case $file in *[![:print:]]*) continue ;; esac
    if [ -f "$file" ] && [ ! -h "$file" ]; then printf '%s %s\n' "$(stat -c %s "$file")" "$file"; fi
  done
done
## MISSING of on-hosts.ts.
[ -z "$name" ] || exit @MISSING@
