## Goes before boot.sh if the sudo password is unchecked. The controller holds back all other input until sudo has started this script.
## If the first line is not its reply, it is the password, which sudo did not want.
echo '@READY@'
IFS= read -r line || exit @PASSWORD_RIGHT@
[ "$line" = '@READY@' ] || exit @PASSWORD_NOT_WANTED@
echo '@ACCEPTED@'
