/**
 * Gathers the facts of a host in one round trip. FACTS_SCRIPT reports them; FACTS_AS_ROOT_SCRIPT finds out how to become root and runs
 * FACTS_SCRIPT with these privileges. Questions come on standard input, `KIND<tab>VALUE` a line, ended by `end`. Plain POSIX sh (dash,
 * busybox ash) with few processes: a Pi starts about a hundred a second.
 *
 * The output has lines of tab-separated fields. Everything that the host or its users control (contents, command lines, process names,
 * link targets) is base64 or has a prefix on every line, so that it cannot imitate other records. base64 lines follow their record.
 */

import { DISCOVERY, PROCESSES, SERVICES, TEXTS } from './discovery.ts';
import { ADDRESSES, MEMORY_CGROUP, SD_CARDS, SOURCES, TIME_SERVICE } from './facts-hardware.ts';
import { HOSTS_TEMPLATE, NAME_LOOKUPS } from './facts-names.ts';
import { PACKAGE_MANAGER, PACKAGE_OF_ETCD } from './facts-package.ts';
import { LAST_RELEASE, LOCK_PATH } from './lock.ts';
import { LOCATE } from './path.ts';
import { ASK_PROGRAM } from './programs.ts';
import { IS_READ_ONLY } from './read-only.ts';
import { AS_OWNER, HIDDEN, MAY_READ, PLACED, SHELL_HELPERS } from './shell-helpers.ts';
import { STARTS_AT_BOOT } from './starts-at-boot.ts';

/**
 * Takes BOOT's input: FACTS_SCRIPT, then its questions. $1 is `plain` to keep the current privileges, $2 BOOT, $3 BOOT for sudo and doas,
 * which replace the PATH. The clock comes first, since its arrival is timed.
 */
export const FACTS_AS_ROOT_SCRIPT = `
printf '\\n@etcd-wizard-clock %s\\n' "$(date +%s%N)"
boot=$2 elevated_boot=$3
input=$(cat)
id=$(LC_ALL=C id)
# look HOW COMMAND...: runs FACTS_SCRIPT under that command. Its report leaves in one piece, since every line would be an SSH packet.
look() {
  printf '\\n@etcd-wizard-look %s %s\\n' "$1" "$id"
  shift
  [ $# -eq 0 ] && loader=$boot || loader=$elevated_boot
  report=$(printf '%s\\n' "$input" | "$@" sh -c "$loader")
  set -- $?
  printf '%s\\n' "$report"
  return "$1"
}
case $id in
  'uid=0('*) look root; exit ;;
esac
how=none
if [ "$1" != plain ]; then
  # FACTS_SCRIPT exits with 42. Any other status means that it did not run.
  if command -v sudo >/dev/null; then
    look sudo sudo -n; [ $? -eq 42 ] && exit 42
  fi
  if command -v doas >/dev/null; then
    look doas doas -n; [ $? -eq 42 ] && exit 42
  fi
  command -v sudo >/dev/null && how=sudo-password
fi 2>/dev/null
look $how
`;

