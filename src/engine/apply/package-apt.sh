## The common start of the apt scripts. It defines `apt`, which asks nothing and waits up to five minutes in all for apt's locks.
## By itself apt waits only for dpkg's lock, not for those of its lists and downloads, which cloud-init and the daily update hold soon
## after a boot. So `patiently` repeats a command that found a lock taken. `relay_locks` passes the output on, and writes "locked" to
## descriptor 4, where the exit status goes, too.
. ./package-alone.sh

export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l APT_LISTCHANGES_FRONTEND=none
## Waits until an earlier run's script has ended. Descriptor 9 holds the lock until this one ends.
exec 9</usr/bin/apt-get
flock 9
## The number of 3-second retries that are left.
waits=100
relay_locks() {
  ## Keeps reading if the connection is gone, so that apt is not interrupted.
  trap '' PIPE
  while IFS= read -r line; do
    case $line in
      'E: Could not get lock'* | 'dpkg: error: '*' lock'*'another process'*) printf locked >&4; line="Waiting for cache lock: ${line#E: }" ;;
      'N: Be aware that removing the lock'* | 'E: Unable to lock'* | 'E: Unable to acquire the dpkg'*) continue ;;
    esac
    printf '%s\n' "$line" 2>/dev/null
  done
}
## `result` is "(STATUS)", plus "locked" if a lock was taken. `listened` (package-alone.sh) prints a line, or fails if
## the connection is gone: "@waiting" is printed only for that test. Descriptor 3 is the real standard output.
patiently() {
  while :; do
    result=$({ { "$@" </dev/null 2>&1 3>&- 4>&-; printf '(%s)' $? >&4; } | relay_locks >&3; } 4>&1)
    case $result in *'(0)'*) return 0 ;; *locked*) ;; *) return 1 ;; esac
    [ $((waits -= 1)) -gt 0 ] || { listened 'Gave up waiting for the lock.'; exit 1; }
    sleep 3
    listened '@waiting' || exit 1
  done
}
apt() { patiently apt-get -q -y -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold "$@"; }
