## Those asked for first and in their order, then units and scripts that start etcd.

# --- services
IFS=$NL
if [ -d /run/systemd/system ]; then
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
      case $service in etcd | *@) ;; *) found=$found$service$NL ;; esac
    done
    [ -z "$found" ] || found=$(printf %s "$found" | sort -u | head -n 20)
    found=etcd$NL$found
  fi
  set --
  for service in $asked_services $found; do
    case $service in *.timer) ;; *) service=$service.service ;; esac
    case "$NL$*$NL" in *"$NL$service$NL"*) ;; *) set -- "$@" "$service" ;; esac
  done
  shown=$([ $# -eq 0 ] || systemctl show -p Id,LoadState,ActiveState,SubState,Result,ExecMainCode,ExecMainStatus,NRestarts,FragmentPath,DropInPaths,EnvironmentFiles,MainPID,NeedDaemonReload,InvocationID -- "$@" 2>/dev/null)
  # An empty line separates the units.
  rest=$shown$NL$NL
  while [ -n "$rest" ]; do
    lines unit "${rest%%"$NL$NL"*}"
    rest=${rest#*"$NL$NL"}
    [ -z "$rest" ] || say unit ''
  done
  set --
  for line in $shown; do
    case ${line%%=*} in
      Id) ! starts_at_boot "${line#Id=}" || say atboot "${line#Id=}" ;;
      FragmentPath | DropInPaths | EnvironmentFile | EnvironmentFiles)
        IFS=' '
        for path in ${line#*=}; do case $path in /*) set -- "$@" "$path" ;; esac; done
        IFS=$NL ;;
    esac
  done
  [ -z "$asked_discover" ] || settings "$@"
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
  done
fi
