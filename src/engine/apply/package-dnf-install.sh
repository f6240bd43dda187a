## Installs the packages in the arguments. dnf 4 waits for other transactions, dnf 5 fails at once. Both fetch old or missing metadata
## by themselves, but a mirror updated since then needs a refresh. -y also accepts the signature keys that the host's repositories name.
. ./package-dnf.sh
## package.ts fills in whether the packages are etcd's own. From package-alone.sh: `again` is set for a reinstallation,
## `relayed` runs a command, and `listened` prints a line or fails if the connection is gone.
is_etcd=@IS_ETCD@
## Keeps etcd's package from starting its default member.
. ./package-hold.sh
install() { relayed "$dnf" -y --setopt=install_weak_deps=False "$@"; }
## "install" leaves an installed package alone.
verb=install
! rpm -q "$@" >/dev/null 2>&1 || verb=upgrade
[ -z "$again" ] || verb=reinstall
install $verb "$@" && exit 0
## The first attempt has failed. Waits up to five minutes for another transaction, then tries once more.
tries=0 lock=/run/dnf/rpmtransaction.lock
[ ! -e "$lock" ] || listened 'Waiting for another transaction.'
while [ -e "$lock" ] && [ $tries -lt 150 ]; do tries=$((tries + 1)); sleep 2; done
listened 'Once more, with fresh metadata.' || exit 1
install --refresh $verb "$@"
