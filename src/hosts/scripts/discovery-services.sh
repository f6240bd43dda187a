## Part of the facts script: reports the state of systemd units or OpenRC services, and the files that their next start
## would use.
## The services in `asked_services` come first and in that order, because facts-parse.ts matches them by position. With
## the question `discover`, every other service that starts etcd follows.
## Each `asked_` variable holds one question of the caller, with a value on each line. `NL` is a line break.
## From shell-helpers.sh: `say KEY FIELD...` prints a record, and `lines KEY TEXT` prints one for each line of TEXT.
## From discovery-processes.sh: `text PATH` adds a file to those whose content is reported, and `settings PATH...` also
## adds the configuration files that they name. `report_environment KEY` prints the etcd variables in `environment`.
## From discovery-launch.sh: `list_unit_files` sets `unit_files`, and `scan_file` follows a file to those that it names.
## discovery.ts fills in the placeholder WORD, a pattern for etcd as a word of a command.

. ./discovery-launch.sh
# read_unit PROPERTIES: collects what a unit starts.
read_unit() {
  ## PROPERTIES is the output of `systemctl show` for one unit. Its files are added to `all_files`, for `scan_file`.
  id= unit_paths= environment_files=
  for line in $1; do
    case ${line%%=*} in
      Id) id=${line#Id=} ;;
      FragmentPath | DropInPaths)
        IFS=' '
        for path in ${line#*=}; do unit_paths=$unit_paths$NL$path; done
        IFS=$NL ;;
      EnvironmentFile | EnvironmentFiles)
        IFS=' '
        for path in ${line#*=}; do case $path in /*) environment_files=$environment_files$NL$path ;; esac; done
        IFS=$NL ;;
    esac
  done
  ! starts_at_boot "$id" || say atboot "$id"
  case $id in *.service) ;; *) return 0 ;; esac
  ## `asked_launch` lists the services for which the caller wants to know what their next start would use.
  [ -n "$asked_discover" ] || has_line "$asked_launch" "${id%.service}" || return 0
  list_unit_files "$id" $unit_paths
  all_files=$all_files$unit_files$environment_files
}

# --- services
IFS=$NL all_files=
if [ -d /run/systemd/system ]; then
  ## `found` lists the services whose start command names etcd.
  found=
  if [ -n "$asked_discover" ]; then
    set +f
    set -- /etc/systemd/system/*.service /etc/systemd/system/*.service.d/*.conf /run/systemd/system/*.service \
      /run/systemd/transient/*.service /run/systemd/generator/*.service /usr/local/lib/systemd/system/*.service /usr/lib/systemd/system/*.service
    [ /lib -ef /usr/lib ] || set -- "$@" /lib/systemd/system/*.service
    set -f
    for path in $(grep -lsE '^(ExecStart=|[[:space:]]+)@WORD@' "$@"); do
      case $path in *.conf) path=${path%.d/*} ;; esac
      service=${path##*/}; service=${service%.service}
      ## Skips etcd, which is put first below, and templates such as etcd@, which have no state.
      case $service in etcd | *@) ;; *) found=$found$service$NL ;; esac
    done
    [ -z "$found" ] || found=$(printf %s "$found" | sort -u | head -n 20)
    found=etcd$NL$found
  fi
  set --
  ## Collects the unit names in the positional parameters, each once.
  for service in $asked_services $found; do
    case $service in *.timer) ;; *) service=$service.service ;; esac
    case "$NL$*$NL" in *"$NL$service$NL"*) ;; *) set -- "$@" "$service" ;; esac
  done
  shown=$([ $# -eq 0 ] || systemctl show -p Id,LoadState,ActiveState,SubState,Result,ExecMainCode,ExecMainStatus,NRestarts,FragmentPath,DropInPaths,EnvironmentFiles,MainPID,NeedDaemonReload,InvocationID -- "$@" 2>/dev/null)
  # An empty line separates the units.
  rest=$shown$NL$NL
  while [ -n "$rest" ]; do
    properties=${rest%%"$NL$NL"*}
    lines unit "$properties"
    read_unit "$properties"
    rest=${rest#*"$NL$NL"}
    [ -z "$rest" ] || say unit ''
  done
  [ -z "$asked_discover" ] || settings $all_files
  # Every service also gets the variables of "systemctl set-environment", which no file names.
  if [ -n "$asked_discover$asked_launch" ]; then
    environment=$(systemctl show-environment 2>/dev/null)
    report_environment managerenviron
  fi
elif [ -d /run/openrc ]; then
  [ -z "$asked_discover" ] || asked_services=$asked_services${NL}etcd$NL$(set +f; grep -lsE '^[[:space:]]*command=@WORD@' /etc/init.d/* | sed 's,.*/,,')
  for service in $(printf '%s\n' "$asked_services" | sort -u); do
    [ -e "/etc/init.d/$service" ] || continue
    state=stopped
    for word in started starting stopping failed; do [ -e "/run/openrc/$word/$service" ] && state=$word; done
    enabled=no
    ! starts_at_boot "$service" || enabled=yes
    pid=
    for path in "/run/openrc/options/$service/child_pid" "/run/supervise-$service.pid" "/run/$service.pid" "/run/$service/$service.pid"; do
      [ -r "$path" ] && read -r pid <"$path" && break
    done
    [ "$state" = started ] && [ -n "$pid" ] && [ ! -d "/proc/$pid" ] && state=crashed
    say rc "$service" "$state" "$enabled" "$pid"
    [ -z "$asked_discover" ] || settings /etc/rc.conf "/etc/conf.d/$service" "/etc/init.d/$service"
    if [ -n "$asked_discover" ] || has_line "$asked_launch" "$service"; then all_files=$all_files$NL/etc/init.d/$service; fi
  done
fi
for launch_file in $all_files; do
  ## Skips a path with wildcards, which EnvironmentFile= allows.
  case $launch_file in *[*?[]*) ;; *) scan_file "$launch_file" ;; esac
done

# A copy beside the manifest defines the same pod, and the kubelet may start it instead.
set --
## Collects the files in the manifest folders that the caller has not already asked for by name.
for folder in $asked_manifests; do
  set +f
  for path in "$folder"/*; do [ ! -f "$path" ] || has_line "$asked_files" "$path" || set -- "$@" "$path"; done
  set -f
done
[ $# -eq 0 ] || [ -n "$asked_discover" ] || for path in $(grep -lsE 'image"?:.*etcd' -- "$@"); do
  say manifest "$path"
  text "$path"
done
