## Runs the script $1 with the further arguments as every local account that has an authorized_keys file.
## As that account, because its owner could make the file a link to another one.
set -u
script=$1 status=0; shift
while IFS=: read -r user _ _ _ _ home _; do
  [ -f "$home/.ssh/authorized_keys" ] && grep -qF -- "$1" "$home/.ssh/authorized_keys" || continue
  su -s /bin/sh "$user" -c "$script" sh "$@" </dev/null || status=1
done </etc/passwd
exit "$status"
