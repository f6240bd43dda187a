## Lists the processes and services that may run a client of etcd. The caller decides which of them use the client's file.
## Arguments: a pattern for the names of the program's executables, the name of its usual service (empty to list only processes), and
## the instance that a template would have for that file (Debian runs /etc/patroni/NAME.yml as patroni@NAME).
## service-report.ts parses the output. It has these records, with tabs between the fields:
## - process PID PARENT_PID PARENT_NAME USER WORKING_FOLDER ROOT VARIABLE_NAMES, then the command line as base64
## - systemd PRIMARY_GROUP_OF_USER, then the output of `systemctl show` as base64
## - openrc NAME STARTED PID PID_FILE USER GROUP
## - text PATH, then the content of a file of the service as base64
. ./shell-helpers.sh

programs=$1 usual=$2 instance=$3 units=
## `send FILE`: prints the first 64 kB of a file as base64.
send() { [ -f "$1" ] && say text "$1" && head -c 65536 "$1" 2>/dev/null | base64; }
read_parent() { sed -n 's/^PPid:[[:space:]]*//p' "$1/status" 2>/dev/null; }
## Prints only the names of a process's environment variables, because their values may be secrets.
list_variable_names() { { tr '\n\0' ' \n' <"$1/environ"; } 2>/dev/null | sed -n 's/^\([A-Z][A-Z0-9_]*\)=.*/\1/p' | tr '\n' ' '; }

printf '@etcd-wizard-facts\n'
for dir in $(grep -lsE "$programs" /proc/[0-9]*/cmdline | head -n 500); do
  dir=${dir%/cmdline}
  ## This script has the pattern in its arguments, and so have its sudo and the search, which has ended by now.
  case ${dir##*/} in "$$" | "$PPID") continue ;; esac
  [ -d "$dir" ] || continue
  parent=$(read_parent "$dir")
  ## `root` stays empty unless the process has another root folder, as in a container.
  root=
  [ ! -e "$dir/root/" ] || [ "$dir/root/" -ef / ] || root=$dir/root
  say process "${dir##*/}" "$parent" "$(cat "/proc/$parent/comm" 2>/dev/null)" "$(stat -c %U "$dir" 2>/dev/null)" \
    "$(readlink "$dir/cwd" 2>/dev/null)" "$root" "$(list_variable_names "$dir")"
  head -c 65536 "$dir/cmdline" 2>/dev/null | base64
  ## The control group names the service of the process: 0::/system.slice/patroni.service.
  units=$units$NL$(sed -n 's|^.*:/system\.slice/\(.*/\)*\([^/]*\.service\)$|\2|p' "$dir/cgroup" 2>/dev/null)
done

list_systemd_units() {
  printf '%s\n' "$usual.service" "$units"
  # systemd forgets a stopped unit that is not enabled, so the files are searched.
  for folder in /etc/systemd/system /run/systemd/system /usr/local/lib/systemd/system /usr/lib/systemd/system /lib/systemd/system; do
    grep -lsE "$programs" "$folder"/*.service "$folder"/*.service.d/*.conf
  done | sed 's|\.d/[^/]*$||; s|.*/||' | sort -u | while read -r unit; do
    case $unit in
      *@.service)
        printf '%s\n' "${unit%.service}$instance.service"
        systemctl list-units --all --plain --no-legend -- "${unit%.service}*" | cut -d ' ' -f 1
        ;;
      *) printf '%s\n' "$unit" ;;
    esac
  done
}

report_systemd_unit() {
  shown=$(systemctl show -p Id,LoadState,ActiveState,Result,UnitFileState,Type,MainPID,CanReload,User,Group,FragmentPath,DropInPaths,EnvironmentFiles -- "$1" 2>/dev/null)
  has_line "$shown" LoadState=loaded || return 0
  user=$(printf '%s\n' "$shown" | sed -n 's/^User=//p')
  say systemd "$([ -z "$user" ] || id -gn -- "$user" 2>/dev/null)"
  printf '%s\n' "$shown" | base64
  ## Sends the unit, its drop-ins and its environment files. The latter are shown as "PATH (ignore_errors=no)".
  printf '%s\n' "$shown" | sed -n -E 's/ \(ignore_errors=.*//; s/^(FragmentPath|DropInPaths|EnvironmentFiles)=//p' | tr ' ' '\n' |
    while read -r path; do send "$path"; done
}

## Init scripts are read, and never run.
report_openrc_service() {
  state=/run/openrc
  pid_file=$state/options/$1/child_pid
  [ -f "$pid_file" ] || pid_file=$(sed -n 's/^pidfile=//p' "$state/daemons/$1"/* 2>/dev/null | tail -n 1)
  [ -n "$pid_file" ] || pid_file=/run/$1.pid
  ## The account is the last USER[:GROUP] after `command_user=`, `command_user:=` or `--user`, outside comments.
  # A variable in the value leaves the account unknown.
  account=$(cat "/etc/init.d/$1" "/etc/conf.d/$1" 2>/dev/null | tr -d "\"'" |
    sed -n -E 's/^([^#]*[^#_a-z])?(command_user:?=|--user[ =])([^ }]+).*/\3/p' | tail -n 1)
  case $account in *:*) group=${account#*:} ;; *) group=$(id -gn -- "$account" 2>/dev/null) ;; esac
  pid=$([ ! -f "$pid_file" ] || head -n 1 "$pid_file" 2>/dev/null | tr -cd 0-9)
  [ -d "/proc/$pid/fd" ] || pid=
  say openrc "$1" "$([ ! -e "$state/started/$1" ] || echo started)" "$pid" "$pid_file" "${account%%:*}" "$group"
  send "/etc/init.d/$1"
  send "/etc/conf.d/$1"
}

## Without the name of a usual service, the caller wants only the processes.
if [ -z "$usual" ]; then
  :
elif [ -d /run/systemd/system ]; then
  list_systemd_units 2>/dev/null | grep . | sort -u | head -n 100 | while read -r unit; do report_systemd_unit "$unit"; done
elif has rc-service; then
  grep -lsE "$programs" /etc/init.d/* /etc/conf.d/* | sed 's|.*/||' | sort -u | head -n 100 | while read -r name; do
    [ ! -e "/etc/init.d/$name" ] || report_openrc_service "$name"
  done
fi
say end ''
