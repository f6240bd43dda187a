## Corrects modes and owners. One line a file on stdin: mode, owner, group, path, tab separated.
set -u
LC_ALL=C; export LC_ALL
fail() { printf '%s\n' "$1" >&2; exit 1; }
. ../../hosts/scripts/enter.sh
tab=$(printf '\t')
while IFS="$tab" read -r mode owner group path; do
## `reach`, from enter.sh, opens the file as descriptor 3. An owner of "-" leaves owner and group unchanged.
  reach "$path"
  [ "$owner" = - ] || chown -- "$owner:$group" /proc/self/fd/3 || exit 1
  chmod -- "$mode" /proc/self/fd/3 || exit 1
done
