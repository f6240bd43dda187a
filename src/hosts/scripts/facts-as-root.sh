## Takes the input of boot.sh: facts.sh, then its questions. $2 is boot.sh, $3 the same for sudo and doas, which replace the PATH.
## $1 is `plain` to keep the current privileges, `auto` to become root if that needs no password, and `ask` if the caller would then ask
## for it. The clock comes first, since its arrival is timed.

printf '\n@etcd-wizard-clock %s\n' "$(date +%s%N)"
printf '@etcd-wizard-client %s\n' "${SSH_CONNECTION%% *}"
boot=$2 elevated_boot=$3
. ./accounts.sh
if read_uids /proc/self && find_account "$real_uid"; then id="uid=$real_uid($account)"; else id=$(LC_ALL=C id); fi
# look HOW COMMAND...: runs FACTS_SCRIPT under that command. Its report leaves in one piece, since every line would be an SSH packet.
look() {
  printf '\n@etcd-wizard-look %s %s\n' "$1" "$id"
  shift
  [ $# -eq 0 ] && loader=$boot || loader=$elevated_boot
  report=$("$@" sh -c "$loader")
  set -- $?
  printf '%s\n' "$report"
  return "$1"
}
case $id in
  'uid=0('*) look root; exit ;;
esac
how=none
if [ "$1" != plain ]; then
  # FACTS_SCRIPT exits with 42. Any other status means that it did not run: the input is still unread.
  if command -v sudo >/dev/null; then
    ## -k ignores a remembered password, which may expire before the next command, and does not erase it.
    look sudo sudo -k -n; [ $? -eq 42 ] && exit 42
  fi
  if command -v doas >/dev/null; then
    look doas doas -n; [ $? -eq 42 ] && exit 42
  fi
  command -v sudo >/dev/null && how=sudo-password
fi 2>/dev/null
if [ "$1 $how" = 'ask sudo-password' ]; then
  # Root's report follows, and would replace this one.
  printf '\n@etcd-wizard-look %s %s\n@etcd-wizard-facts\nend\t\n' "$how" "$id"
  exit 42
fi
look $how
