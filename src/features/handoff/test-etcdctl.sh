## Runs "etcdctl endpoint health" with the installed login script, as the user $1, or as root if $1 is empty.
. ../../hosts/scripts/locate.sh
. ../../hosts/scripts/root-only.sh

## Exits with 4 if etcdctl is missing. Exits with 71, and prints its path, if an account other than root could replace
## it.
## `root_only` sets `real` to etcdctl's path without links, which the command in `work` gets as $0.
etcdctl=$(locate etcdctl) || exit 4
root_only "$etcdctl" || { printf '%s\n' "$etcdctl"; exit 71; }
work='. @PROFILE_SCRIPT@; "$0" endpoint health 2>&1'
cd /
if [ -n "$1" ]; then exec su -s /bin/sh "$1" -c "$work" "$real"; fi
exec env HOME=/root sh -c "$work" "$real"
