## The doctor's read-only inspection of a member's certificates, keys, data directory and logs. doctor-files.ts
## describes the input.
## The loop near the end calls one function for each question. The functions take the question from these variables:
## - `path`: the file, as it is reported.
## - `inside`: its path in the container, if there is one. `from`: the host's folder that is mounted there.
## - `place`: where this script can read it; set by `look`.
## Afterwards, doctor-files-access.sh tests whether etcd's user can access the files.
## `say` (shell-helpers.sh) prints one record of the answer. doctor-files.ts fills in the names between at signs: FILE
## and LOG are limits in bytes.
. ./shell-helpers.sh
. ./accounts.sh
. ./doctor-files-batch.sh
. ./hidden.sh
. ./resolve-mount.sh
. ./as-owner.sh
. ./automounts.sh

printf '@etcd-wizard-facts\n'
set -f
## doctor-files-access.sh opens each mount as this descriptor, which leads to it past any closed folder.
OPEN_MOUNT=/proc/self/fd/3
if read_uids /proc/self; then me=$effective_uid; else me=$(id -u); fi
## `roots`, `mounts`: the container's file system, for `resolve_mount`. `blind`: its root folder cannot be read. `user`,
## `uid`, `gid`, `groups`: etcd's account. `process`: its process id. `walked`, `mounted`: the paths for the access
## test, on the host and in mounted folders. `disks`: the data folders with their devices. `reported`: the files
## reported so far. `needs_entries`: the logs are also searched for the member list. `origins`: the host's side of
## each mount.
roots= mounts= origins= blind= user= uid= gid= groups= walked= mounted= disks= process= reported= needs_entries=
## `find_origin`: sets `origin` to the most specific mount that holds the host's path `path`, or to nothing.
find_origin() {
  origin= OLD=$IFS IFS=$NL
  for line in $origins; do
    case $path/ in "$line"/*) [ ${#line} -lt ${#origin} ] || origin=$line ;; esac
  done
  IFS=$OLD
}
# look KIND: reports the file $path; returns 1 if it has no content to read.
look() {
  place=$path
  [ "$1" != file ] || reported=$reported$NL$path
  ## `resolve_mount` sets `place`, and `inner` to the container's path without links. `outside` sets `place` without
  ## following links, to detect a dangling one.
  [ -z "$inside" ] || resolve_mount "$inside"
  if [ ! -e "$place" ]; then
    [ -z "$inside" ] || outside "$inside"
    if [ -h "$place" ]; then say dangling "$path" "$(readlink "$place")"
    elif [ -z "$place" ] && [ -n "$blind" ] || hidden "$place"; then say hidden "$path"
    else say absent "$path"; fi
    return 1
  fi
  ## `examine` sets `real` (the path without links), `about` (the output of stat) and `size`.
  examine
  ## A line of `walked` is the input of doctor-files-walk.sh: KIND, the path to report, the path to test, and its real
  ## path. A line of `mounted` has the mount before them, and the last two start at that mount.
  say stat "$path" "$1" "$about" "$real"
  # Guard: a container never passes the folders above a mount, so each of its paths is tested from there. A path inside
  # that has links is not tested.
  if [ -z "$inside" ]; then find_origin; elif [ "$inner" = "$inside" ]; then origin=$from; else origin=; fi
  if [ -d "$origin" ] || [ -f "$origin" ]; then
    mounted="$mounted$NL$origin$TAB$1$TAB$path$TAB$OPEN_MOUNT${path#"$origin"}$TAB$OPEN_MOUNT${path#"$origin"}"
  elif [ -z "$inside" ]; then walked="$walked$NL$1$TAB$path$TAB$path$TAB$real"; fi
  if [ ! -r "$place" ]; then say unreadable "$path"
  elif [ "$1" = folder ]; then return 0
  elif [ -d "$place" ]; then say kind "$path" folder
  elif [ ! -f "$place" ]; then say kind "$path" other
  elif [ ! -s "$place" ]; then say kind "$path" empty
  elif [ "$size" -ge @FILE@ ] 2>/dev/null; then say kind "$path" oversized
  else return 0; fi
  return 1
}
## `head_of FILE`: the first 12 bytes in hex. 30 starts DER, and 3082….020103 a PKCS#12 file (version 3).
head_of() { od -An -v -tx1 -N12 <"$1" | tr -d ' \n'; }
send() {
  say bytes "$path"
  if [ "$size" -le @FILE@ ] 2>/dev/null; then base64 <"$place"; else head -c @FILE@ "$place" | base64; fi
}
# Certificates, requests and CRLs in DER are a SEQUENCE (48) of content, algorithm and signature (BIT STRING, 3). No private key format
# has this structure. Bytes after it could be a key, so it must fill the file.
is_signed_der() {
  # shellcheck disable=SC2046 # Splits the output into bytes.
  set -- $(od -An -v -tu1 2>/dev/null <"$place")
  is_inside=
  for tag in 48 48 48 3; do
    [ $# -ge 2 ] && [ "$1" = "$tag" ] || return 1
    length=$2
    shift 2
    if [ "$length" -ge 128 ]; then
      count=$((length - 128)) length=0
      [ "$count" -le 4 ] && [ "$count" -le $# ] || return 1
      while [ "$count" -gt 0 ]; do length=$((length * 256 + $1)) count=$((count - 1)); shift; done
    fi
    if [ -z "$is_inside" ]; then [ "$length" = $# ] && is_inside=yes || return 1
    else [ "$length" -le $# ] && shift "$length" || return 1; fi
  done
  [ $# = 0 ]
}
## `public_file`: sends a certificate, CA or CRL file without any private key in it. For other content it reports only
## the kind.
public_file() {
  look file || return 0
  ## A shortcut: `examine_all` has listed the files that have a PEM block, and those that have no private key.
  if has_line "$with_pem" "$place" && has_line "$without_key" "$place"; then send; return; fi
  if ! has_line "$without_key" "$place" && grep -qs 'PRIVATE KEY' "$place"; then
    # If key data is on the line of a marker, or the first marker is missing, the key cannot be cut out: nothing is sent.
    if grep -qs -E 'PRIVATE KEY.*[A-Za-z0-9+/=]{20}|[A-Za-z0-9+/=]{20}.*PRIVATE KEY' "$place" || ! grep -qs 'BEGIN [A-Z0-9 ]*PRIVATE KEY' "$place"; then
      say kind "$path" key
    else
      say bytes "$path"
      ## Replaces the key's body with AAAA, so that the caller still sees that there was a key.
      head -c @FILE@ "$place" | sed '/BEGIN [A-Z0-9 ]*PRIVATE KEY/,/END [A-Z0-9 ]*PRIVATE KEY/{
/-----/!d
/BEGIN /a\
AAAA
}' | base64
    fi
    return
  fi
  if grep -qs -e '-----BEGIN ' "$place" || is_signed_der; then send; return; fi
  case $(head_of "$place") in
    3082????020103*) say kind "$path" pkcs12 ;;
    30*) say kind "$path" der ;;
    # "-----BEGIN CERT" in base64 once more, and in UTF-16; a web page.
    4c5330744c5331* | fffe2d002d00* | feff002d002d* | 3c* | efbbbf3c*)
      if head -c @FILE@ "$place" | tr -d '\000\n\r' | base64 -d 2>/dev/null | grep -qs 'PRIVATE KEY' || tr -d '\000' <"$place" | grep -qs 'PRIVATE KEY'; then say kind "$path" key
      else send; fi ;;
    *) if [ -n "$(head -c 4096 "$place" | tr '\000' '\001' | tr -cd '\001-\006\016-\032')" ]; then say kind "$path" binary; else say kind "$path" none; fi ;;
  esac
}
## `key_file`: reports a key file's PEM labels and its public key. The private key never leaves the host.
key_file() {
  look file || return 0
  ## `marks` gets `label NAME` for each PEM block, `whole begin` and `whole end` for a key's intact markers, and
  ## `encrypted`. `keep_lines` puts the first of these lines into `kept`.
  # Go requires markers on lines of their own.
  marks=$(sed -n -e 'h;s/.*-----BEGIN \([A-Z0-9 ]*\)-----.*/label \1/p' \
    -e 'g;/^-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----[[:space:]]*$/s/.*/whole begin/p' \
    -e 'g;/^-----END [A-Z0-9 ]*PRIVATE KEY-----[[:space:]]*$/s/.*/whole end/p' \
    -e 'g;/ENCRYPTED PRIVATE KEY/s/.*/encrypted/p' -e 'g;/^Proc-Type:.*ENCRYPTED/s/.*/encrypted/p' "$place")
  keep_lines 60 "$marks"
  case $kept in
    *label*) printf %s "$kept" | while read -r what text; do say "$what" "$path" "$text"; done ;;
    *) case $(head_of "$place") in 3082????020103*) say kind "$path" pkcs12 ;; 30*) say kind "$path" der ;; esac ;;
  esac
  ## PEM without a private key has no public key to report. A file without PEM may be a key in DER.
  case $marks in '' | *'PRIVATE KEY'*) has openssl || return 0 ;; *) return 0 ;; esac
  say publickey "$path"
  openssl pkey -in "$place" -passin pass: -pubout -outform DER 2>/dev/null | base64
}
. ./doctor-files-nearby.sh
. ./is-read-only.sh
. ./block-devices.sh
. ./open-database.sh
. ./find-folder.sh
## `data_folder`: reports a data directory's file system, free space, log and database, and the first file that another
## user owns.
data_folder() {
  look folder
  ## `there` is 0 if the folder exists and is readable. `up` becomes the nearest folder that exists, and `found` the
  ## type of its file system.
  there=$?
  [ -z "$process" ] || ! uses_other_database "$process" "$place" || say otherdatabase "$path"
  ## `find_folder` uses `found` first, for the real path of the part that exists. `absent` is the rest of the path.
  [ -n "$inside" ] || { find_folder "$place"; cd /; say realpath "$path" "$found$absent"; }
  up=$place
  while [ ! -d "$up" ] && [ -n "$up" ]; do up=${up%/*}; done
  ## The last mount point that contains the folder wins.
  IFS=$NL
  for row in $mount_table; do
    IFS=' '; set -- $row; source=$1 type=$3
    decode_blanks "$2"
    case $place/ in "${decoded%/}"/*) found=$type device=$source ;; esac
  done
  IFS=" $TAB$NL"
  disks=$disks${up:-/}$TAB${device-}$NL
  [ -z "$inside" ] || found=$(stat -f -c %T "${up:-/}" 2>/dev/null)
  ## Block size, available blocks, total inodes and free inodes.
  say room "$path" "$(stat -f -c '%S %a %c %d' "${up:-/}" 2>/dev/null)" "$found"
  [ -n "$inside" ] || ! is_read_only "${up:-/}" || say readonly "$path"
  [ $there -eq 0 ] && [ -d "$place" ] || return 0
  set +f
  for entry in "$place"/member/wal/*.wal "$place"/*.wal; do [ -e "$entry" ] && { say wal "$path"; break; }; done
  set -f
  ## The size of the database, and when the folder `member` was created.
  # shellcheck disable=SC2046 # Splits the output into fields.
  set -- $(stat -L -c '%s %W' "$place/member" "$place/member/snap/db" 2>/dev/null)
  say space "$path" "$3" "$2"
  [ -n "$user" ] && [ "$me" = 0 ] || return 0
  find "$place/member" -xdev ! -user "$user" 2>/dev/null |
    if read -r entry; then say alien "$path" "$path${entry#"$place"}" "$(stat -c '%U' "$entry")"; fi
}
# data_writer: the account and the etcd version that wrote the data in $path. Free pages of the database may have older versions.
data_writer() {
  database=$path/member/snap/db
  [ -f "$database" ] && [ -r "$database" ] || return 0
  versions=$(tr -cs 'A-Za-z0-9.' '\n' <"$database" | briefly grep -oE 'clusterVersion3\.[0-9]+')
  ## grep exits with 1 if it finds no version, and with more after an error or the time limit.
  # 1: the cluster has never had a leader.
  [ $? -le 1 ] || return 0
  say writer "$path" "$(stat -L -c %U "$database")" "$(printf '%s\n' "$versions" | sed 's/^clusterVersion//' | sort -t. -k2,2n | tail -n 1)"
}

# Logs: their end, packed.
packed() { tail -c @LOG@ | gzip -c | base64; }
journal() { journalctl --no-pager -q -o short-iso "$@" 2>/dev/null; }
# member_entries NAME: the entries of the member list in a whole log. etcd logs them at its start, which may be long ago.
member_entries() {
  say entries "$1"
  grep -aE -e '-peer-id":"[0-9a-f]+","[a-z-]+-urls":' -e '(^|: )(added|updated) member [0-9a-f]+ ' | packed
}
# A member that logs errors for days has a log that takes minutes to read, so this reads from its beginning, for a limited time.
briefly() { if has timeout; then timeout @SEARCH_SECONDS@ "$@"; else "$@"; fi; }
# unit_log UNIT INVOCATION
unit_log() {
  has journalctl || return 0
  say log "$1" journal
  ## INVOCATION is systemd's 32-character id of one start, or `words:PATTERN` to search recent lines. With anything
  ## else, the log of this boot is read.
  case $2 in
    ????????????????????????????????) journal -n @LOG_LINES@ "_SYSTEMD_INVOCATION_ID=$2" + "INVOCATION_ID=$2" | packed ;;
    words:*) journal -u "$1" -n @LOG_LINES@ --since -30min | grep -i -E "${2#words:}" | tail -n 300 | packed ;;
    *) journal -u "$1" -b -n 1500 | packed ;;
  esac
  [ -n "$needs_entries" ] || return 0
  case $2 in
    words:*) ;;
    ????????????????????????????????) briefly journalctl -q -o cat "_SYSTEMD_INVOCATION_ID=$2" 2>/dev/null | member_entries "$1" ;;
    *) briefly journalctl -q -o cat -u "$1" -b 2>/dev/null | member_entries "$1" ;;
  esac
}
# file_log PATTERN [WORDS]
## WORDS is `words:PATTERN`, as for `unit_log`. Then only matching lines are sent.
file_log() {
  # The newest two files of a pattern. Patterns have no blanks.
  case $1 in
    *'*'*) set +f; newest=$(ls -1t -- $1 2>/dev/null | head -n 2); set -f ;;
    *) newest=$1 ;;
  esac
  printf '%s\n' "$newest" | while IFS= read -r file; do
    [ -f "$file" ] || continue
    if [ ! -r "$file" ]; then say unreadable "$file"; continue; fi
    say log "$file" file
    if [ -n "$2" ]; then tail -n @LOG_LINES@ <"$file" | grep -aiE "${2#words:}" | tail -n 300 | packed; continue; fi
    tail -n @LOG_LINES@ <"$file" | packed
    [ -z "$needs_entries" ] || briefly cat "$file" | member_entries "$file"
  done
}
# container_log TOOL NAME OWNER
container_log() {
  case $1 in docker | podman) ;; *) return 0 ;; esac
  say log "$2" container
  as_owner "$3" "$1" logs --tail @LOG_LINES@ "$2" 2>&1 | packed
  [ -z "$needs_entries" ] || as_owner "$3" "$1" logs "$2" 2>&1 | briefly cat | member_entries "$2"
}
## `kernel_log`: reports the kernel's messages about a killed or denied etcd, and about errors of the disks that hold
## its data.
kernel_log() {
  say log kernel kernel
  # Usually there is no such line, and nothing more to do.
  suspects=$(
    { if has journalctl && [ -d /run/systemd/system ]; then journal -k -b -n 5000; else dmesg 2>/dev/null; fi
      [ ! -r /var/log/audit/audit.log ] || tail -n 2000 /var/log/audit/audit.log | grep '^type=AVC'; } |
      grep -aiE 'etcd|i/o error|remounting filesystem|ext4-fs error|mmc[0-9]: .*(error|timeout)'
  )
  [ -n "$suspects" ] || return 0
  devices=$(printf %s "$disks" | while IFS=$TAB read -r folder device; do block_devices "$folder" "$device" 2>/dev/null; done)
  printf '%s\n' "$suspects" |
    # A disk error counts only if it names a device that holds the data.
    awk -v used=" $devices " '{ text = tolower($0) }
      text ~ /(killed process|out of memory|oom|denied).*etcd|etcd.*(oom|denied)/ { print; next }
      text ~ /i\/o error|remounting filesystem read-only|ext4-fs error|mmc[0-9]: .*(error|timeout)/ {
        for (n = split($0, words, /[^A-Za-z0-9_-]+/); n > 0; n--) if (words[n] != "" && index(used, " " words[n] " ")) { print; next }
      }' | tail -n 40 | packed
}

## All questions are read first, so that `examine_all` can handle their files together.
questions= existing= public=
read_mounts /proc/mounts
while IFS=$TAB read -r kind path inside from && [ "$kind" != end ]; do
  case $kind in public | key | access | data | writer | nearby | linked | namesake | log)
    if is_unplugged "$path"; then
      case $kind in public | key | access | data) say absent "$path" ;; esac
      [ "$kind" != data ] || say realpath "$path" "$reached$beyond"
      continue
    fi ;;
  esac
  questions=$questions$NL$kind$TAB$path$TAB$inside$TAB$from
  [ -z "$inside" ] || continue
  case $kind in public | key | access | data) [ ! -e "$path" ] || existing=$existing$NL$path ;; esac
  if [ "$kind" = public ] && [ -f "$path" ]; then public=$public$NL$path; fi
done
exec </dev/null
examine_all "$existing" "$public"
IFS=$NL
for question in $questions; do
  IFS=$TAB; set -- $question; IFS=" $TAB$NL"
  ## Questions that are not about a file use `path`, `inside` and `from` simply as their first, second and third value.
  kind=$1 path=$2 inside=$3 from=$4
  case $kind in
    mount) mounts=$mounts$NL$path$TAB$inside origins=$origins$NL$inside ;;
    root)
      # The process's own view takes precedence over the list of mounts.
      case $path in /proc/*) if [ -d "$path/." ]; then mounts=; else blind=yes; continue; fi ;; esac
      roots=$roots$NL$path ;;
    process) process=$path ;;
    ids) uid=${path%% *} gid=${path#* } groups=$inside ;;
    user)
      user=$path
      [ -n "$uid" ] || uid=$(id -u -- "$user" 2>/dev/null) && gid=${gid:-$(id -g -- "$user")} || say nouser "$user" ;;
    public) public_file ;;
    key) key_file ;;
    ## Only whether etcd's user can read the file.
    access) look file ;;
    nearby) nearby_files "$path" ;;
    linked) linked_files "$path" ;;
    namesake) find_namesakes "$path" "$inside" ;;
    cakey) given_key ;;
    users) find_users ;;
    ## Looks for a program in PATH, and else in the folder that is the second value.
    tool) say tool "$path" "$(command -v "$path" || command -v "$inside/$path")" ;;
    data) data_folder ;;
    writer) data_writer ;;
    journal) unit_log "$path" "$inside" ;;
    log) file_log "$path" "$inside" ;;
    container) container_log "$path" "$inside" "$from" ;;
    entries) needs_entries=yes ;;
    kernel) kernel_log ;;
  esac
done

. ./doctor-files-access.sh
say end ''
