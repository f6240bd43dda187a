## Prints the names that the next boot does not start. A timer that the plan left out for lack of its secret has a warning there.
. ../../hosts/scripts/starts-at-boot.sh

for name in "$@"; do
  case $name in
    *.timer) unit=$name; [ -e "/etc/systemd/system/$unit" ] || continue ;;
    *) unit=$name.service ;;
  esac
  starts_at_boot "$unit" || printf '%s\n' "$name"
done
