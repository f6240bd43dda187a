## Creates the folders in the arguments for the user etcd. They let a member without a write-ahead log pass its start check.
fail() { printf '%s\n' "$1" >&2; exit 70; }
. ../../hosts/scripts/enter.sh
allow_first_start() {
  for folder; do
    enter_or_create "$folder" 077 && chown -h etcd:etcd . || fail "$folder cannot be made"
  done
}
