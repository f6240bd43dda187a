## Reports which etcd data this host has, for survey.ts.
## $1 the member's data directory. Prints `data` if it has a database, and `aside STAMP` for each directory that a restore moved aside.
## $2 the data directory that the rescue restores into. Prints `restored` if that is another one, and has a database.
[ ! -f "$1/member/snap/db" ] || echo data
[ "$2" = "$1" ] || [ ! -f "$2/member/snap/db" ] || echo restored
## Turns on file name patterns, for the loop.
set +f
for moved in "$1".before-*; do
  [ ! -d "$moved" ] || printf 'aside %s\n' "${moved##*.before-}"
done
