## The same for a snapshot on the host: its path is the first argument.
. ./read-login.sh
[ -r "$1" ] || { printf '%s\n' "@! $1 is not there"; exit 70; }
exec <"$1"
shift
. ./snapshot-check.sh
