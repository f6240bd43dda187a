## Allows the public key $1 to log in as the present user, as ssh-copy-id does. Runs without root: the folder is the user's own.
## Prints "added" or "present". Exits with 77 for a key that was removed as stolen.

set -eu
umask 077
cd
mkdir -p .ssh
file=.ssh/authorized_keys
if [ -f "$file" ] && grep -qxF -- "$1" "$file"; then echo present; exit; fi
## The list of stolen keys has only the base64 part, without the type and the comment.
key=${1#* }
if grep -qsxF -- "${key%% *}" .ssh/etcd-wizard-stolen-keys; then exit 77; fi
# The last line may lack its end.
if [ -s "$file" ] && [ -n "$(tail -c 1 "$file")" ]; then echo >>"$file"; fi
printf '%s\n' "$1" >>"$file"
if command -v restorecon >/dev/null 2>&1; then restorecon -F .ssh "$file" 2>/dev/null || true; fi
echo added
