/**
 * Parts of the facts script about etcd: its processes, services, static pods and containers, and their settings files. Only with the
 * question `discover` they search for what starts etcd on a host without a profile.
 *
 * They run no program of a container, and as root they read no file that the process itself cannot read.
 */

/** Limits: characters of one text file, and number of files. */
const TEXT = 65536;
const TEXTS_LIMIT = 60;

/** Names under which etcd is started, as a word of a command. Quoted for the shell. */
const WORD = `(.*[/ "'\\''=])?etcd(-?v?[0-9][^ "'\\'']*|-server|-member|-wrapper)?([ "'\\'';:@]|$)`;

/**
 * Template for the inspection of containers by docker and podman. Only these fields, since labels, annotations and the creating command
 * may have secrets. The output is one JSON object, then a line for each variable and each mount.
 */
const INSPECTED = (() => {
  const json = (fields: readonly string[]) =>
    fields.map((field) => `"${field.replace(/^.*\./, '')}":{{json .${field}}}`).join(',');
  const state = ['State.Status', 'State.ExitCode', 'State.OOMKilled', 'State.Error', 'State.Pid'];
  const host = ['HostConfig.NetworkMode', 'HostConfig.UsernsMode', 'HostConfig.PortBindings'];
  const whole = ['Name', 'Path', 'Args', 'RestartCount', 'Config.Image', 'Config.User', 'Config.WorkingDir', 'Mounts'];
  const line = '{{"\\n"}}';
  return `{${json([...whole, ...state, ...host, 'NetworkSettings.Networks', 'GraphDriver'])}}${line}{{range .Config.Env}}{{json .}}${line}{{end}}{{range .Mounts}}mount{{"\\t"}}{{.Destination}}{{"\\t"}}{{.Source}}${line}{{end}}`;
})();

