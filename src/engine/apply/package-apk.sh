## Installs or upgrades the packages in the arguments with apk, which starts no services. After a failure it fetches the index and
## tries once more. Without --upgrade an installed package would stay as it is.
. ./package-alone.sh

## From package-alone.sh: `again` is set for a reinstallation, `relayed` runs a command, and `listened` prints a line or
## fails if the connection is gone.
## `apk fix` reinstalls a package.
verb='add --upgrade'
[ -z "$again" ] || verb=fix
add() { relayed apk $verb --wait 300 "$@"; }
add "$@" && exit 0
listened 'Once more, with a fresh index.' || exit 1
relayed apk update
add "$@"
