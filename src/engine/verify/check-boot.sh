## Prints those of the services in the arguments that the next boot would not start. A timer without a unit file is skipped: the plan
## has left out that scheduled job because its credentials are missing, and has warned of that.
. ../../hosts/scripts/starts-at-boot.sh

for name in "$@"; do
  case $name in
    *.timer) unit=$name; [ -e "/etc/systemd/system/$unit" ] || continue ;;
    *) unit=$name.service ;;
  esac
  starts_at_boot "$unit" || printf '%s\n' "$name"
done
