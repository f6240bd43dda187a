## Prints the configuration files that may belong to clients of etcd, without their private keys.
## $1 is a pattern for the names of the clients' processes. The other arguments are globs of their usual files.
## The output is a report for facts-lines.ts: a start marker, the records of `send_config`, and an `end` record.
## MAX_FILES, the most files to print, is filled in before the script is sent. $NL is a line break.
. ./shell-helpers.sh
. ./may-read.sh
. ./send-config.sh
printf '@etcd-wizard-facts\n'
programs=$1 seen= count=0
shift
## `offer PATH`: prints the file once, if it mentions etcd or its port.
offer() {
  [ $count -lt @MAX_FILES@ ] && [ -f "$1" ] || return 0
  real=$(readlink -f "$1")
  case $seen$NL in *"$NL$real$NL"*) return ;; esac
  seen=$seen$NL$real
  head -c 1048576 "$1" 2>/dev/null | grep -qi -e etcd -e 2379 || return 0
  count=$((count + 1))
  send_config "$1"
}
# The files of running programs come first. Any account can start a process of that name, so it must be able to read the file itself.
IFS=$NL
for dir in $(grep -lsxE "$programs" /proc/[0-9]*/comm | head -n 100); do
  dir=${dir%/comm}
  ## Skips a process with another root folder, as in a container, because its paths are not those of the host.
  [ ! -e "$dir/root/" ] || [ "$dir/root/" -ef / ] || continue
  set -f
  ## Finds absolute paths of configuration files among the arguments, also after `=`, as in --config=/etc/x.yml.
  for path in $(tr '=\000' '\n\n' 2>/dev/null <"$dir/cmdline" | grep -E '^/.*(\.(ya?ml|cfg|conf)|Corefile)$' | head -n 5); do
    ! may_read "$dir" "$path" || offer "$path"
  done
  set +f
done
for pattern; do
  for path in $pattern; do offer "$path"; done
done
say end ''
