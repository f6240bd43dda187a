## Finds etcd, etcdctl and etcdutl on a host, for work with snapshots. A script calls `find_tools`, and then runs them
## with `plain`.
## Root runs a program as root only if no other account can replace it. All others, including those from a container,
## run under a temporary user id that owns nothing else. The variable `as` is set in that case.
## A caller may set `programs` to a folder that is searched first, and `needs_network` if the programs must reach a
## running member, which rules out those from an image. `only_pod` rules out those of the host.
## `find_tools` leaves the programs to run in `etcd`, `etcdctl` and `restore`, which is the one that restores snapshots.
. ./root-only.sh
. ./locate.sh
. ./etcd-tools-image.sh
## `has FOLDER`: true if both etcd and etcdctl are in it.
has() { [ -x "$1/etcd" ] && [ -x "$1/etcdctl" ]; }
# find_tools DATA: sets etcd, etcdctl and restore, by which etcd restores: etcdutl since 3.5, before it etcdctl. Without them it fails, and
# says in missing what to do. It looks in the folder $programs, on the PATH, in the container that has the database of this data directory
# open, and in the member's image.
find_tools() {
  ## `tools` is the folder with the programs. `isolated` is set if they come from an image, and must get no network.
  ## `mounted_by` belongs to `mount_image` and `unmount_image`, which are in etcd-tools-image.sh.
  tools= as= isolated= mounted_by=
  choose_tools "$1"
  ## $1 keeps the exit status while the image is unmounted.
  set -- $?
  unmount_image
  return "$1"
}
choose_tools() {
  ## `missing` holds the advice for the user in case the next step fails.
  missing='etcdctl is not installed there. Debian has it in the package etcd-client, Alpine in etcd-ctl'
  for place in "${programs:-/nonexistent}/etcd" "$(locate etcd)" /usr/local/bin/etcd /usr/bin/etcd; do
    if [ -z "${only_pod-}" ] && [ -n "$place" ] && has "${place%/*}"; then tools=${place%/*}; break; fi
  done
  ## If the host has no programs, they come from the container whose etcd has the database in $1 open.
  for process in /proc/[0-9]*; do
    [ -z "$tools" ] && [ -n "$1" ] || break
    { read -r comm <"$process/comm"; } 2>/dev/null && [ "$comm" = etcd ] && has "$process/root/usr/local/bin" || continue
    for open in "$process/fd"/*; do
      if [ "$open" -ef "$1/member/snap/db" ]; then tools=$process/root/usr/local/bin; break; fi
    done
  done
  # The member's container is down. Programs from its image get no network.
  [ -n "$tools${needs_network-}" ] || [ -z "$1" ] || mount_image
  [ -n "$tools" ] || return 1
  # Go's name of this processor: etcd 3.4 refuses some without it.
  case $(uname -m) in
    aarch64 | arm64) arch=arm64 ;; arm*) arch=arm ;; i?86) arch=386 ;; x86_64) arch=amd64 ;; *) arch=$(uname -m) ;;
  esac
  etcd=$tools/etcd etcdctl=$tools/etcdctl
  # etcdctl restores up to 3.5 only, and Alpine's package etcd has no etcdutl.
  for restore in "$tools/etcdutl" "$tools/etcdctl" "$(locate etcdutl)"; do
    [ -x "$restore" ] || continue
    confine || return 1
    ## The search succeeds with the first program whose help for a restore mentions --data-dir.
    ! plain "$restore" snapshot restore --help 2>&1 | grep -q -e --data-dir || return 0
  done
  missing='etcdutl is not installed there, and since etcd 3.6 only it can read and restore snapshots. Alpine has it in the package etcd-utl from 3.25 on; elsewhere copy it from the release of etcd to /usr/local/bin'
  return 1
}
# confine: opens programs that others can replace, and sets the account under which they run. They are started by what was opened: their
# paths may lead elsewhere by then.
confine() {
  as=
  [ "$(id -u)" = 0 ] || return 0
  # A container's files belong to root, too.
  ## Programs of the host that only root can replace run as root, by their paths without links: `root_only` sets `real`.
  ## All others are opened as descriptors 7 to 9 below, so that replacing the files later has no effect.
  case $isolated$tools in
    yes* | /proc/*) ;;
    *)
      root_only "$tools/etcd" && etcd=$real && root_only "$tools/etcdctl" && etcdctl=$real && root_only "$restore" && restore=$real && return ;;
  esac
  missing="other accounts can replace the programs in $tools, so root does not start them. Give them to root: sudo chown root: $tools/etcd*"
  # No account has this number: it lies above those of containers.
  account=$((2000000000 + $$)) as=yes
  ## Fails if the host cannot switch to that account, as without unshare or setpriv.
  plain true 2>/dev/null || return 1
  exec 7<"$tools/etcd" 8<"$tools/etcdctl" 9<"$restore"
  etcd=/proc/self/fd/7 etcdctl=/proc/self/fd/8 restore=/proc/self/fd/9
  # A link could lead to a file that only root may read.
  plain /bin/sh -c 'for each; do [ -r "$each" ] && [ -x "$each" ] || exit 1; done' sh $etcd $etcdctl $restore
}
# give FILE...: to the account that runs the programs.
give() { [ -z "$as" ] || chown -hR -- "$account:$account" "$@"; }
# plain PROGRAM WORDS...: without this shell's variables, which etcd would read as settings. With as set, it runs under its own account, and
# sees the present folder as /tmp: etcd uses whole paths, and folders above may be closed to that account.
## A caller may set `launch` to a command that `plain` puts before the program.
launch=
plain() {
  [ -z "$as" ] ||
    set -- unshare --mount ${isolated:+--net} /bin/sh -c 'mount --bind . /tmp && cd /tmp && account=$1 && shift &&
      exec setpriv --reuid="$account" --regid="$account" --clear-groups --no-new-privs --inh-caps=-all "$@"' sh "$account" "$@"
  $launch env -i "PATH=$PATH" ETCDCTL_API=3 "ETCD_UNSUPPORTED_ARCH=$arch" "$@"
}
# Free kilobytes.
free() { df -Pk -- "$1" 2>/dev/null | sed -n '$s/^[^ ]* *[0-9]* *[0-9]* *\([0-9]*\).*/\1/p'; }
