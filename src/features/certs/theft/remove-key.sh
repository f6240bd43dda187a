## Removes the public key $1 (its base64 text) from the current user's two default authorized_keys files. Each changed file is
## kept as FILE.$2, for restore-key.sh.
set -eu
umask 077
cd
for file in .ssh/authorized_keys .ssh/authorized_keys2; do
  [ -f "$file" ] && grep -qF -- "$1" "$file" || continue
  cp -p -- "$file" "$file.$2"
  ## The key is listed as stolen, so that it is never installed again.
  # This computer may have the same key, and a later password login would offer to install it (login-key.sh).
  printf '%s\n' "$1" >>.ssh/etcd-wizard-stolen-keys
  # Writing into the file keeps its owner, mode and SELinux label.
  ## grep exits with 1 if no line is left, which is no error here.
  grep -vF -- "$1" "$file.$2" >"$file" || [ $? -eq 1 ]
done
