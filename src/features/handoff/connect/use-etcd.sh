#!/bin/sh
# Written by etcd-wizard. Replaces the store in a Patroni configuration with this cluster's etcd3 section.
## patroni.ts fills in the names between at signs. SECTION is the path of the file with the etcd3 section.
@FIXED_PATH@
set -eu
umask 077
file=${1:?name the configuration file}
section=$(cat @SECTION@)
backups=/var/backups/etcd-wizard/@CLUSTER@/$(date -u +%Y%m%dT%H%M%SZ)
. ../../../hosts/scripts/backup-disk.sh
check_backup_disk "$backups" >&2 || exit 1
## The file is read and written as its owner, because that account could have made it a link to one of root's files.
# With the rights of the file's owner, so that a link leads nowhere else.
owner=$(stat -c %U -- "$file")
before=$(su -s /bin/sh "$owner" -c 'cat -- "$0"' "$file")
# Only the file's owner and Patroni's group may read a password.
if grep -q '^ *password:' @SECTION@; then
  ## A mode that ends in 4 to 7 lets everyone read the file.
  case $(stat -L -c %a -- "$file") in
    *[4-7])
      group=$(stat -c %G @SECTION@)
      su -s /bin/sh "$owner" -c 'chgrp -- "$1" "$0" && chmod g=r,o= -- "$0"' "$file" "$group" || {
        printf 'Everyone can read %s. Give it the group %s and the mode 640, then try again.\n' "$file" "$group" >&2
        exit 1
      }
      printf 'Only %s and the group %s can read %s now, because it gets a password.\n' "$owner" "$group" "$file"
      ;;
  esac
fi
mkdir -p "$backups"
printf '%s\n' "$before" >"$backups/${file##*/}"
## `rest` is the configuration without any section for a store.
rest=$(printf '%s\n' "$before" |
  awk '/^[A-Za-z]/ { store = /^(etcd3?|consul|zookeeper|exhibitor|kubernetes|raft):/ } !store')
printf '%s\n%s\n' "$rest" "$section" | su -s /bin/sh "$owner" -c 'cat >"$0"' "$file"
printf 'Updated %s. The previous version is in %s\n' "$file" "$backups"
