## Prints the current user's two default authorized_keys files. A line break follows each, because its last line may lack one.
cd || exit
for file in .ssh/authorized_keys .ssh/authorized_keys2; do
  head -c 1000000 "$file" 2>/dev/null
  echo
done
