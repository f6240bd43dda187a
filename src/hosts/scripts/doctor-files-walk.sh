## Runs as the service's user. Input: `KIND<tab>SHOWN<tab>PATH<tab>REAL` a line; prints `denied<tab>SHOWN<tab>WHICH` for paths without
## access. Paths that begin with a dot are relative to the current folder, which the user may not be able to reach by its full path.

TAB=$(printf "\t.")
TAB=${TAB%.}
# walk PATH: sets which to its first folder that the user cannot enter.
walk() {
  case $1 in ./*) done=. rest=${1#./}; [ -x . ] || { which=.; return; } ;; *) done= rest=${1#/} ;; esac
  while [ "$rest" != "${rest#*/}" ]; do
    done=$done/${rest%%/*} rest=${rest#*/}
    if [ ! -x "$done" ]; then which=$done; return; fi
  done
}
while IFS=$TAB read -r kind shown path real; do
  which=
  walk "$path"
  [ -n "$which" ] || walk "$real"
  if [ -z "$which" ]; then
    case $kind in
      folder) if [ ! -x "$path" ] || [ ! -w "$path" ]; then which=$real; fi ;;
      *) [ -r "$path" ] || which=$real ;;
    esac
  fi
  [ -z "$which" ] || printf "denied%s%s%s%s\n" "$TAB" "$shown" "$TAB" "$which"
done
exit 0
