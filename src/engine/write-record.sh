## Writes standard input to $1, the record of the applied settings. It does not sync, because a record that a power cut damages is
## ignored.
fail() { printf '%s\n' "$1" >&2; exit 1; }
. ../hosts/scripts/enter.sh
enter_or_create "${1%/*}" 022 && [ -O . ] || exit 1
umask 077
cat >".applied.$$" && mv -f -- ".applied.$$" "${1##*/}"
