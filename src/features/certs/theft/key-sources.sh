## Prints sshd's AuthorizedKeysFile and AuthorizedKeysCommand settings. It reads both "sshd -T", which follows every Include, and
## the files, because only they show Match blocks.
{
  sshd -T
  cat /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf
} 2>/dev/null | grep -iE '^[[:space:]]*AuthorizedKeys(File|Command)[[:space:]=]' || true
