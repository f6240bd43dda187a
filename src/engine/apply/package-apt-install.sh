## Installs the packages in the arguments. After a failure it updates the package lists and tries once more, even if the update of
## one source fails.
. ./package-apt.sh
## package.ts fills in whether the packages are etcd's own. From the included scripts: `again` is --reinstall or empty,
## `patiently` waits for apt's locks, and `listened` prints a line or fails if the connection is gone.
is_etcd=@IS_ETCD@
## Keeps etcd's package from starting its default member. Descriptor 9, further down, is the lock from package-apt.sh.
. ./package-hold.sh
install() {
  apt --no-install-recommends install $again -- "$@" || return
  [ "$is_etcd" = true ] || return 0
  ## If the user etcd already existed, Debian's package leaves the data directory owned by root.
  [ "$(stat -c %U /var/lib/etcd 2>/dev/null)" != root ] || chown -h etcd:etcd /var/lib/etcd
}
install "$@" && exit 0
listened 'Once more, with what an earlier installation left finished and with fresh lists.' || exit 1
# An interrupted earlier installation leaves packages half configured. A service that dpkg starts must not inherit our lock.
patiently dpkg --configure -a --force-confdef --force-confold 9<&-
patiently apt-get -q update
install "$@"