/** Finds the values of each field of FactQuestions in `asked_FIELD`, one a line. */
const REPORT = `exec </dev/null
while read -r key uid rest && [ "$key" != Uid: ]; do :; done </proc/self/status
# First: a run that ends after this may have changed what follows.
[ -e ${LOCK_PATH} ] || say released "$(last_release ${LOCK_PATH})"

# --- the machine
machine=$(uname -m)
say arch "$machine"
read -r line </proc/sys/kernel/hostname && say hostname "$line"
read -r line </proc/sys/kernel/osrelease && say kernel "$line"
for path in /etc/machine-id /var/lib/dbus/machine-id; do
  [ -s "$path" ] && read -r line <"$path" && { say machineid "$line"; break; }
done
distribution=
os=/etc/os-release
[ -e "$os" ] || os=/usr/lib/os-release
[ -r "$os" ] && while read -r line; do
  case $line in ID=* | ID_LIKE=*) distribution="$distribution \${line#*=}" ;; esac
  case $line in ID=* | VERSION_ID=* | PRETTY_NAME=*) say os "\${line%%=*}" "\${line#*=}" ;; esac
done <"$os"
bits=64
[ "$(dd if=/bin/sh bs=1 skip=4 count=1 2>/dev/null)" = "$(printf '\\001')" ] && bits=32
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
within='timeout 10'
has timeout || within=
# Not the folders in /sys: a container (LXC) sees those of processors that it may not use.
say cores "$(grep -c '^processor.*:' /proc/cpuinfo)"
while read -r key value unit; do
  [ "$key" = MemTotal: ] && { say memory "$value"; break; }
done </proc/meminfo
${MEMORY_CGROUP}
id -u etcd >/dev/null 2>&1 && say etcduser yes

if [ -d /run/systemd/system ]; then say init systemd
elif [ -d /run/openrc ]; then say init openrc
else say init other; fi

${ADDRESSES}
${SOURCES}

${PROCESSES}
# --- processes: etcd, and what keeps the clock right
IFS=' ' read -r uptime rest </proc/uptime && say uptime "$uptime"
timekeeper= timepid= firewall= kubelets= k3s=
set +f
for dir in /proc/[0-9]*; do
  { read -r comm <"$dir/comm"; } 2>/dev/null || continue
  case $comm in
    systemd-timesyn) timekeeper=systemd-timesyncd timepid=\${dir#/proc/} ;;
    chronyd | ntpd | openntpd) timekeeper=$comm timepid=\${dir#/proc/} ;;
    ntp-daemon) timekeeper=ntpd-rs timepid=\${dir#/proc/} ;;
    firewalld) firewall=firewalld ;;
    kubelet) kubelets=$kubelets$NL\${dir#/proc/} ;;
    k3s-server) k3s=\${dir#/proc/} ;;
    etcdctl* | etcdutl* | etcd-wizard*) ;;
    etcd | etcd-* | etcd.*) etcd_process ;;
  esac
done
set -f
${TIME_SERVICE}
[ -z "$firewall" ] || say firewall "$firewall"
[ -r /sys/fs/selinux/enforce ] && read -r line </sys/fs/selinux/enforce && say selinux "$line"

if has ss; then lines ss "$(ss -ltnp 2>/dev/null | head -n 500)"
elif has netstat; then netstat -ltnp 2>/dev/null | head -n 500 | prefixed netstat
else grep -h ' 0A ' /proc/net/tcp /proc/net/tcp6 2>/dev/null | head -n 500 | prefixed proctcp; fi

# --- file systems: of the nearest ancestor that exists
IFS=$NL
set --
for path in $asked_mounts; do
  found=$path
  while [ ! -d "$found" ]; do found=\${found%/*}; found=\${found:-/}; done
  # A real name with a line break could imitate other records.
  cd -P -- "$found" 2>/dev/null && case $PWD in *"$NL"* | *"$TAB"*) ;; *) found=$PWD ;; esac
  say mount "$path" "$found"
  set -- "$@" "$found"
done
cd /
if [ $# -gt 0 ]; then
  stat -f -c "fs$TAB%S$TAB%b$TAB%a$TAB%T$TAB%n" -- "$@" 2>/dev/null
${SD_CARDS}
${IS_READ_ONLY}
  for found in "$@"; do ! is_read_only "$found" || say readonly "$found"; done
  # Not \`read\`, which takes single bytes: a host with containers has hundreds of lines.
  mounted=$(cat /proc/mounts)
  for line in $mounted; do
    IFS=' '; set -- $line; IFS=$NL
    source=$1 point=$2 type=$3
    case $type in proc | sysfs | cgroup* | devpts | mqueue | debugfs | tracefs | securityfs | pstore | bpf | nsfs) continue ;; esac
    say mounted "$point" "$type" "$source"
  done
fi

# --- files
${HOSTS_TEMPLATE}
IFS=$NL links= count=0
set --
for path in $asked_files $asked_secrets $asked_paths; do
  [ ! -h "$path" ] || links=$links$NL$path count=$((count + 1))
  if [ -e "$path" ] || [ -h "$path" ]; then set -- "$@" "$path"; elif hidden "$path"; then say denied "$path"; fi
done
for path in $asked_dataDirs; do
  if [ -d "$path" ]; then set -- "$@" "$path"; elif hidden "$path"; then say denied "$path"; fi
done
stats= large=$NL
[ $# -eq 0 ] || stats=$(stat -L -c "$TAB%n$TAB%a$TAB%U$TAB%G$TAB%s$TAB%F$TAB%Z" -- "$@" 2>/dev/null)
for line in $stats; do
  printf 'stat%s\\n' "$line"
  size=\${line%"$TAB"*"$TAB"*}; size=\${size##*"$TAB"}
  [ "$size" -le 262144 ] || { line=\${line#?}; large=$large\${line%%"$TAB"*}$NL; }
done
if [ -n "$links" ]; then
  # One process for all. A target with a line break or tab, or a readlink for one file only, needs one for each.
  targets=$(readlink -- $links 2>/dev/null)
  case $targets in *"$TAB"*) targets= ;; esac
  set -- $targets
  for path in $links; do
    if [ $# -eq $count ]; then target=$1 count=$((count - 1)); shift
    else target=$(readlink -- "$path"; echo .) target=\${target%??}; fi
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
for path in $asked_files; do
  case $large in *"$NL$path$NL"*) continue ;; esac
  if [ -f "$path" ] && [ -r "$path" ]; then say content "$path"; base64 <"$path"; fi
done
if [ -n "$asked_publicKeys" ] && has openssl; then
  for path in $asked_secrets; do
    if [ -f "$path" ] && [ -r "$path" ]; then
      sum=$sums$NL; sum=\${sum%%"  $path$NL"*}; sum=\${sum##*"$NL"}
      case $asked_knownKeys$NL in *"$NL$sum$NL"*) continue ;; esac
      say publickey "$path"
      # OpenSSL 3 would also read other formats, which etcd does not.
      openssl pkey -inform PEM -in "$path" -passin pass: -pubout -outform DER 2>/dev/null | base64
    fi
  done
fi
if [ -n "$asked_replaced" ]; then
  set +f
  keys=$(find $asked_replaced -type f \\( -name '*-key.pem' -o -name '*.key' \\) 2>/dev/null)
  set -f
  lines replaced "$keys"
fi
for path in $asked_dataDirs; do
  [ -d "$path" ] || continue
  if [ ! -r "$path" ] || [ ! -x "$path" ]; then say denied "$path"; continue; fi
  empty=yes wal=no
  set +f
  # The root of a file system of its own has a lost+found. Temporary files of a killed run are no data.
  for entry in "$path"/* "$path"/.[!.]*; do
    case $entry in */lost+found | */.etcd-wizard.*) ;; *) [ -e "$entry" ] && { empty=no; break; } ;; esac
  done
  # A log that lies apart from the data is in its folder itself.
  for entry in "$path"/member/wal/*.wal "$path"/*.wal; do [ -e "$entry" ] && { wal=yes; break; }; done
  set -f
  say datadir "$path" "$empty" "$wal"
done

${SERVICES}
if [ -n "$asked_discover" ]; then
${DISCOVERY}
fi
${TEXTS}

# --- etcd and its package: large programs, which run in parallel with the name lookups
${PACKAGE_MANAGER}
etcd=$(locate etcd) etcdctl= named=
[ -z "$asked_etcdctl" ] || etcdctl=$(locate etcdctl)
IFS=$NL
for path in $asked_programs; do
  [ -f "$path" ] && [ -x "$path" ] || continue
  etcd=$path named=yes
  break
done
IFS=' '
${NAME_LOOKUPS}
answers=$(
  if [ -n "$named" ]; then version_of "$etcd" | sed 's/^/etcd Version: /' | prefixed etcdversion &
  elif [ -n "$etcd" ] && [ "$etcd" = "$known_exe" ]; then printf 'etcdversion\\tetcd Version: %s\\n' "$known_version"
  elif [ -n "$etcd" ]; then lines etcdversion "$(ask_program "$etcd" --version 2>&1 | head -n 5)" & fi
  [ -z "$etcdctl" ] || lines etcdctlversion "$(export ETCDCTL_API=3; ask_program "$etcdctl" version 2>&1 | head -n 5)" &
${PACKAGE_OF_ETCD}
  IFS=$NL
  for name in $asked_names; do IFS=' '; resolve "$name" & done
  IFS=$NL
  for name in \${hosts_template:+$asked_names}; do IFS=' '; resolve_in_dns "$name" & done
  IFS=$NL
  for address in $asked_reverse; do IFS=' '; reverse "$address" & done
  wait
)
[ -z "$etcd" ] || say etcd "$etcd"
[ -z "$etcdctl" ] || say etcdctl "$etcdctl"
! locate etcdutl >/dev/null || say etcdutl there
kubelet=$(locate kubelet) && say kubelet "$kubelet"
printf '%s\\n' "$answers"
say end ''
exit 42
`;

const KINDS = [...new Set(REPORT.match(/(?<=\basked_)\w+/g))];

/** Exits with 42. */
export const FACTS_SCRIPT = `${SHELL_HELPERS}${LOCATE}${LAST_RELEASE}${HIDDEN}${MAY_READ}${PLACED}${AS_OWNER}${ASK_PROGRAM}${STARTS_AT_BOOT}
set -f

printf '@etcd-wizard-facts\\n'
while IFS=$TAB read -r kind value && [ "$kind" != end ]; do
  case $kind in
${KINDS.map((kind) => `    ${kind}) asked_${kind}=$asked_${kind}$NL$value ;;`).join('\n')}
  esac
done
${REPORT}`;
