## $1 kilobytes that are needed, $2 the member's data directory, then folders. Prints `version X.Y.Z`, and `folder PATH` for the first one with enough free space.
## Exits: 71 some of etcd's tools are missing; prints `missing` and what to do.
LC_ALL=C; export LC_ALL
. ./find-tools.sh
needed=$1 data=$2; shift 2
cd /
find_tools "$data" || { printf '%s\n' "missing $missing"; exit 71; }
plain "$etcd" --version 2>/dev/null | sed -n 's/^etcd Version: /version /p'
for folder in "$@"; do
  there=$(free "$folder")
  if [ -d "$folder" ] && [ -w "$folder" ] && [ "${there:-0}" -gt "$needed" ]; then printf '%s\n' "folder $folder"; break; fi
done
