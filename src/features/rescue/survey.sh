## $1 the member's data directory. Prints `data` if it has a database, and `aside STAMP` for each directory that a restore moved aside.
[ ! -f "$1/member/snap/db" ] || echo data
set +f
for moved in "$1".before-*; do
  [ ! -d "$moved" ] || printf 'aside %s\n' "${moved##*.before-}"
done
