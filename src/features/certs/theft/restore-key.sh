## Undoes remove-key.sh: puts back the authorized_keys files that it has kept with the suffix $1.
set -eu
cd
for file in .ssh/authorized_keys .ssh/authorized_keys2; do
  if [ -f "$file.$1" ]; then cat -- "$file.$1" >"$file"; fi
done
