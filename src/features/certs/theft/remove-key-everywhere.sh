## Runs remove-key.sh, whose text is $1, for every local account that lists the public key $2. $2 and $3 are its arguments.
## The script runs as that account and not as root, because the account could have made authorized_keys a link to any file.
set -u
## After the shift, $1 is the public key and $2 the suffix for backups.
script=$1 status=0; shift
while IFS=: read -r user _ _ _ _ home _; do
  for file in "$home/.ssh/authorized_keys" "$home/.ssh/authorized_keys2"; do
    [ -f "$file" ] && grep -qF -- "$1" "$file" || continue
    su -s /bin/sh "$user" -c "$script" sh "$@" </dev/null || status=1
    break
  done
done </etc/passwd
exit "$status"
