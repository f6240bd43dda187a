## Checks the sudo password at the start of a batch (see batch.ts), before boot.sh runs. The controller sends only the
## password, and waits for the first line printed here, which shows that sudo has started this script. It then sends
## that line back.
## If another line arrives instead, it is the password, which sudo did not read because it needs none.
echo '@READY@'
IFS= read -r line || exit @PASSWORD_RIGHT@
[ "$line" = '@READY@' ] || exit @PASSWORD_NOT_WANTED@
echo '@ACCEPTED@'
