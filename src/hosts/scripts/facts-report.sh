## The body of the facts script: prints the records that facts-parse.ts reads, section by section. It changes nothing.
## facts.sh has put each question (a field of FactQuestions) into the variable `asked_FIELD`, with one value on each
## line.
## `say KEY FIELD...` prints one record, and `lines KEY TEXT` one for each line of a text (see shell-helpers.sh).
## `set --` builds lists of paths, so that one process can handle them all.
exec </dev/null
read_uids /proc/self
uid=$real_uid
# First: a run that ends after this may have changed what follows.
## Reports when a run last released this host's lock, so that a later run can tell whether these facts are outdated.
[ -e @LOCK_PATH@ ] || say released "$(last_release @LOCK_PATH@)"

# --- the machine
machine=$(uname -m)
say arch "$machine"
read -r line </proc/sys/kernel/hostname && say hostname "$line"
read -r line </proc/sys/kernel/osrelease && say kernel "$line"
{ read -r line </proc/sys/kernel/random/boot_id; } 2>/dev/null && say bootid "$line"
. ./needs-reboot.sh
! needs_reboot || say needsreboot yes
for path in /etc/machine-id /var/lib/dbus/machine-id; do
  [ -s "$path" ] && read -r line <"$path" && { say machineid "$line"; break; }
done
distribution=
os=/etc/os-release
[ -e "$os" ] || os=/usr/lib/os-release
[ -r "$os" ] && while read -r line; do
  case $line in ID=* | ID_LIKE=*) distribution="$distribution ${line#*=}" ;; esac
  case $line in ID=* | VERSION_ID=* | PRETTY_NAME=*) say os "${line%%=*}" "${line#*=}" ;; esac
done <"$os"
bits=64 address=
## A 64-bit kernel may run a 32-bit system. A shell at an address of more than eight digits has 64 bits. That saves
## reading the first "line" of its file, which takes thousands of system calls.
{ IFS=- read -r address rest </proc/self/maps; } 2>/dev/null
if [ ${#address} -le 8 ]; then
  ## The byte after "ELF" is 1 in a 32-bit program.
  { read -r line </bin/sh; } 2>/dev/null
  case $line in ?ELF"$(printf '\001')"*) bits=32 ;; esac
fi
say bits "$bits"
# On unsupported architectures etcd exits at once, even with --version.
case $machine-$bits in
  aarch64-64 | arm64-64) ETCD_UNSUPPORTED_ARCH=arm64 ;;
  aarch64-32 | arm*) ETCD_UNSUPPORTED_ARCH=arm ;;
  i?86-* | x86_64-32) ETCD_UNSUPPORTED_ARCH=386 ;;
  riscv64-*) ETCD_UNSUPPORTED_ARCH=riscv64 ;;
  *) ETCD_UNSUPPORTED_ARCH= ;;
esac
[ -z "$ETCD_UNSUPPORTED_ARCH" ] || export ETCD_UNSUPPORTED_ARCH
## `within` is a prefix for commands that may hang.
within='timeout 10'
has timeout || within=
# Not the folders in /sys: a container (LXC) sees those of processors that it may not use.
cores=0
while read -r key rest; do
  case $key in cpu) ;; cpu*) cores=$((cores + 1)) ;; *) break ;; esac
done </proc/stat
say cores "$cores"
while read -r key value unit; do
  [ "$key" = MemTotal: ] && { say memory "$value"; break; }
done </proc/meminfo
. ./memory-cgroup.sh
if find_account etcd || id -u etcd >/dev/null 2>&1; then say etcduser yes; fi

if [ -d /run/systemd/system ]; then say init systemd
elif [ -d /run/openrc ]; then say init openrc
else say init other; fi

. ./facts-hardware-addresses.sh
. ./facts-hardware-sources.sh
. ./name-lookups.sh
if [ -n "$asked_onlyLookups" ]; then
  start_lookups
  wait
  say end ''
  exit 42
fi

