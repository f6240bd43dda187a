#!/bin/sh
# shellcheck disable=SC2154 # Variables come from the file `settings`.
## Runs on every host, every two minutes. It checks all members (`look`) and this host's disks and timers (`own`). An awk
## program then decides which alerts begin or end (see watch-evaluate.ts), and `finish` sends them. With the argument `first`,
## it only tests the alert service. watch.ts fills in the names between at signs. Lines like this one do not reach the hosts.
# Written by etcd-wizard. Looks after the members of this host's cluster, and writes to its owner when one needs help.
set -u
umask 077
LC_ALL=C; export LC_ALL
@FIXED_PATH@
cd @NOTIFY_FOLDER@ || exit 1
. ./settings
## host-files.ts writes the settings. `cluster` and `me` are the names of the cluster and of this host's member.
## `members` has a word NAME=URL for each member, `folders` the data and WAL folders, and `faults` etcd's known bugs.
## `ca`, `cert` and `key` are this member's client files. Each `say_*` is a text for messages, mostly a printf format.
## `service` is the kind of alert service, and `url`, `topic`, `to` or `program` the destination there.
## `how` is "first" for a test, else empty.
## Files: `state` has the known problems, `unsent` the queued messages, and `last` the result that etcd-wizard reads.
here=$PWD how=${1-} now=$(date +%s)
# In memory: a full or broken disk must not keep the host from writing, and an SD card has only so many writes.
run=@NOTIFY_MEMORY@
mkdir -p "$run"
for file in state unsent; do [ -e "$run/$file" ] || cat "$file" >"$run/$file" 2>/dev/null; done

. ../../../hosts/scripts/replace-file.sh
# report STATE TEXT: for etcd-wizard and for the journal. Copies outlive a boot.
report() {
  ## Writes nothing if no message was queued or sent (`changed`) and `last` has the same state and is under 55 minutes old.
  [ -n "${changed-}" ] || [ -z "$(find last -mmin -55 2>/dev/null)" ] || ! grep -q "^$1 " last || return 0
  {
    for file in state unsent; do replace_file "$here/$file" 600 <"$run/$file"; done
    printf '%s %s %s\n' "$1" "$now" "$2" | replace_file "$here/last" 644
  } 2>/dev/null
  [ "$1" != ok ] || return 0
  ## systemd sets INVOCATION_ID, and reads the prefix <4> as the level "warning".
  if [ -n "${INVOCATION_ID-}" ]; then printf '<4>%s\n' "$2" >&2; else printf '%s\n' "$2" >&2; logger -t @NOTIFY_UNIT@ -- "$2" 2>/dev/null; fi
}
## fail TEXT: records a failed setup and exits. `exit` passes on the status of the comparison: 1 in a test, else 0.
fail() { report unready "$1"; [ "$how" != first ]; exit; }

## Defines `send FILE` and `check_login`, and `why`, which prints the reason after either has failed.
. ./send-alerts.sh

# finish: sends what waits, checks the login when that is due, and reports.
finish() {
  while [ -s "$run/unsent" ]; do
    # Discord takes 2000 characters at once, ntfy 4096 bytes.
    awk '{ size += length($0) + 1 } NR > 1 && size > 1800 { exit } { print }' "$run/unsent" >"$run/part"
    send "$run/part" || { report failed "The service for messages does not take any: $(why)."; exit 0; }
    tail -n "+$(($(wc -l <"$run/part") + 1))" "$run/unsent" >"$run/left" && mv -f "$run/left" "$run/unsent" || exit 1
    : >"$run/login"
    changed=yes
  done
  ## `$run/login` is empty after a success. The login is checked daily, or every 30 minutes after a failure.
  # The file has the error of the last check. Mail servers ban clients that fail to log in too often.
  if [ -s "$run/login" ]; then minutes=30; else minutes=1440; fi
  if [ -z "$(find "$run/login" -mmin -$minutes 2>/dev/null)" ]; then
    check_login && : >"$run/login" || printf 'The login to the alert service failed: %s.\n' "$(why)" >"$run/login"
  fi
  if [ -s "$run/login" ]; then report failed "$(cat "$run/login")"; else report ok "$1"; fi
  exit 0
}

