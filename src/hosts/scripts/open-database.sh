## `uses_other_database PID FOLDER`: true if that etcd has a database open, but not the one in this data directory. That happens if the
## directory was deleted, replaced or mounted over. Needs `set -f`, and the right to inspect the process.

uses_other_database() {
  set +f; set -- "$1" "$2/member/snap/db" "/proc/$1/fd"/*; set -f
  inspected=$1 database=$2
  shift 2
  for descriptor; do [ ! "$descriptor" -ef "$database" ] || return 1; done
  grep -qs '/snap/db' "/proc/$inspected/maps"
}
