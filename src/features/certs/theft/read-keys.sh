## Prints the present user's two default key files. The last line of each may lack its end.
cd || exit
for file in .ssh/authorized_keys .ssh/authorized_keys2; do
  head -c 1000000 "$file" 2>/dev/null
  echo
done
