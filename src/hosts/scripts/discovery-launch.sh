## Part of discovery-services.sh: functions that find the unit files, settings files and etcd programs which a service's
## next start would use. They use only shell built-ins where they can, because every plan runs this on every host.

## `launch_files` lists the files scanned so far, and `launch_programs` the etcd programs that they start. The variables
## `asked_*` hold the caller's questions (see facts.sh). `text` and `settings` queue a file for the report; `settings`
## also queues the configuration files that it names. `asked_discover` is set if the question `discover` was asked.
launch_files= launch_programs=
# In the order of precedence (systemd.unit).
UNIT_FOLDERS='/etc/systemd/system.control
/run/systemd/system.control
/run/systemd/transient
/run/systemd/generator.early
/etc/systemd/system
/run/systemd/system
/run/systemd/generator
/usr/local/lib/systemd/system
/usr/lib/systemd/system
/lib/systemd/system
/run/systemd/generator.late'
# note_word WORD PREVIOUS: collects etcd's program and its configuration file.
note_word() {
  case $2 in *config-file | ETCD_CONFIG_FILE) case $1 in /*) has_line "$asked_files" "$1" || text "$1" ;; esac ;; esac
  ## scan_file sets `is_command` while it reads a line that starts a program.
  [ "$is_command" ] || return 0
  ## systemd allows one of these characters as a prefix of the program in ExecStart.
  case ${1#[-@+!:]} in
    /*/etcd | /*/etcd[0-9]* | /*/etcd-[v0-9]*) has_line "$launch_programs" "${1#[-@+!:]}" || launch_programs=$launch_programs$NL${1#[-@+!:]} ;;
  esac
}
# scan_file PATH: follows a unit, script or environment file to the files and the program that it names.
scan_file() {
  ! has_line "$launch_files" "$1" || return 0
  launch_files=$launch_files$NL$1
  if is_unplugged "$1"; then say missing "$1"; return 0; fi
  ## `hidden` is true if a parent folder without access hides whether the path exists.
  if [ ! -e "$1" ]; then hidden "$1" || say missing "$1"; return 0; fi
  [ -f "$1" ] && [ -r "$1" ] || return 0
  ## A discovery queues its files with `settings` instead: unit files in discovery-services.sh, environment files below.
  [ -n "$asked_discover" ] || has_line "$asked_files" "$1" || text "$1"
  ## `loaded` collects the environment files that this file loads. They are scanned afterwards.
  loaded= rows=0
  while [ $((rows += 1)) -le 2000 ] && { IFS=" $TAB" read -r row || [ -n "$row" ]; }; do
    is_command=
    case $row in
      '#'*) continue ;;
      EnvironmentFile*=*/*) loaded=$loaded$NL/${row#*/}; continue ;;
      ExecStart=* | command=*) is_command=yes ;;
      *config-file* | *CONFIG_FILE*) ;;
      *) continue ;;
    esac
    previous= IFS=" $TAB=\"'"
    for word in $row; do [ -z "$word" ] || { note_word "$word" "$previous"; previous=$word; }; done
  done <"$1"
  IFS=$NL
  for path in $loaded; do
    # Only systemd can expand patterns and specifiers.
    case $path in *[*?%[]* | *[!A-Za-z0-9_]) continue ;; esac
    [ -z "$asked_discover" ] || settings "$path"
    scan_file "$path"
  done
}
# list_unit_files UNIT LOADED...: reports the files that systemd will read at its next reload, and sets `unit_files` to them.
list_unit_files() {
  ## LOADED are the files that systemd has loaded now. Drop-ins also apply from the unit's `template` (etcd@.service for
  ## etcd@a.service) and its `family` (etcd-.service for etcd-a.service). Of files with the same name, the first counts.
  unit=$1 names= unit_files= candidates= template=$1 family=$1
  shift
  case $unit in *@*) template=${unit%%@*}@.service ;; esac
  case $unit in *-*) family=${unit%%-*}-.service ;; esac
  set +f
  for folder in $UNIT_FOLDERS; do
    [ -d "$folder" ] || continue
    for path in "$folder/$unit" "$folder/$unit.d"/*.conf "$folder/$template.d"/*.conf "$folder/$family.d"/*.conf "$folder/service.d"/*.conf; do
      [ ! -e "$path" ] || candidates=$candidates$NL$path
    done
  done
  set -f
  # The loaded ones add a template, and the drop-ins of an alias.
  for path in $candidates "$@"; do
    [ -e "$path" ] && ! has_line "$names" "${path##*/}" || continue
    names=$names$NL${path##*/}
    ## Prefers the path by which systemd knows the same file.
    for known; do [ "${known##*/}" != "${path##*/}" ] || [ ! "$known" -ef "$path" ] || path=$known; done
    say unitfile "$unit" "$path"
    unit_files=$unit_files$NL$path
  done
}