. ./automounts.sh
[ -z "$asked_mounts$asked_dataDirs" ] || read_mounts /proc/mounts
. ./discovery-processes.sh
. ./open-database.sh
# --- processes: etcd, and what keeps the clock right
IFS=' ' read -r uptime rest </proc/uptime && say uptime "$uptime"
timekeeper= timepid= firewall= kubelets= k3s= etcd_pids=
set +f
for dir in /proc/[0-9]*; do
  { read -r comm <"$dir/comm"; } 2>/dev/null || continue
  case $comm in
    systemd-timesyn) timekeeper=systemd-timesyncd timepid=${dir#/proc/} ;;
    chronyd | ntpd | openntpd) timekeeper=$comm timepid=${dir#/proc/} ;;
    ntp-daemon) timekeeper=ntpd-rs timepid=${dir#/proc/} ;;
    firewalld) firewall=firewalld ;;
    kubelet) kubelets=$kubelets$NL${dir#/proc/} ;;
    k3s-server) k3s=${dir#/proc/} ;;
    etcdctl* | etcdutl* | etcd-wizard*) ;;
    ## `etcd_process` reports the process in $dir, and sets `pid`.
    etcd | etcd-* | etcd.*) etcd_process; etcd_pids=$etcd_pids$NL$pid ;;
  esac
done
set -f
. ./time-service.sh
. ./facts-firewall.sh
[ -r /sys/fs/selinux/enforce ] && read -r line </sys/fs/selinux/enforce && say selinux "$line"

if has ss; then keep_lines 500 "$(ss -ltnp 2>/dev/null)"; lines ss "$kept"
elif has netstat; then keep_lines 500 "$(netstat -ltnp 2>/dev/null)"; lines netstat "$kept"
## 0A is the state LISTEN.
else grep -h ' 0A ' /proc/net/tcp /proc/net/tcp6 2>/dev/null | head -n 500 | prefixed proctcp; fi

# --- file systems: of the nearest ancestor that exists
. ./facts-disks.sh

# --- files
. ./hosts-template.sh
IFS=$NL links= count=0
set --
## `hidden` is true if a parent folder without access hides whether the path exists.
for path in $asked_files $asked_secrets $asked_paths; do
  [ ! -h "$path" ] || links=$links$NL$path count=$((count + 1))
  if [ -e "$path" ] || [ -h "$path" ]; then set -- "$@" "$path"; elif hidden "$path"; then say denied "$path"; fi
done
for path in $asked_dataDirs; do
  if [ -d "$path" ]; then set -- "$@" "$path"; elif hidden "$path"; then say denied "$path"; fi
