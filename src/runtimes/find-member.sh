## Prints the process ID of our member: the etcd with an argument that equals any line of $argument, which the calling
## script sets.
member() {
  for dir in /proc/[0-9]*; do
    { read -r comm <"$dir/comm"; } 2>/dev/null || continue
    [ "$comm" = etcd ] || continue
    if tr '\000' '\n' 2>/dev/null <"$dir/cmdline" | grep -qxF -e "$argument"; then
      printf '%s\n' "${dir#/proc/}"
      return
    fi
  done
}
