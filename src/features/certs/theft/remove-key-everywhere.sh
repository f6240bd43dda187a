## Runs the script $1 with the further arguments as every local account that lists the key $2.
## As that account, because its owner could make the file a link to another one.
set -u
script=$1 status=0; shift
while IFS=: read -r user _ _ _ _ home _; do
  for file in "$home/.ssh/authorized_keys" "$home/.ssh/authorized_keys2"; do
    [ -f "$file" ] && grep -qF -- "$1" "$file" || continue
    su -s /bin/sh "$user" -c "$script" sh "$@" </dev/null || status=1
    break
  done
done </etc/passwd
exit "$status"
