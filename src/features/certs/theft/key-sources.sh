## Prints sshd's settings for where it finds keys. "sshd -T" follows every Include, and only the files show Match blocks.
{
  sshd -T
  cat /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf
} 2>/dev/null | grep -iE '^[[:space:]]*AuthorizedKeys(File|Command)[[:space:]=]' || true
