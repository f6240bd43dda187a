## Runs start.sh with another snapshot-count, which lasts until the member's next start. $1, $2: as there. $3: the count.
dropin=/run/systemd/system/$2.d/etcd-wizard-snapshot-count.conf
trap 'rm -f "$dropin"; systemctl daemon-reload' EXIT
trap 'exit 1' HUP INT TERM PIPE
mkdir -p "${dropin%/*}" && printf '[Service]\nEnvironment=ETCD_SNAPSHOT_COUNT=%s\n' "$3" >"$dropin" || exit
systemctl daemon-reload || exit
(
  set -- "$1" "$2"
  . ./start.sh
)
