## Argument: USER or USER:GROUP, as names or numbers. Reports its user id, group id, all its group ids and its group's name,
## and the other accounts in that group.
. ./shell-helpers.sh

printf '@etcd-wizard-facts\n'
user=${1%%:*} group=
case $1 in *:*) group=${1#*:} ;; esac
if uid=$(id -u -- "$user" 2>/dev/null); then
  gid=$(id -g -- "$user") groups=$(id -G -- "$user" | tr ' ' ,)
else
  # A container's user need not exist on the host.
  case $user in *[!0-9]*) ;; *) uid=$user gid=$user groups=$user ;; esac
fi
case $group in
  '') group=$(id -gn -- "$user" 2>/dev/null) ;;
  *[!0-9]*) gid=$(getent group -- "$group" | cut -d: -f3) ;;
  *) gid=$group ;;
esac
[ -z "$uid" ] || [ -z "$gid" ] || say account "$uid" "$gid" "$groups" "$group"
if [ -n "$gid" ]; then
  for member in $(getent group -- "$gid" | cut -d: -f4 | tr , ' '); do
    [ "$member" = "$user" ] || say group-member "$member"
  done
  while IFS=: read -r member _ member_uid member_gid _; do
    [ "$member_gid" != "$gid" ] || [ "$member_uid" = "$uid" ] || say group-member "$member"
  done </etc/passwd
fi
say end ''