. ../../../hosts/scripts/is-busy.sh
## A regular run is skipped while etcd-wizard is changing the cluster.
if [ "$how" = first ]; then changed=yes; elif is_busy; then exit 0; fi
## The setup test. Regular runs repeat it until a test message has been accepted.
# After a setup that failed it tries the same again: without a message that arrived nothing shows that it can write.
if [ "$how" = first ] || grep -q '^unready ' last 2>/dev/null; then
  for program_needed in curl openssl; do command -v $program_needed >/dev/null || fail "$program_needed is not installed there"; done
  . ../../../hosts/scripts/has-cron.sh
  has_cron || fail "No cron runs here, so nothing would be noticed. $(explain_cron)"
  ## `proof` identifies the destination and its secret. The test message is sent only if that differs from the last test.
  # Once for each way, and not again with each new version of this script.
  proof=$(printf '%s\n' "$service ${url-} ${topic-} ${to-} ${program-}" | cat - secret | cksum)
  # Earlier versions took a redirect for a delivery. For the other services the login check finds that.
  [ "$service" != webhook ] || proof="$proof 2xx"
  rm -f "$run/login"
  if [ "$(cat tested 2>/dev/null)" != "$proof" ]; then
    { printf "$say_test\n" "$me"; printf '%s\n' "$say_more"; } >"$run/test"
    send "$run/test" || fail "The test message could not be sent: $(why)."
    printf '%s\n' "$proof" | replace_file "$here/tested" 600
    : >"$run/login"
  fi
  changed=yes
  finish 'The way was tested.'
fi

