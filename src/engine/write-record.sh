## Writes standard input to $1, a file of the members' record. It does not sync, because a record that a power cut damages is
## ignored.
fail() { printf '%s\n' "$1" >&2; exit 1; }
. ../hosts/scripts/enter.sh
## Safely enters the file's folder, creating it with umask 022 if needed. The folder must belong to the current user.
enter_or_create "${1%/*}" 022 && [ -O . ] || exit 1
## $2 is the umask of the file.
umask "${2:-077}"
cat >".applied.$$" && mv -f -- ".applied.$$" "${1##*/}"