done
## `large` lists the files whose contents are too big to send.
stats= large=$NL
## The fields: path, mode, owner, group, size in bytes, file type, time of the last status change.
[ $# -eq 0 ] || stats=$(stat -L -c "$TAB%n$TAB%a$TAB%U$TAB%G$TAB%s$TAB%F$TAB%Z" -- "$@" 2>/dev/null)
for line in $stats; do
  printf 'stat%s\n' "$line"
  ## The size is the third field from the end. The path follows the tab with which the line begins.
  size=${line%"$TAB"*"$TAB"*}; size=${size##*"$TAB"}
  [ "$size" -le 262144 ] || { line=${line#?}; large=$large${line%%"$TAB"*}$NL; }
done
if [ -n "$links" ]; then
  # One process for all. A target with a line break or tab, or a readlink for one file only, needs one for each.
  targets=$(readlink -- $links 2>/dev/null)
  case $targets in *"$TAB"*) targets= ;; esac
  set -- $targets
  for path in $links; do
    ## `count` is the number of links left. If there are as many targets, they line up.
    if [ $# -eq $count ]; then target=$1 count=$((count - 1)); shift
    ## The dot protects line breaks at the end of the target. It is cut off with the line break that readlink adds.
    else target=$(readlink -- "$path"; echo .) target=${target%??}; fi
    case $target in *"$TAB"* | *"$NL"*) say link "$path"; printf '%s' "$target" | base64 ;; *) say link "$path" "$target" ;; esac
  done
fi
set --
for path in $asked_files $asked_secrets; do
  [ -f "$path" ] || continue
  if [ -r "$path" ]; then set -- "$@" "$path"; else say denied "$path"; fi
done
sums=
[ $# -eq 0 ] || sums=$(sha256sum -- "$@" 2>/dev/null)
lines sum "$sums"
. ./facts-contents.sh
if [ -n "$asked_publicKeys" ] && has openssl; then
  for path in $asked_secrets; do
    if [ -f "$path" ] && [ -r "$path" ]; then
      ## Picks this file's checksum, and skips the file if the caller already knows its public key.
      sum=$sums$NL; sum=${sum%%"  $path$NL"*}; sum=${sum##*"$NL"}
      case $asked_knownKeys$NL in *"$NL$sum$NL"*) continue ;; esac
      say publickey "$path"
      # OpenSSL 3 would also read other formats, which etcd does not.
      openssl pkey -inform PEM -in "$path" -passin pass: -pubout -outform DER 2>/dev/null | base64
    fi
  done
fi
# list_keys PATH...: the key files among and below them, without following links.
list_keys() {
  for entry; do
    if [ -h "$entry" ]; then continue
    elif [ -d "$entry" ]; then list_keys "$entry"/* "$entry"/.[!.]* "$entry"/..?*
    elif [ -f "$entry" ]; then
      case $entry in *"$NL"*) ;; *-key.pem | *.key) printf 'replaced\t%s\n' "$entry" ;; esac
    fi
  done
}
## `asked_replaced` has shell patterns of folders to search for private keys.
set +f
list_keys $asked_replaced
set -f
for path in $asked_dataDirs; do
  [ -d "$path" ] || continue
  if [ ! -r "$path" ] || [ ! -x "$path" ]; then say denied "$path"; continue; fi
  empty=yes wal=no
  set +f
  # The root of a file system of its own has a lost+found. Temporary files of a killed run are no data.
  for entry in "$path"/* "$path"/.[!.]*; do
    case $entry in */lost+found | */.etcd-wizard.*) ;; *) [ -e "$entry" ] && { empty=no; break; } ;; esac
  done
  set -f
  ! has_wal "$path" || wal=yes
  say datadir "$path" "$empty" "$wal"
  [ "$wal" = no ] || for pid in $etcd_pids; do
    ! uses_other_database "$pid" "$path" || say otherdatabase "$path" "$pid"
  done
done

. ./discovery-services.sh
if [ -n "$asked_discover" ]; then
. ./discovery.sh
fi
. ./discovery-texts.sh

# --- etcd and its package: large programs, which run in parallel with the name lookups
. ./package-manager.sh

## `named` is set if `etcd` is a program that the caller named, and not the one on the PATH.
etcd=$(locate etcd) etcdctl= named=
[ -z "$asked_etcdctl" ] || etcdctl=$(locate etcdctl)
IFS=$NL
for path in $asked_programs; do
  [ -f "$path" ] && [ -x "$path" ] || continue
  etcd=$path named=yes
  break
done
IFS=' '
# report_program PATH: the version of a program that a service starts. A script could do anything, so it is not asked.
report_program() {
  ## `known_exe` is a running etcd whose version, `known_version`, discovery-processes.sh has already read.
  ## `usual` means the same file as `etcd`, whose version is reported separately.
  if is_unplugged "$1"; then say program "$1" missing
  elif [ "$1" -ef "$etcd" ]; then say program "$1" usual
  elif [ "$1" -ef "$known_exe" ]; then say program "$1" other "$known_version" "$known_exe"
  elif [ ! -e "$1" ]; then hidden "$1" || say program "$1" missing
  elif [ -f "$1" ] && [ -x "$1" ] && [ "$(head -c 2 "$1" 2>/dev/null)" != '#!' ]; then
    read_version "$1"
    say program "$1" other "$version" "$(readlink -f "$1")"
  fi
}
## `read_version` sets `version`, and `ask_program` sets `answer` to the output of a program.
answers=$(
  if [ -n "$named" ]; then { read_version "$etcd"; lines etcdversion "${version:+etcd Version: $version}"; } &
  elif [ -n "$etcd" ] && [ "$etcd" = "$known_exe" ]; then printf 'etcdversion\tetcd Version: %s\n' "$known_version"
  elif [ -n "$etcd" ]; then { ask_program "$etcd" --version; lines etcdversion "$answer"; } & fi
  [ -z "$etcdctl" ] || { export ETCDCTL_API=3; ask_program "$etcdctl" version; lines etcdctlversion "$answer"; } &
. ./package-of-etcd.sh

  IFS=$NL
  ## `launch_programs` are the programs that services name (discovery-launch.sh), and `running_programs` those of
  ## running etcd processes (discovery-processes.sh).
  for path in $launch_programs; do report_program "$path"; done
  IFS=$NL
  for path in $running_programs; do has_line "$launch_programs" "$path" || report_program "$path"; done
  start_lookups
  wait
)
[ -z "$etcd" ] || say etcd "$etcd"
[ -z "$etcdctl" ] || say etcdctl "$etcdctl"
! locate etcdutl >/dev/null || say etcdutl there
[ -x "${etcd%/*}/etcdctl" ] || has etcdctl || say lacks etcdctl
has openssl || say lacks openssl
kubelet=$(locate kubelet) && say kubelet "$kubelet"
printf '%s\n' "$answers"
say end ''
## By this status, facts-as-root.sh tells that the script ran, and that sudo or doas did not refuse it.
exit 42
