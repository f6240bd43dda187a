## `block_devices FOLDER SOURCE`: prints the names by which the kernel logs errors of the storage below a folder: its partition, that
## disk, the members of a device-mapper or RAID device, and the controller of an SD card. SOURCE is the folder's mount source, for file
## systems without a device number of their own (Btrfs). Prints nothing if no block device is known.
## `block_names SYS_FOLDER` is its helper: it prints the names for one device in /sys, and for the devices it is built
## on.
block_names() (
  at=$(readlink -f "$1") && [ -d "$at" ] || exit 1
  printf '%s ' "${at##*/}"
  case $at in */mmc_host/*) card=${at#*/mmc_host/}; printf '%s ' "${card%%/*}" ;; esac
  [ ! -e "$at/partition" ] || block_names "${at%/*}"
  set +f
  for below in "$at"/slaves/*; do block_names "$below"; done
  exit 0
)
block_devices() (
  number=$(stat -L -c %d "$1") || exit 0
  ## The arithmetic splits the device number into its major and minor parts.
  block_names "/sys/dev/block/$((number >> 8 & 4095)):$((number & 255 | number >> 12 & 1048320))" && exit
  case $2 in /dev/*) real=$(readlink -f "$2"); block_names "/sys/class/block/${real##*/}" ;; esac
)
