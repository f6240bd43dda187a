## Runs the facts script, as root if that needs no password, and reports which way to root the account has.
## Standard input is that of boot.sh: facts.sh, then its questions.
## $1 is the mode. `plain` keeps the current privileges, and `auto` tries sudo and doas. `ask` does so too, but skips
## the report if sudo needs a password, because the caller will ask for it and run the script again.
## $2 is boot.sh, and $3 is boot.sh with a fixed PATH, for sudo and doas.
## The clock is printed first, because the caller times its arrival.

printf '\n@etcd-wizard-clock %s\n' "$(date +%s%N)"
printf '@etcd-wizard-client %s\n' "${SSH_CONNECTION%% *}"
boot=$2 elevated_boot=$3
. ./accounts.sh
## accounts.sh sets `real_uid` and `account` without starting a process. `id` has the format of the id command.
if read_uids /proc/self && find_account "$real_uid"; then id="uid=$real_uid($account)"; else id=$(LC_ALL=C id); fi
# look HOW COMMAND...: runs FACTS_SCRIPT under that command. Its report leaves in one piece, since every line would be an SSH packet.
look() {
  ## HOW is the way to root that is being tried: root, sudo, doas, sudo-password or none.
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
  ## So this report is empty: it has only the start marker and the closing `end` record.
  printf '\n@etcd-wizard-look %s %s\n@etcd-wizard-facts\nend\t\n' "$how" "$id"
  exit 42
fi
look $how
