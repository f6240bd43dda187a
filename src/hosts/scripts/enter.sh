## Work as root below folders of other accounts, such as those of etcd. Their owner can exchange a folder or file for a link at any moment.
## So a script enters the folder first, and then uses only names below ".". It needs `fail MESSAGE`, which ends the script.
##
## - `enter FOLDER` changes to it. Only links that root (or this user) owns are followed.
## - `enter_or_create FOLDER UMASK` also creates the missing parts of the path. It returns 1 if it cannot.
## - `enter_own NAME` changes to a folder in the present one, which must belong to this user and must not be a link.
## - `fresh NAME` creates a private folder in the present one, and enters it.
## - `reach FILE` enters the file's folder, and opens the file as /proc/self/fd/3: chown and chmod then change this very file.

enter() {
  set -- "${1:-/}"
  cd -P -- "$1" || fail "$1 cannot be entered"
  # Without a link on the way there is nothing to check.
  [ "$PWD" = "$1" ] || { cd / && walk "$1" && [ -z "$leaf" ]; } || fail "$1 cannot be entered"
}
enter_or_create() {
  existing=${1:-/} absent=
  while [ ! -d "$existing" ]; do absent=/${existing##*/}$absent existing=${existing%/*}; existing=${existing:-/}; done
  enter "$existing"
  while [ -n "$absent" ]; do
    absent=${absent#/}; child=${absent%%/*}; absent=${absent#"$child"}
    (umask "$2"; mkdir -- "./$child") || [ -d "./$child" ] || return 1
    enter "${PWD%/}/$child"
  done
}
reach() {
  cd / && walk "$1" && [ -n "$leaf" ] && [ -f "$leaf" ] || fail "$1 is gone"
  exec 3<"$leaf"
  [ "$(readlink /proc/self/fd/3)" = "${PWD%/}/${leaf#./}" ] || fail "$1 was exchanged meanwhile"
}
enter_own() {
  here=${PWD%/}/$1
  cd -P -- "./$1" && [ "$PWD" = "$here" ] && [ -O . ] || fail "$here was replaced by another account"
}
fresh() {
  (umask 077; mkdir -- "./$1") || fail "${PWD%/}/$1 cannot be made"
  enter_own "$1"
}
# walk PATH: one part after another. At a file it stays in its folder, and sets leaf.
walk() {
  rest=$1 leaf= hops=0
  while [ -n "$rest" ]; do
    rest=${rest#/} part=${rest%%/*}
    case $rest in */*) rest=/${rest#*/} ;; *) rest= ;; esac
    case $part in '' | .) continue ;; esac
    here=${PWD%/}/$part
    if [ -h "./$part" ]; then
      link=$(ls -ldn -- "./$part")
      ## The third column of `ls -ln` is the user id of the link's owner.
      case "$(printf '%s\n' "$link" | { IFS=' ' read -r modes count owned more; printf '%s\n' "$owned"; })" in
        0 | "$(id -u)") ;;
        *) fail "$here is a link that another account made; it is not followed" ;;
      esac
      hops=$((hops + 1))
      ## Ends a loop of links. Linux has a limit of 40 links, too.
      [ $hops -lt 40 ] || return 1
      link=${link#*" ./$part -> "}
      case $link in /*) cd / ;; esac
      rest=/$link$rest
    elif [ -d "./$part" ]; then
      cd -P -- "./$part" || return 1
      [ "$part" = .. ] || [ "$PWD" = "$here" ] || fail "$here was exchanged for a link meanwhile"
    else
      leaf=./$part
      ## This part is a file or does not exist, so the walk succeeds only if it is the last one.
      [ -z "$rest" ]
      return
    fi
  done
}
