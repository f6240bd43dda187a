## Lists the processes and the files below /etc that name one of the paths in the arguments.

printf '@etcd-wizard-facts\n'
for path; do
  grep -lsaF -e "$path" /proc/[0-9]*/cmdline /proc/[0-9]*/environ | while IFS= read -r found; do
    printf 'process\t%s\n' "$(cat "${found%/*}/comm" 2>/dev/null)"
  done
  timeout 10 grep -rlsF -e "$path" /etc | head -n 20 | while IFS= read -r found; do printf 'file\t%s\n' "$found"; done
done
printf 'end\t\n'
