## Checks that $1 can be moved to $2, and changes nothing. A move to another file system copies, so it needs free space there. That
## space is measured at the nearest parent of $2 that exists.
set -eu
[ -e "$1" ] || exit 0
[ ! -e "$2" ] || { printf '%s\n' "$2 is there already"; exit 1; }
into=$2
while [ ! -d "$into" ]; do into=${into%/*}; into=${into:-/}; done
## On the same device the move is a rename, which needs no space.
[ "$(stat -c %d -- "$1")" != "$(stat -c %d -- "$into")" ] || exit 0
needed=$(du -sk -- "$1" | cut -f 1)
## The fourth column of the last line: available kB.
free=$(df -Pk -- "$into" | sed -n '$s/^[^ ]* *[0-9]* *[0-9]* *\([0-9]*\).*/\1/p')
[ "$needed" -lt "$free" ] || { printf '%s\n' "it needs $needed kB, and $into has $free kB free"; exit 1; }
