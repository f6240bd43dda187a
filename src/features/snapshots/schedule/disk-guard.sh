## The disk guard of save.sh and copy.sh, which run without the wizard.

. ../../../hosts/scripts/find-disk.sh

# allow_writes FOLDER: opens systemd's sandbox for the folder, or for the nearest one above it that exists.
## ReadWritePaths= cannot do this: it skips a folder that has yet to be made, and fails the whole service on an unplugged
## automount disk.
allow_writes() {
  while [ ! -d "$1" ]; do set -- "${1%/*}"; [ -n "$1" ] || return 0; done
  ## With only one path, mount would look for the device of /etc/fstab, which the sandbox hides.
  [ -w "$1" ] || ! is_sandboxed || { mount -n --rbind "$1" "$1" && mount -n -o remount,bind,rw,nosuid,nodev "$1" "$1"; }
}