. ../../../hosts/scripts/to-seconds.sh
. ../../../hosts/scripts/to-number.sh
. ../../../hosts/scripts/is-read-only.sh
. ./find-cause.sh
## ask ARGS: curl with this member's client certificate.
ask() { curl -q -g -s --noproxy '*' --cacert "$ca" --cert "$cert" --key "$key" "$@"; }
## Whether /health, with QUERY appended, says "health":"VALUE". VALUE is true or false.
# has_health URL QUERY VALUE
has_health() { case $(ask --max-time 3 "$1/health?serializable=true$2") in *'"health":"'$3*) ;; *) false ;; esac; }
## Prints NOSPACE or CORRUPT if the member is healthy but for that alarm, else a dash.
# find_alarm URL: etcd 3.4 does not name the alarm, but can be told to ignore it.
find_alarm() {
  if ! has_health "$1" '' false; then echo -
  elif has_health "$1" '&exclude=NOSPACE' true; then echo NOSPACE
  elif has_health "$1" '&exclude=NOSPACE&exclude=CORRUPT' true; then echo CORRUPT
  else echo -; fi
}
## Prints `member NAME RANK HAS_LEADER VERSION PERCENT_OF_QUOTA STARTED ALARM EXPIRY`, for the last awk program below.
# look NAME URL: a line about a member, as the judge below reads it.
look() {
  dates=$(timeout 5 openssl s_client -connect "${2#*//}" -cert "$cert" -key "$key" </dev/null 2>/dev/null | openssl x509 -noout -dates 2>/dev/null)
  end=${dates#*notAfter=} expiry=
  if [ -n "$dates" ]; then
    from=${dates%%notAfter=*} until=$(seconds "$end")
    from=$(seconds "${from#*=}")
    ## `expiry` is set if at most 30 days (2592000 s) and at most a quarter of the lifetime are left.
    # Certificates that live for hours or days are late in their last quarter.
    [ $((until - now)) -gt 2592000 ] || [ $(((until - now) * 4)) -gt $((until - from)) ] || expiry=$end
  fi
  ## curl appends a line with the HTTP status and the duration. Status 000 within 2 s counts as a refused connection, so the
  ## host is up (rank 1). A member that answers has rank 2, or 3 after 900 s of uptime.
  ## sprintf: mawk would print a time after 2038 as 2.2e+09.
  ask --max-time 10 -w '\n@ %{http_code} %{time_total}\n' "$2/metrics" |
    awk -v name="$1" -v now="$now" -v expiry="$expiry" -v alarm="$(find_alarm "$2")" '
      /^etcd_server_has_leader / { leader = $2 }
      /^etcd_server_version\{/ { split($0, quoted, "\""); if (quoted[2] ~ /^[0-9][0-9A-Za-z.+-]*$/) version = quoted[2] }
      /^etcd_mvcc_db_total_size_in_bytes / { size = $2 }
      /^etcd_server_quota_backend_bytes / { quota = $2 }
      /^process_start_time_seconds / { start = $2 }
      /^@ / { rank = $2 != "000" ? (now - start > 900 ? 3 : 2) : ($3 < 2) }
      END { print "member", name, rank + 0, leader + 0, (version == "" ? "-" : version), int(100 * size / (quota ? quota : size + 1)), sprintf("%.0f", int(start)), alarm, expiry }'
}
for member in $members; do look "${member%%=*}" "${member#*=}" >"$run/look.${member%%=*}" & done
wait

## Prints `own KIND NAME DETAIL` for each problem. Another job's file `last` begins with the line `STATE TIME TEXT`.
# own: problems that only this host can see.
own() {
  for folder in $folders; do
    # shellcheck disable=SC2046 # Splits the output into fields.
    set -- $(df -Pk "$folder" 2>/dev/null | tail -n 1)
    [ $# -ge 6 ] || continue
    [ "${5%\%}" -lt 90 ] || printf '%s\n' "own disk $me $folder: $5"
    ! is_read_only "$folder" || printf '%s\n' "own frozen $me $folder $(disk_cause)"
  done
  read -r state _ text <../renewal/last && [ "$state" = failed ] && printf '%s\n' "own renewal $me $text"
  ## The backup job's files. `every` is its interval in seconds and `copy_to` the target of its copies. `saved` and `copied`
  ## are the times of the last successes.
  [ -e ../snapshots/settings ] && (
    . ../snapshots/settings
    { read -r state at text; read -r _ saved _; } <../snapshots/last
    ## Before the first snapshot, the age counts from the last result, or from the file's time if that is lost.
    case $state in ok) saved=${saved:-$at} ;; failed | unready) ;; *) saved=${saved:-$(stat -c %Y ../snapshots/last)} ;; esac
    [ $((now - $(to_number "$saved"))) -le $((2 * every + @GRACE_SNAPSHOT@)) ] || printf '%s\n' "own snapshot $me $text"
    state= copied=
    { read -r _ state _ text; read -r _ copied _; } <../snapshots/copied
    ## Goes on only if copies are set up and the last one has failed. `exit` leaves just this subshell.
    case ${copy_to:+$state} in failed | unready) ;; *) exit ;; esac
    # Others may have copied for an interval before this host hears of it.
    [ $((now - $(to_number "$copied"))) -gt $((2 * every + @GRACE_COPY@)) ] || exit
    # A disk is at one host. Any other place fails for all of them, and one writes.
    case $copy_to in /*) kind=diskcopy ;; *) kind=copy ;; esac
    printf '%s\n' "own $kind $cluster $me: $text"
  )
} 2>/dev/null
own >"$run/own"
# For "etcd-wizard health", which does not run as root: without the line from the kernel's log.
if [ -s "$run/own" ] || [ -s "$run/disks" ]; then
  awk '$2 == "disk" { print "disk: full", $4, $5 } $2 == "frozen" { print "disk: read-only", $4 }' "$run/own" >"$run/disks.new" &&
    chmod 644 "$run/disks.new" && mv -f "$run/disks.new" "$run/disks" && chmod go+x "$run"
fi
{
  ## The log is searched for a cause unless this host's member is up (rank 2 or 3) and has a leader.
  grep -q '^member [^ ]* [23] 1 ' "$run/look.$me" || printf 'cause %s\n' "$(member_cause 2>/dev/null)"
  for member in $members; do cat "$run/look.${member%%=*}"; done
  cat "$run/own"
  printf '%s\n' "$faults"
  cat "$run/state"
} | awk -v me="$me" -v cluster="$cluster" -v now="$now" '@EVALUATE_ALERTS@' >"$run/judged"
grep '^state ' "$run/judged" >"$run/state"
if grep -q -E '^(begin|over) ' "$run/judged"; then
  ## `event` is `begin` or `over` for an alert about `name`, and `since` is when the problem began, in epoch seconds.
  grep -v '^state ' "$run/judged" | while read -r event kind name since detail; do
    ## For `works` and `stands` (no writes accepted), the remaining fields are just the list of responding members.
    case $event in
      works) printf "$say_works\n" "$kind${name:+ $name}${since:+ $since}${detail:+ $detail}"; continue ;;
      stands) printf "$say_stands\n" "${kind:--}${name:+ $name}${since:+ $since}${detail:+ $detail}"; continue ;;
    esac
    ## The generated cases set `say` to the text for this kind of alert, and `next` to the command that it recommends.
    case $kind in
@KIND_CASES@
      *) continue ;;
    esac
    said=$(printf "$say" "$name")
    if [ "$event" = begin ]; then printf '%s\n' "$said${detail:+ $detail}"; else printf "$say_over\n" "$said"; fi
    printf "$say_began\n" "$(date -d "@$since" '+%Y-%m-%d %H:%M')"
    [ "$event" != begin ] || printf "$say_next\n" "$next"
  done >>"$run/unsent"
  changed=yes
fi
finish 'It watches the cluster.'
