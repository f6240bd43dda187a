## Looks up accounts without starting `id`, which saves a process. Callers fall back on `id`, since accounts may also
## come from LDAP or systemd.

## `read_uids DIR`: sets `real_uid` and `effective_uid` of the process of that /proc folder.
read_uids() {
  while IFS=' 	' read -r key real_uid effective_uid rest; do
    [ "$key" != Uid: ] || return 0
  done <"$1/status"
  return 1
} 2>/dev/null
## `find_account NAME_OR_UID`: sets `account` to its name in /etc/passwd.
find_account() {
  while IFS=: read -r account rest number rest; do
    case $account in '' | [#+-]*) continue ;; esac
    case $1 in *[!0-9]*) [ "$1" != "$account" ] || return 0 ;; "$number") return 0 ;; esac
  done </etc/passwd
  return 1
} 2>/dev/null
