## Argument: "hostname", "hostname -s", "hostname -f" or "~USER". Reports what a shell on this host would get for it.
. ./shell-helpers.sh

printf '@etcd-wizard-facts\n'
case $1 in
  hostname) say value "$(uname -n)" ;;
  'hostname -s') say value "$(uname -n | cut -d. -f1)" ;;
  'hostname -f') say value "$(hostname -f 2>/dev/null)" ;;
  '~'[!-]*) say value "$(getent passwd "${1#?}" 2>/dev/null | cut -d: -f6)" ;;
esac
say end ''
