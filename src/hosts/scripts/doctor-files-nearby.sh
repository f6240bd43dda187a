## Part of doctor-files.sh: finds the certificates and keys that no setting names, such as a CA's key and clients' files.
## doctor-files.sh provides `key_file` and `public_file`, which report the file in `path`, and two lists: `questions`,
## the lines of its input, and `reported`, the paths reported so far. doctor-files.ts fills in the limits.

## `searched` lists the folders done so far, and `budget` is the number of files that may still be reported.
searched= budget=@SEARCHED@
## `has_key`: true if the file in `path` has a private key. Usually `examine_all` has searched it already.
has_key() {
  ! has_line "$without_key" "$path" || return 1
  has_line "$with_pem" "$path" || head -c @FILE@ "$path" 2>/dev/null | grep -q 'PRIVATE KEY'
}
# report_files PATH...
report_files() {
  # A larger folder is a system's store.
  [ $# -le @NEARBY@ ] || return 0
  ## These paths are the host's, so the variables that locate a file in a container are cleared.
  inside= from= chosen=
  for path; do
    case $path in *"$NL"* | *"$TAB"*) continue ;; esac
    ## Skips a file that the caller has asked for by name: it is reported anyway.
    case $questions in *"${NL}public$TAB$path$TAB"* | *"${NL}key$TAB$path$TAB"*) continue ;; esac
    [ -f "$path" ] && [ $((budget -= 1)) -ge 0 ] || continue
    chosen=$chosen$NL$path
  done
  examine_all "$chosen" "$chosen"
  IFS=$NL; set -- $chosen; IFS=" $TAB$NL"
  for path; do
    if has_key; then say nearby "$path" key; key_file; else say nearby "$path" public; public_file; fi
  done
}
# search_folder FOLDER [PATTERN]: once for each folder.
search_folder() {
  [ -d "$1" ] && ! has_line "$searched" "$1$2" || return 0
  searched=$searched$NL$1$2
  set +f; set -- "$1"/${2:-*}.pem "$1"/${2:-*}.crt "$1"/${2:-*}.cer "$1"/${2:-*}.key; set -f
  report_files "$@"
}
# nearby_files FOLDER: also two levels below it, and around it as far as the names say that it is etcd's.
nearby_files() {
  top=$1 parent=${1%/*}
  search_folder "$top"
  case ${parent##*/} in
    *etcd*) top=$parent; search_folder "$top" ;;
    *) search_folder "$parent" '*etcd*' ;;
  esac
  set +f; set -- "$top"/*/ "$top"/*/*/; set -f
  [ $# -le @NEARBY@ ] || return 0
  for below; do search_folder "${below%/}"; done
}
# linked_files PATH: the folder that a link leads to.
linked_files() {
  [ -h "$1" ] && behind=$(readlink -f "$1") || return 0
  nearby_files "${behind%/*}"
}
# find_namesakes PATH [FOLDER]: files with the name of a missing one. Without FOLDER, it looks in the nearest folder above that exists.
find_namesakes() {
  [ ! -e "$1" ] || return 0
  ## `wanted` is the missing file's name, `own` its folder, and `around` the folder to search.
  wanted=${1##*/} own=${1%/*} around=$2
  if [ -n "$around" ]; then
    around=$(cd -- "$around" 2>/dev/null && pwd) || return 0
  else
    around=${own%/*}
    while [ -n "$around" ] && [ ! -d "$around" ]; do around=${around%/*}; done
  fi
  [ -n "$around" ] || return 0
  # Beside a folder that is in use, the others hold old copies. Those in /etc belong to other programs.
  ## Without FOLDER, subfolders are skipped if the missing file's folder exists, or if `around` is directly below /.
  if [ -z "$2" ] && { [ -d "$own" ] || [ -z "${around%/*}" ]; }; then set -- "$around/$wanted"
  else set +f; set -- "$around/$wanted" "$around"/*/"$wanted"; set -f; fi
  for other; do
    case $other in *"$NL"* | *"$TAB"*) continue ;; esac
    [ -f "$other" ] || continue
    say namesake "$other"
    search_folder "${other%/*}"
    case $other in *.pem | *.crt | *.cer | *.key) ;; *) report_files "$other" ;; esac
  done
}
# Reports the key that the user has named, by its full path, and the files that may hold its certificate.
given_key() {
  ## `path` is the value of the question `cakey`.
  case $path in /*) ;; *) path=$PWD/$path ;; esac
  around=${path%/*}
  say cakey "$path"
  key_file
  public_file
  search_folder "$around"
  search_folder "${around%/*}"
  search_folder "${around%/*}/certs"
}
# Reports the processes and the files below /etc that name one of the files reported so far.
find_users() {
  [ -n "$reported" ] || return 0
  set +f; set -- /proc/[0-9]*/cmdline /proc/[0-9]*/environ; set -f
  grep -aoHsF -e "${reported#"$NL"}" -- "$@" | sort -u | head -n 500 | while IFS=: read -r where used; do
    { read -r name <"${where%/*}/comm"; } 2>/dev/null && say user "$used" process "$name"
  done
  timeout 10 grep -roHsF -e "${reported#"$NL"}" /etc | sort -u | head -n 500 | while IFS=: read -r where used; do
    say user "$used" file "$where"
  done
}
