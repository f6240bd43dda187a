## Lists the scheduled backups on this host, or prints one of them.
## $1 the folder of the cluster's snapshots, $2 the name of the one to print. With an empty name it prints `SIZE ./NAME` for each.
set -u
LC_ALL=C; export LC_ALL
fail() { printf '%s\n' "$1" >&2; exit 1; }
. ../../../hosts/scripts/enter.sh
folder=$1 name=$2
## Exits with MISSING of on-hosts.ts if the folder or the named snapshot does not exist.
[ -d "$folder" ] || exit @MISSING@
enter "$folder"
# As when saving: another account must not supply the data. On a network's disk root's files may belong to nobody.
## The owner may be this user, nobody (65534), or an ID that has no account on this host.
owner=$(stat -c %u .)
case $owner in
  "$(id -u)" | 65534) ;;
  *) ! grep -q "^[^:]*:[^:]*:$owner:" /etc/passwd || fail "$folder does not belong to root" ;;
esac
if [ -n "$name" ]; then
  [ -f "./$name" ] && [ ! -h "./$name" ] || exit @MISSING@
  exec cat "./$name"
fi
for file in ./*.db; do
  # A line break in a name would forge an entry.
  case $file in *[![:print:]]*) continue ;; esac
  if [ -f "$file" ] && [ ! -h "$file" ]; then printf '%s %s\n' "$(stat -c %s "$file")" "$file"; fi
done
