## Part of the facts script, whose functions and variables it uses.
## Finds the folders in "$@" that are on an SD card. By the device number, since the name may be /dev/root. In /sys a partition's folder
## is in that of its disk, which has the type: SD, or MMC for soldered memory. Without any such device there is no bus of theirs.

  [ ! -e /sys/bus/mmc ] || stat -c '%d %n' -- "$@" 2>/dev/null | while IFS=' ' read -r device path; do
    case $device in '' | *[!0-9]*) continue ;; esac
    block=/sys/dev/block/$((device >> 8 & 4095)):$((device & 255 | device >> 12 & 1048320))
    for kind in "$block/device/type" "$block/../device/type"; do
      { read -r line <"$kind"; } 2>/dev/null && [ "$line" = SD ] && say sdcard "$path"
    done
  done
