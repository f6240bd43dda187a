## Part of the facts script: functions that report a running etcd, and collect the paths of settings files in `texts`.
## discovery-texts.sh prints those files later.
## From other parts: `NL`, `TAB`, `has_line` and `say`, which prints a record (shell-helpers.sh); `ask_program`, which
## runs a program and sets `answer`; and `asked_discover`, which is not empty if the question `discover` was asked.
## discovery.ts replaces the placeholder TEXT with the most bytes that are read of a file or an environment.

## A line of `texts` is `PATH<tab>PLACE<tab>INSIDE`: the path as etcd sees it, the path at which this script can read
## the file, and the container or its process (empty for the host). `running_programs` lists the running etcd
## executables.
texts= running_programs=
# text PATH [INSIDE [PLACE]]: adds a file to read, by its path in that process or container.
text() {
  case $NL$texts$NL in *"$NL$1$TAB${3:-$1}$TAB$2$NL"*) ;; *) texts="$texts$NL$1$TAB${3:-$1}$TAB$2" ;; esac
}
# configs: the configuration files that a text on standard input names.
configs() {
  ## The text is split into words. A word counts if it follows --config-file or ETCD_CONFIG_FILE, or is the absolute
  ## path of a YAML file.
  tr '\000' '\n' | sed "s/[[:space:]=\"',;{}()]\\{1,\\}/\\$NL/g" | sed -n -e '/^--*config-file$/{n;p;}' -e '/^ETCD_CONFIG_FILE$/{n;p;}' -e '/^\/.*\.ya*ml$/p' | head -n 20
}
# settings PATH...: adds files and the configuration files that they name.
settings() {
  [ $# -gt 0 ] || return 0
  IFS=$NL regular=
  for file; do is_unplugged "$file" || [ ! -f "$file" ] || regular=$regular$NL$file; done
  ## `naming` lists the files that may name a configuration file, so that only those are searched.
  naming=$(grep -alsE 'config-file|ETCD_CONFIG_FILE|\.ya*ml' -- $regular /dev/null)
  for file; do
    text "$file"
    has_line "$naming" "$file" || continue
    for path in $(head -c @TEXT@ "$file" | configs); do text "$path"; done
  done
}
# read_version PROGRAM: sets version.
read_version() {
  ask_program "$1" --version
  version=$NL$answer
  case $version in *"${NL}etcd Version:"*) version=${version#*"${NL}etcd Version:"} ;; *) version= ;; esac
  version=${version%%"$NL"*}
  version=${version#"${version%%[! ]*}"}
}
# report_environment KEY: prints etcd's variables in $environment, without secrets.
report_environment() {
  IFS=$NL kept=
  for variable in $environment; do
    ## A leading `|` marks a line as plain text that belongs to the record above it (facts-lines.ts).
    case ${variable%%=*} in *PASSWORD* | *SECRET*) ;; ETCD_*) kept="$kept|$variable$NL" ;; esac
    [ ${#kept} -lt @TEXT@ ] || break
  done
  say "$1" ''
  printf '%.*s\n' @TEXT@ "$kept"
}
## `etcd_process`: reports the process whose /proc folder is $dir: its service or container, owner, program, arguments
## and variables.
etcd_process() {
  ## `container` becomes the container's id, `yes` if the id is unknown, or `machine`. It is empty for a plain process.
  pid=${dir#/proc/} service= container=
  while IFS=: read -r number controllers group; do
    case $group in
      *docker* | *libpod* | *kubepods* | *containerd* | *crio* | *podman*)
        container=$(printf '%s' "$group" | sed -n 's/.*\([0-9a-f]\{64\}\).*/\1/p'); container=${container:-yes} ;;
    esac
    group=${group##*/}
    case $group in *.service) service=${group%.service} ;; openrc.*) [ -n "$service" ] || service=${group#openrc.} ;; esac
  done <"$dir/cgroup" 2>/dev/null
  # OpenRC's records: of supervise-daemon, or the service's PID file.
  for own in /run/openrc/options/*/child_pid /run/*.pid; do
    [ -z "$service" ] && [ -d /run/openrc ] && [ -r "$own" ] || continue
    read -r line <"$own"
    case $own in */child_pid) own=${own%/*} ;; esac
    own=${own##*/}; own=${own%.pid}
    [ "$line" != "$pid" ] || [ ! -x "/etc/init.d/$own" ] || service=$own
  done
  # A virtual machine or system container is another host, with its own addresses.
  [ -n "$container" ] || [ ! -e "$dir/ns/net" ] || [ "$dir/ns/net" -ef /proc/self/ns/net ] || container=machine
  # A process with another root folder runs in a container or a chroot.
  [ ! -e "$dir/root/" ] || [ "$dir/root/" -ef / ] || container=${container:-yes}
  ## `read_uids` sets `effective_uid`, and `find_account` sets `account`.
  if read_uids "$dir" && find_account "$effective_uid"; then owner=$account; else owner=$(stat -c %U "$dir" 2>/dev/null); fi
  # Usually the program is the first file that is mapped.
  exe=
  { IFS=' ' read -r rest rest rest rest rest exe <"$dir/maps"; } 2>/dev/null
  [ "$exe" -ef "$dir/exe" ] || exe=$(readlink "$dir/exe" 2>/dev/null)
  # A program for another architecture runs in an emulator (binfmt_misc: qemu), which has it mapped.
  case ${exe##*/} in
    etcd*) ;;
    ?*) mapped=$(sed -n 's,^[^/]*\(/.*/etcd[^/]*\)$,\1,p' "$dir/maps" 2>/dev/null | head -n 1); exe=${mapped:-$exe} ;;
  esac
  cwd=/
  [ "$dir/cwd" -ef / ] || cwd=$(readlink "$dir/cwd" 2>/dev/null)
  version=
  case $exe in
    *' (deleted)')
      # It was replaced while it runs, as by an upgrade of its package. What runs can still be started by this link.
      exe=${exe% (deleted)}
      [ -n "$container" ] || read_version "$dir/exe" ;;
    *)
      # A Go program takes a tenth of a second to start on a Pi: what this one says is not asked again.
      [ -z "$asked_discover" ] || [ -n "$container" ] || [ ! -x "$exe" ] || read_version "$exe"
      ## facts-report.sh reuses this version if it is asked about the same program.
      [ -z "$version" ] || known_exe=$exe known_version=$version ;;
  esac
  # The next start runs the file that has this path now.
  [ -z "$asked_discover" ] || [ -n "$container" ] || running_programs=$running_programs$NL$exe
  { environment=$(tr '\000' '\n' <"$dir/environ"); } 2>/dev/null
  ## The records are collected first, and printed only if the process still exists afterwards.
  told=$(
    ## `output` is the file to which etcd's standard error goes, and `limit` its limit of open files.
    output=
    [ -n "$container" ] || [ ! -f "$dir/fd/2" ] || output=$(readlink "$dir/fd/2")
    [ -f "$output" ] || output=
    limit= IFS=" $TAB"
    while read -r key word what soft rest; do
      case "$key $word $what" in 'Max open files') limit=$soft; break ;; esac
    done <"$dir/limits"
    ## `$#` becomes the number of open files. A pattern that matched nothing is dropped.
    set +f; set -- "$dir"/fd/*
    [ -h "$1" ] || shift
    say etcdprocess "$pid" "$owner" "$service" "$cwd" "$exe" "$container" "$version" "$limit" $# "$output"
    set -f
    while read -r key rest; do
      case $key in Uid: | Gid: | Groups: | CapEff:) set -- $rest; IFS=' '; say status "${key%:} $*"; IFS=" $TAB" ;; esac
      [ "$key" != CapEff: ] || break
    done <"$dir/status"
    read -r line <"$dir/stat"
    ## The start time is the 20th field after the program's name.
    set -- ${line##*) }
    [ $# -lt 20 ] || { shift 19; say started "$1"; }
    ## The usual program without arguments needs no encoding. `read` succeeds only if there is a line break.
    ! IFS= read -r line <"$dir/cmdline" || line=
    ## Other shells skip the NUL bytes between arguments. Before bash 4.3 (RHEL 7), `line` ends at the first one.
    [ -z "$BASH_VERSION" ] || line=
    case $line in /usr/bin/etcd | /usr/local/bin/etcd) say argv "$line" ;; *) say argv ''; base64 <"$dir/cmdline" ;; esac
    [ ! -r "$dir/environ" ] || report_environment environ
  ) 2>/dev/null
  # A process that ended meanwhile has no arguments, and incomplete facts.
  line= words=
  { while IFS= read -r line; do words=$words$line$NL; done <"$dir/cmdline"; } 2>/dev/null
  [ -n "$words$line" ] || return 0
  printf '%s\n' "$told"
  ## The rest adds the process's configuration file, if it has one and may read it.
  case $words$line$environment in *-config-file* | *ETCD_CONFIG_FILE=*) ;; *) return 0 ;; esac
  words=$(tr '\000' '\n' 2>/dev/null <"$dir/cmdline")$NL$environment
  IFS=$NL
  for path in $(printf '%s\n' "$words" | sed -n -e 's/^--*config-file=//p' -e '/^--*config-file$/{n;p;}' -e 's/^ETCD_CONFIG_FILE=//p'); do
    case $path in /*) ;; *) path=${cwd%/}/$path ;; esac
    place=$path inside=
    ## `resolve_mount` sets `place` to the file's path below `roots`, without following links out of the container.
    if [ -n "$container" ]; then inside=$pid mounts= roots=/proc/$pid/root; resolve_mount "$path"; fi
    if may_read "$dir" "$place"; then text "$path" "$inside" "$place"; else say unread "$path" "$inside"; fi
  done
}
