## Prints Patroni's configuration files, and the installed CA file that each one uses.

for file in /etc/patroni/*.yml /etc/patroni/*.yaml /etc/patroni.yml /etc/patroni.yaml; do
  if [ -f "$file" ] && grep -q '^scope:' "$file"; then
    printf 'config\t%s\n' "$file"
    printf 'uses\t%s:%s\n' "$file" "$(grep -o -m 1 '/etc/patroni/etcd-[a-z0-9-]*/ca\.pem' "$file")"
  fi
done
