## Part of the facts script: reports which folders in "$@" are on an SD card.
## The device is found by its number, since its name may be /dev/root. In /sys, the disk has the type (SD, or MMC for
## soldered memory), and a partition's folder lies in the disk's. A host without such devices has no /sys/bus/mmc.

  [ ! -e /sys/bus/mmc ] || stat -c '%d %n' -- "$@" 2>/dev/null | while IFS=' ' read -r device path; do
    case $device in '' | *[!0-9]*) continue ;; esac
    ## The arithmetic splits the device number into its major and minor parts.
    block=/sys/dev/block/$((device >> 8 & 4095)):$((device & 255 | device >> 12 & 1048320))
    for kind in "$block/device/type" "$block/../device/type"; do
      { read -r line <"$kind"; } 2>/dev/null && [ "$line" = SD ] && say sdcard "$path"
    done
  done
