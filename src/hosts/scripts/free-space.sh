## $1 a folder. Prints the free kilobytes of its file system. If the account may not reach the folder, a parent stands in for it, unless
## something is mounted below that parent.
folder=$1
until [ -d "$folder" ]; do
  folder=${folder%/*}
  [ -n "$folder" ] && ! grep -qF -- " $folder/" /proc/mounts || exit 1
done
LC_ALL=C df -Pk -- "$folder" | sed -n '$s/.* [0-9][0-9]*  *[0-9][0-9]*  *\([0-9][0-9]*\)  *[0-9][0-9]*% .*/\1/p'
