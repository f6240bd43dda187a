## Arguments: host and port. Connects standard input and output to that port, for a host whose sshd forbids forwarding. Prints "connected"
## on standard error first.
LC_ALL=C; export LC_ALL
if command -v bash >/dev/null 2>&1; then
  exec bash -c 'exec 3<>"/dev/tcp/$0/$1" 4<&0 || exit 1; echo connected >&2; cat <&4 >&3 2>/dev/null & exec cat <&3' "$1" "$2"
fi
nc -v -z -w 3 "$1" "$2" </dev/null && echo connected >&2 && exec nc "$1" "$2"
