## Checks that a host has etcd's tools, and space to work with a snapshot.
## Arguments: the kilobytes needed, the member's data directory, then candidate folders.
## Prints `version X.Y.Z`, and `folder PATH` for the first writable folder with enough space.
## If a tool is missing, it prints `missing` with advice, and exits with 71.
LC_ALL=C; export LC_ALL
. ./find-tools.sh
needed=$1 data=$2; shift 2
cd /
find_tools "$data" || { printf '%s\n' "missing $missing"; exit 71; }
## From find-tools.sh: `plain` runs a program with a clean environment, and `free` prints a folder's free kilobytes.
plain "$etcd" --version 2>/dev/null | sed -n 's/^etcd Version: /version /p'
for folder in "$@"; do
  there=$(free "$folder")
  if [ -d "$folder" ] && [ -w "$folder" ] && [ "${there:-0}" -gt "$needed" ]; then printf '%s\n' "folder $folder"; break; fi
done
