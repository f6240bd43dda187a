## Creates the system user and group etcd if they are missing: with useradd, or else with BusyBox's tools.
set -eu
if ! command -v useradd >/dev/null; then
  getent group etcd >/dev/null || addgroup -S etcd
  getent passwd etcd >/dev/null || adduser -S -D -H -h /var/lib/etcd -s /sbin/nologin -G etcd etcd
  exit
fi
getent group etcd >/dev/null || groupadd --system etcd
getent passwd etcd >/dev/null || useradd --system --gid etcd --home-dir /var/lib/etcd --no-create-home --shell /usr/sbin/nologin etcd
