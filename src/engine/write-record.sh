## $1 the record of what was applied. Its text comes on standard input. A record that a power cut damages is ignored.
set -eu
folder=${1%/*}
umask 022
[ -d "$folder" ] || mkdir -p -- "$folder"
[ -O "$folder" ]
umask 077
cat >"$folder/.applied.$$"
mv -f -- "$folder/.applied.$$" "$1"