/** `etcd_process`: reports the process of the folder $dir. */
export const PROCESSES = `
texts=
# text PATH [INSIDE [PLACE]]: adds a file to read, by its path in that process or container.
text() {
  case $NL$texts$NL in *"$NL$1$TAB\${3:-$1}$TAB$2$NL"*) ;; *) texts="$texts$NL$1$TAB\${3:-$1}$TAB$2" ;; esac
}
# configs: the configuration files that a text on standard input names.
configs() {
  tr '\\000' '\\n' | sed "s/[[:space:]=\\"',;{}()]\\\\{1,\\\\}/\\\\$NL/g" | sed -n -e '/^--*config-file$/{n;p;}' -e '/^ETCD_CONFIG_FILE$/{n;p;}' -e '/^\\/.*\\.ya*ml$/p' | head -n 20
}
# settings PATH: adds a file and the configuration files that it names.
settings() {
  IFS=$NL
  text "$1"
  [ ! -r "$1" ] || for path in $(head -c ${TEXT} "$1" | configs); do text "$path"; done
}
version_of() { ask_program "$1" --version 2>/dev/null | sed -n 's/^etcd Version: *//p' | head -n 1; }
etcd_process() {
  pid=\${dir#/proc/} service= container=
  while IFS=: read -r number controllers group; do
    case $group in
      *docker* | *libpod* | *kubepods* | *containerd* | *crio* | *podman*)
        container=$(printf '%s' "$group" | sed -n 's/.*\\([0-9a-f]\\{64\\}\\).*/\\1/p'); container=\${container:-yes} ;;
    esac
    group=\${group##*/}
    case $group in *.service) service=\${group%.service} ;; openrc.*) [ -n "$service" ] || service=\${group#openrc.} ;; esac
  done <"$dir/cgroup" 2>/dev/null
  # OpenRC's records: of supervise-daemon, or the service's PID file.
  for own in /run/openrc/options/*/child_pid /run/*.pid; do
    [ -z "$service" ] && [ -d /run/openrc ] && [ -r "$own" ] || continue
    read -r line <"$own"
    case $own in */child_pid) own=\${own%/*} ;; esac
    own=\${own##*/}; own=\${own%.pid}
    [ "$line" != "$pid" ] || [ ! -x "/etc/init.d/$own" ] || service=$own
  done
  # A virtual machine or system container is another host, with its own addresses.
  [ -n "$container" ] || [ ! -e "$dir/ns/net" ] || [ "$dir/ns/net" -ef /proc/self/ns/net ] || container=machine
  # A process with another root folder runs in a container or a chroot.
  [ ! -e "$dir/root/" ] || [ "$dir/root/" -ef / ] || container=\${container:-yes}
  owner=$(stat -c %U "$dir" 2>/dev/null)
  exe=$(readlink "$dir/exe" 2>/dev/null)
  # A program for another architecture runs in an emulator (binfmt_misc: qemu), which has it mapped.
  case \${exe##*/} in
    etcd*) ;;
    ?*) mapped=$(sed -n 's,^[^/]*\\(/.*/etcd[^/]*\\)$,\\1,p' "$dir/maps" 2>/dev/null | head -n 1); exe=\${mapped:-$exe} ;;
  esac
  cwd=$(readlink "$dir/cwd" 2>/dev/null)
  version=
  case $exe in
    *' (deleted)')
      # It was replaced while it runs, as by an upgrade of its package. What runs can still be started by this link.
      exe=\${exe% (deleted)}
      [ -n "$container" ] || version=$(version_of "$dir/exe") ;;
    *)
      # A Go program takes a tenth of a second to start on a Pi: what this one says is not asked again.
      [ -z "$asked_discover" ] || [ -n "$container" ] || [ ! -x "$exe" ] || version=$(version_of "$exe")
      [ -z "$version" ] || known_exe=$exe known_version=$version ;;
  esac
  told=$(
    output=
    [ -n "$container" ] || [ ! -f "$dir/fd/2" ] || output=$(readlink "$dir/fd/2")
    [ -f "$output" ] || output=
    limit= IFS=" $TAB"
    while read -r key word what soft rest; do
      case "$key $word $what" in 'Max open files') limit=$soft ;; esac
    done <"$dir/limits"
    set +f; set -- "$dir"/fd/*
    [ -h "$1" ] || shift
    say etcdprocess "$pid" "$owner" "$service" "$cwd" "$exe" "$container" "$version" "$limit" $# "$output"
    set -f
    while read -r key rest; do
      case $key in Uid: | Gid: | Groups: | CapEff:) set -- $rest; IFS=' '; say status "\${key%:} $*"; IFS=" $TAB" ;; esac
    done <"$dir/status"
    read -r line <"$dir/stat"
    set -- \${line##*) }
    [ $# -lt 20 ] || { shift 19; say started "$1"; }
    say argv ''; base64 <"$dir/cmdline"
    if [ -r "$dir/environ" ]; then say environ ''; tr '\\000' '\\n' <"$dir/environ" | sed -n -e '/^[^=]*PASSWORD/d' -e '/^[^=]*SECRET/d' -e '/^ETCD_/p' | head -c ${TEXT} | base64; fi
  ) 2>/dev/null
  # A process that ended meanwhile has no arguments, and incomplete facts.
  line=
  { IFS= read -r line <"$dir/cmdline" || [ -n "$line" ]; } 2>/dev/null || return 0
  printf '%s\\n' "$told"
  words=$(cat "$dir/cmdline" "$dir/environ" 2>/dev/null | tr '\\000' '\\n')
  case $words in *-config-file* | *ETCD_CONFIG_FILE=*) ;; *) return 0 ;; esac
  IFS=$NL
  for path in $(printf '%s\\n' "$words" | sed -n -e 's/^--*config-file=//p' -e '/^--*config-file$/{n;p;}' -e 's/^ETCD_CONFIG_FILE=//p'); do
    case $path in /*) ;; *) path=\${cwd%/}/$path ;; esac
    place=$path inside=
    if [ -n "$container" ]; then inside=$pid mounts= roots=/proc/$pid/root; placed "$path"; fi
    if may_read "$dir" "$place"; then text "$path" "$inside" "$place"; else say unread "$path" "$inside"; fi
  done
}`;

