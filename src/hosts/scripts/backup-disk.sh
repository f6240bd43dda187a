## Guard: nothing is written below /var/backups while its disk is missing, because the disk would hide it later. Every script
## that saves or moves something there calls this first. A repair's printed steps have `requireBackupDisk` instead.
##
## `check_backup_disk PATH` prints the reason and fails. It runs in a subshell, which keeps the caller's variables and options.
check_backup_disk() (
  case $1 in /var/backups/*) ;; *) exit 0 ;; esac
  set +e
. ./find-disk.sh
  find_disk "$1" && exit
  printf 'the disk for /var/backups is not mounted at %s. Mount it; if it is lost, remove it from /etc/fstab\n' "$disk"
  exit 1
)
