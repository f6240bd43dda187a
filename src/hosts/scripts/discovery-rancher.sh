## Part of discovery.sh: reports K3s and RKE2 servers that have an embedded etcd, running or not. Sets `rke2_data`,
## RKE2's data directory.
## Their units and settings hold the cluster's token, so only the program and the data directory are taken from them.
## The functions read `launch`, the text of a service's start command, and `variable_files`, its environment files.
## TAB, NL, `has_line`, `prefixed` and `say`, which prints a record, come from shell-helpers.sh. `text PATH` comes from
## discovery-processes.sh, and adds a file to those that are read.

rke2_data=
# split_launch: sets words to those of $launch, one on each line.
split_launch() { words=$(printf '%s\n' "$launch" | tr -d "\"'\\\\" | tr -s "= $TAB" '\n\n\n'); }
# read_option LONG SHORT: prints the last value of that option in $words.
read_option() { printf '%s\n' "$words" | sed -n -e "/^--*$1\$/{n;p;}" -e "/^-$2\$/{n;p;}" | tail -n 1; }
# read_variable NAME: prints its last value in the service's environment.
read_variable() {
  { printf '%s\n' "$launch" | sed -n 's/^Environment=//p' | tr ' ' '\n'; cat $variable_files </dev/null 2>/dev/null; } |
    sed -n "s/^\(export \)\{0,1\}$1=//p" | tr -d "\"'" | tail -n 1
}
# find_data PROGRAM PREFIX: sets data. An option overrides the configuration files, and those override a variable.
## PROGRAM is k3s or rke2. PREFIX begins the names of its variables: K3S or RKE2.
find_data() {
  data=$(read_option data-dir d)
  [ -z "$data" ] || return 0
  config=$(read_option config c)
  [ -n "$config" ] || config=$(read_variable "$2_CONFIG_FILE")
  config=${config:-/etc/rancher/$1/config.yaml}
  data=$(grep -hs data-dir "$config" "$config".d/*.y*ml | tr -d "\"'" |
    sed -n 's/^[[:space:]]*data-dir:[[:space:]]*\([^#,]*[^#,[:space:]]\).*/\1/p' | tail -n 1)
  [ -n "$data" ] || data=$(read_variable "$2_DATA_DIR")
  data=${data:-/var/lib/rancher/$1}
}
# report_rancher SERVICE INIT: reports the server that $launch starts. Returns 1 if it has no etcd.
report_rancher() {
  split_launch
  ## Skips an agent, which has no etcd. The word "server" is tested first, because "agent" is also a value of a
  ## server's option --egress-selector-mode.
  has_line "$words" server || ! has_line "$words" agent || return 1
  case $1 in rke2*) program=rke2; find_data rke2 RKE2 ;; *) program=k3s; find_data k3s K3S ;; esac
  config=${data%/}/server/db/etcd/config
  ## A folder that this account may not enter could hide an etcd, so the file is reported as unreadable.
  [ ! -d "$data/server" ] || [ -x "$data/server" ] || say unread "$config" ''
  [ -f "$config" ] || return 1
  [ "$program" = k3s ] || rke2_data=${data%/}
  executable=$(printf '%s\n' "$words" | grep "^/.*/$program\$" | while IFS= read -r word; do
    if [ -f "$word" ] && [ -x "$word" ]; then printf '%s\n' "$word"; fi
  done | head -n 1)
  ## The fields: program, service, init system, data directory, process id and path of the program.
  say rancher "$program" "$1" "$2" "$data" "$k3s" "$executable"
  text "$config"
}
# report_unit_state UNIT
report_unit_state() {
  say unit ''
  systemctl show -p Id,ActiveState,SubState,Result,ExecMainCode,ExecMainStatus,NRestarts -- "$1" | prefixed unit
  ! starts_at_boot "$1" || say atboot "$1"
}

## `servers` lists the services reported so far. `k3s` is the process id of a running K3s server (from facts-report.sh).
servers=
if [ -d /run/systemd/system ]; then
  for folder in /etc /usr/local/lib /usr/lib; do
    for path in "$folder"/systemd/system/k3s*.service "$folder"/systemd/system/rke2-server.service; do
      id=${path##*/}
      [ -e "$path" ] && ! has_line "$servers" "$id" || continue
      launch=$(systemctl show -p ExecStart,Environment,EnvironmentFiles -- "$id" 2>/dev/null)
      ## Skips any other k3s*.service that starts no server.
      # Such as a user's own k3s-backup.service.
      case $id in k3s.service | rke2*) ;; *) case $launch in *'k3s server'*) ;; *) continue ;; esac ;; esac
      variable_files=$(printf '%s\n' "$launch" | sed -n 's,^EnvironmentFiles*=\(/[^ ]*\).*,\1,p')
      report_rancher "${id%.service}" systemd || continue
      servers=$servers$NL$id
      report_unit_state "$id"
    done
  done
elif [ -d /run/openrc ]; then
  for path in /etc/init.d/k3s*; do
    [ -f "$path" ] || continue
    id=${path##*/}
    launch=$(grep -hsv '^[[:space:]]*#' "$path" "/etc/conf.d/$id" | sed -n -e '/^K3S_[A-Z]*=/p' -e '/^command=/p' -e '/^command_args=/,/"$/p')
    variable_files=/etc/rancher/k3s/$id.env
    ! report_rancher "$id" openrc || servers=$servers$NL$id
  done
fi
# K3s hides its arguments, so one that was started by hand is found only by its configuration files.
if [ -z "$servers" ] && [ -n "$k3s" ]; then
  launch= variable_files=
  report_rancher k3s ''
fi