/** Those asked for first and in their order, then units and scripts that start etcd. */
export const SERVICES = `
# --- services
IFS=$NL
if [ -d /run/systemd/system ]; then
  found=$(
    [ -n "$asked_discover" ] || exit
    set +f
    echo etcd
    grep -lsE '^(ExecStart=|[[:space:]]+)${WORD}' /etc/systemd/system/*.service /etc/systemd/system/*.service.d/*.conf /run/systemd/system/*.service \\
      /run/systemd/transient/*.service /run/systemd/generator/*.service /usr/local/lib/systemd/system/*.service /usr/lib/systemd/system/*.service /lib/systemd/system/*.service |
      sed -e 's,/[^/]*\\.conf$,,' -e 's,.*/,,' -e 's/\\.d$//' -e 's/\\.service$//' | grep -v '@$' | sort -u | head -n 20
  )
  set --
  for service in $asked_services $found; do
    case $service in *.timer) ;; *) service=$service.service ;; esac
    case "$NL$*$NL" in *"$NL$service$NL"*) ;; *) set -- "$@" "$service" ;; esac
  done
  shown=$([ $# -eq 0 ] || systemctl show -p Id,LoadState,ActiveState,SubState,Result,ExecMainCode,ExecMainStatus,NRestarts,FragmentPath,DropInPaths,EnvironmentFiles,MainPID,NeedDaemonReload,InvocationID -- "$@" 2>/dev/null)
  printf '%s\\n' "$shown" | prefixed unit
  for line in $shown; do
    case $line in Id=*) ! starts_at_boot "\${line#Id=}" || say atboot "\${line#Id=}" ;; esac
  done
  [ -z "$asked_discover" ] || for path in $(printf '%s\\n' "$shown" | sed -n -e 's/^FragmentPath=//p' -e 's/^DropInPaths=//p' -e 's/^EnvironmentFiles*=//p' | tr ' ' '\\n' | grep '^/'); do settings "$path"; done
elif [ -d /run/openrc ]; then
  [ -z "$asked_discover" ] || asked_services=$asked_services\${NL}etcd$NL$(set +f; grep -lsE '^[[:space:]]*command=${WORD}' /etc/init.d/* | sed 's,.*/,,')
  for service in $(printf '%s\\n' "$asked_services" | sort -u); do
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
    [ -z "$asked_discover" ] || for path in /etc/rc.conf "/etc/conf.d/$service" "/etc/init.d/$service"; do settings "$path"; done
  done
fi`;

