## Puts back the files that remove-key.sh has kept with the ending $1.
set -eu
cd
for file in .ssh/authorized_keys .ssh/authorized_keys2; do
  if [ -f "$file.$1" ]; then cat -- "$file.$1" >"$file"; fi
done
