## Asks a container tool, and changes nothing. Arguments: a question, the container's owner or '', and the question's own.
##   config COMMAND...           the project as Compose would start it
##   inspect TOOL ID IMAGE       three lines of JSON: the container, the image, and whether etcd's log is outside the mounts

. ../../hosts/scripts/as-owner.sh

has() { command -v "$1" >/dev/null 2>&1; }
question=$1 account=$2
shift 2
if [ "$question" = config ]; then
  as_owner "$account" "$@" config
  exit
fi
as_owner "$account" "$1" inspect --type container --format '{"Image":{{json .Image}},"Mounts":{{json .Mounts}}}' "$2" || exit
image=$(as_owner "$account" "$1" inspect --type image --format '{"Id":{{json .Id}},"Config":{{json .Config}}}' -- "$3") || image=null
printf '%s\n' "$image"
changes=$(as_owner "$account" "$1" diff "$2") || exit 0
case $changes in *.wal*) echo true ;; *) echo false ;; esac