/** Static pods, K3s and containers. */
export const DISCOVERY = `
IFS=" $TAB$NL"
set +f
[ -z "$k3s" ] || { say k3s "$k3s"; text /var/lib/rancher/k3s/server/db/etcd/config; }

# --- static pods
pods=
folders='/etc/kubernetes/manifests /var/lib/rancher/rke2/agent/pod-manifests'
for pid in $kubelets; do
  # Any account or container can name a process kubelet, and must not choose the files that root reads.
  [ "$uid" != 0 ] || { grep -qs '^Uid:[[:space:]]*0[[:space:]]' "/proc/$pid/status" && [ "/proc/$pid/root/" -ef / ]; } || continue
  words=$(tr '=\\000' '\\n\\n' <"/proc/$pid/cmdline" 2>/dev/null)
  folders="$folders $(printf '%s\\n' "$words" | sed -n '/^--*pod-manifest-path$/{n;p;}')"
  for path in $(printf '%s\\n' "$words" | sed -n '/^--*config$/{n;p;}'); do
    folders="$folders $(sed -n "s/^staticPodPath:[[:space:]]*[\\"']*\\([^\\"'#]*[^\\"'#[:space:]]\\).*/\\1/p" "$path" 2>/dev/null)"
  done
done
[ -z "$kubelets" ] || say runs kubelet
for folder in $folders; do
  # The kubelet ignores dot files.
  for path in "\${folder%/}"/*; do
    [ -f "$path" ] && grep -qs etcd "$path" || continue
    case $NL$seen$NL in *"$NL$path$NL"*) continue ;; esac
    seen=$seen$NL$path
    pods=yes
    say manifest "$path"
    text "$path"
  done
done

# From the kubelet's runtime: state, exit code, attempt, reason.
if [ "$uid" = 0 ] && [ -n "$pods" ]; then
  crictl=$(command -v crictl) config=
  for own in rke2 k3s; do
    [ ! -x "/var/lib/rancher/$own/bin/crictl" ] || crictl=/var/lib/rancher/$own/bin/crictl
    [ ! -f "/var/lib/rancher/$own/agent/etc/crictl.yaml" ] || config=/var/lib/rancher/$own/agent/etc/crictl.yaml
  done
  [ -z "$crictl" ] || (
    [ -z "$config" ] || export CRI_CONFIG_FILE="$config"
    for id in $(as_owner '' "$crictl" ps -a -q --name '^etcd$' 2>/dev/null | grep -E '^[0-9a-f]+$' | head -n 3); do
      say pod "$id" "$(as_owner '' "$crictl" inspect -o go-template --template '{{.status.state}} {{.status.exitCode}} {{.status.metadata.attempt}} {{.status.reason}}' "$id" 2>/dev/null | head -n 1)"
    done
  )
fi

# --- containers
set -f
# owned USER TOOL: reports that user's containers with an etcd, running or not.
owned() {
  for id in $(as_owner "$1" "$2" ps -a --no-trunc --format '{{.ID}} {{.Image}} {{.Names}}' 2>/dev/null | grep -i etcd | grep -v -i -E 'etcd-wizard|etcdctl| k8s_' | cut -d' ' -f1 | grep -E '^[0-9a-f]+$' | head -n 5); do
    told=$(as_owner "$1" "$2" inspect --type container --format '${INSPECTED}' "$id" 2>/dev/null | head -c 262144)
    [ -n "$told" ] || continue
    say container "$2" "$id" "$1"
    printf '%s\\n' "$told" | grep -E '^(\\{|"ETCD_)' | grep -v -E '^"[^=]*(PASSWORD|SECRET)' | base64
    mounts=$(printf '%s\\n' "$told" | sed -n "s/^mount$TAB//p" | awk '{ print length($0) "\\t" $0 }' | sort -rn | cut -f2-)
    roots=
    for path in $(printf '%s\\n' "$told" | grep -E '^(\\{"Name|"ETCD_CONFIG_FILE=)' | sed 's/"Config".*//; s/"Image".*//' | tr '"' '\\n' | configs); do
      placed "$path"
      [ -n "$place" ] || continue
      [ -z "$1" ] || su -s /bin/sh "$1" -c 'test -r "$0"' -- "$place" 2>/dev/null || continue
      text "$path" "$id" "$place"
    done
  done
}
for tool in docker podman; do
  has "$tool" || continue
  owned '' "$tool"
  [ "$uid" = 0 ] || continue
  # Users with rootless containers.
  set +f
  users=$(
    { grep -ls etcd /home/*/.local/share/containers/storage/*-containers/containers.json; ls -d /run/user/*/docker.sock; } 2>/dev/null |
      while IFS= read -r path; do
        case $path in *docker.sock) [ "$tool" = docker ] ;; *) [ "$tool" = podman ] ;; esac && stat -c %U "$path"
      done | grep -E '^[A-Za-z_][A-Za-z0-9_.-]*$' | grep -v -x -e root -e UNKNOWN | sort -u | head -n 3
  )
  set -f
  for user in $users; do owned "$user" "$tool"; done
done`;

/** The settings files. */
export const TEXTS = `
count=0
printf '%s\\n' "$texts" | while IFS=$TAB read -r path place inside; do
  [ -n "$path" ] || continue
  count=$((count + 1))
  [ $count -le ${TEXTS_LIMIT} ] || break
  [ -f "$place" ] || continue
  if [ ! -r "$place" ]; then say unread "$path" "$inside"; continue; fi
  # A settings file has no private key.
  if grep -qs 'PRIVATE KEY' "$place"; then continue; fi
  say text "$path" "$inside" "$(stat -L -c %Y "$place" 2>/dev/null)"
  # Other settings than folders may hold a secret.
  head -c ${TEXT} "$place" | sed -e '/^[[:space:]"]*\\(data\\|wal\\)-dir"*:/b' -e 's/.*\\(password\\|secret\\).*\\\\$/\\\\/I' -e 's/.*\\(password\\|secret\\).*//I' | base64
done`;
