## Installs or upgrades the packages in the arguments with apk, which starts no services. After a failure it fetches the index and
## tries once more. Without --upgrade an installed package would stay as it is.
. ./package-alone.sh

verb='add --upgrade'
[ -z "$again" ] || verb=fix
add() { relayed apk $verb --wait 300 "$@"; }
add "$@" && exit 0
listened 'Once more, with a fresh index.' || exit 1
relayed apk update
add "$@"
