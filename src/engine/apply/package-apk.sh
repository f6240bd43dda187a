## apk starts no services. An old or missing index is fetched. Without --upgrade an installed package stays as it is.
. ./package-alone.sh

verb='add --upgrade'
[ -z "$again" ] || verb=fix
add() { relayed apk $verb --wait 300 "$@"; }
add "$@" && exit 0
listened 'Once more, with a fresh index.' || exit 1
relayed apk update
add "$@"
