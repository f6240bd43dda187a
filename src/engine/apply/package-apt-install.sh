## Installs the packages in the arguments. If the lists lack one, they are fetched first; one broken source does not keep the others
## from being used.
. ./package-apt.sh
is_etcd=@IS_ETCD@
. ./package-hold.sh
install() {
  apt --no-install-recommends install $again -- "$@" || return
  [ "$is_etcd" = true ] || return 0
  ## Where the user etcd was there before, Debian's package leaves the data's folder to root.
  [ "$(stat -c %U /var/lib/etcd 2>/dev/null)" != root ] || chown -h etcd:etcd /var/lib/etcd
}
install "$@" && exit 0
listened 'Once more, with what an earlier installation left finished and with fresh lists.' || exit 1
# An interrupted earlier installation leaves packages half configured. A service that dpkg starts must not inherit our lock.
patiently dpkg --configure -a --force-confdef --force-confold 9<&-
patiently apt-get -q update
install "$@"
