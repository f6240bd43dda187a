## Fails unless the current folder, named $folder, belongs to root.
# As when saving: another account must not supply the data. On a network's disk root's files may belong to nobody.
## The owner may be this user, nobody (65534), or an ID that has no account on this host.
owner=$(stat -c %u .)
case $owner in
  "$(id -u)" | 65534) ;;
  *) ! grep -q "^[^:]*:[^:]*:$owner:" /etc/passwd || fail "$folder does not belong to root" ;;
esac
