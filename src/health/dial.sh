## Tests TCP ports from a host whose sshd forbids forwarding, with bash or nc. Lines `INDEX ADDRESS PORT` on
## standard input, lines `INDEX OUTCOME` on standard output; all at once, each at most $1 seconds.
LC_ALL=C; export LC_ALL
limit=$1
## verdict ERROR_TEXT INDEX DEFAULT_OUTCOME. The patterns omit first letters, whose case varies.
verdict() {
  case $1 in
    *refused*) printf '%s\n' "$2 refused" ;;
    *nreachable*|*"No route"*) printf '%s\n' "$2 unreachable" ;;
    *"not known"*|*"esolution"*|*"bad address"*) printf '%s\n' "$2 unresolved" ;;
    *) printf '%s\n' "$2 $3" ;;
  esac
}
## dial INDEX ADDRESS PORT. `timeout` exits with 124, or with 143 in BusyBox. An nc that prints "option" or "usage" lacks the flags.
dial() {
  if command -v bash >/dev/null 2>&1 && command -v timeout >/dev/null 2>&1; then
    said=$(timeout "$limit" bash -c 'exec 3<>"/dev/tcp/$1/$2"' bash "$2" "$3" 2>&1); code=$?
    if [ $code = 0 ]; then printf '%s\n' "$1 open"; elif [ $code = 124 ] || [ $code = 143 ]; then printf '%s\n' "$1 timeout"; else verdict "$said" "$1" unchecked; fi
  elif command -v nc >/dev/null 2>&1; then
    said=$(nc -z -v -w "$limit" "$2" "$3" </dev/null 2>&1); code=$?
    if [ $code = 0 ]; then printf '%s\n' "$1 open"; else case $said in *ption*|*sage*) printf '%s\n' "$1 unchecked" ;; *) verdict "$said" "$1" timeout ;; esac; fi
  else
    printf '%s\n' "$1 unchecked"
  fi
}
while read -r index address port; do dial "$index" "$address" "$port" & done
wait
