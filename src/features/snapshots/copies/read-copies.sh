## Lists the off-site copies, or prints one of them. READ_COPIES in scripts.ts describes the arguments.
set -u
umask 077
LC_ALL=C; export LC_ALL
## $1 to $4 are the variables that open-copies.sh needs. $5 is the name of the copy to print, or empty to list all.
secrets=$1 copy_repository=$2 copy_login=$3 copy_port=$4
command -v restic >/dev/null || { echo 'restic is not installed there' >&2; exit 1; }
[ -f "$secrets/password" ] || { echo 'The password of the copies is not there' >&2; exit 1; }
. ./open-copies.sh
work=$(mktemp -d) || exit 1
trap 'rm -rf -- "$work"' EXIT
trap 'exit 1' HUP INT TERM
## `copies` runs restic, here with a time limit of 12 hours.
if [ -z "$5" ]; then list_copies "$work"
else copies 43200 dump --no-lock --tag @TAG@ --path "/$5" latest "/$5" 2>"$work/errors"
fi || { explain $? "$work/errors" >&2; exit 1; }
