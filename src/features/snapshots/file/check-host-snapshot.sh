## Runs snapshot-check.sh on a snapshot that is already on this host. $1 is its path; the other arguments are passed on.
## Standard input has the certificate and key for the temporary member. After those are read, the snapshot replaces it.
. ./read-login.sh
[ -r "$1" ] || { printf '%s\n' "@! $1 is not there"; exit 70; }
exec <"$1"
shift
. ./snapshot-check.sh
