/** Hosts that watch each other, and write to the owner of the cluster. */
import { GRACE, NOTIFY } from '../../etcd/host-timers.ts';
import { ROOT_ONLY } from './programs.ts';
import { IS_BUSY, TO_SECONDS } from './renewal.ts';
import { HAS_CRON } from './snapshot-timer.ts';
import { TO_NUMBER } from './to-number.ts';

/** Each has `say_KIND` and `next_KIND` in the settings. */
const KINDS = 'down quorum space expiry fault disk frozen snapshot copy diskcopy renewal'.split(' ');

/**
 * Every host draws the same conclusions from what it sees, so that they need not talk to each other: the first healthy host writes, and all
 * others note that it did. Input, by the first word of a line:
 * - `member NAME RANK HAS_LEADER VERSION PERCENT STARTED EXPIRY`, in the order of the profile. Rank 3: up for a quarter of an hour, and so aware of
 *   what was written before; 2: up; 1: its host answers; 0: silent
 * - `own KIND NAME DETAIL`: a problem that this host finds on itself; of kind `copy` all hosts find the same
 * - `fault MINOR FIRST MENDED SOURCE`: releases of etcd with a grave fault
 * - `state KIND NAME LEVEL CALM NEED WRITER SINCE`: what was known before. A problem is reported once its level is 3, and over after NEED
 *   quiet checks in a row, which double with each return, so that a host that comes and goes is reported a few times a day at most
 *
 * Output: new lines of state; `begin` and `over` with what this host has to write; and `works` or `stands` with the members that answer.
 */
const JUDGE = `
function find(id, detail) { if (!(id in found)) order[++count] = id; found[id] = detail }
# Who says that it is over: the one who wrote, or another one who has been there all the time.
function closer(id,  i) {
  if (rank[writer[id]] > 1 && started[writer[id]] <= since[id]) return writer[id]
  for (i = 1; i <= members; i++) if (rank[names[i]] > 1 && started[names[i]] <= since[id]) return names[i]
  return speaker
}
function isKind(word) { return word ~ /^(${KINDS.join('|')})$/ }
function rest(from,  text, i) { for (i = from; i <= NF; i++) text = text (i > from ? " " : "") $i; return text }
$1 == "member" {
  rank[$2] = $3; started[$2] = $7; names[++members] = $2
  if ($3 > best) { best = $3; speaker = $2 }
  if (NF > 7) find("expiry " $2, rest(8))
  if ($3 < 2) { find("down " $2); next }
  up = up (up == "" ? "" : ", ") $2; led += $4
  if ($6 >= 80 && $6 > full) full = $6
  split($5, version, "."); versions[$5] = version[1] "." version[2]; patch[$5] = version[3]
}
$1 == "own" && isKind($2) { find($2 " " $3, rest(4)) }
$1 == "fault" {
  for (each in versions)
    if (versions[each] == $2 && patch[each] >= $3 && ($4 == "-" || patch[each] < $4) && !(("fault " each) in found)) find("fault " each, $5)
}
$1 == "state" && NF == 8 && isKind($2) && ($4 $5 $6 $8) ~ /^[0-9]+$/ {
  id = $2 " " $3; known[id] = ++states; level[id] = $4; calm[id] = $5; need[id] = $6; writer[id] = $7; since[id] = $8; ids[states] = id
}
END {
  if (!led) find("quorum " cluster)
  if (full) find("space " cluster, full " %")
  for (i = 1; i <= count; i++) if (!(order[i] in known)) { id = order[i]; ids[++states] = id; level[id] = calm[id] = 0; need[id] = 3; writer[id] = "-"; since[id] = now }
  for (i = 1; i <= states; i++) {
    id = ids[i]; split(id, part, " "); kind = part[1]
    # No member any more.
    if ((kind == "down" || kind == "expiry") && !(part[2] in rank)) continue
    isOwn = index(" disk frozen snapshot renewal diskcopy ", " " kind " ")
    if (id in found) {
      calm[id] = 0
      if (writer[id] == "-" && ++level[id] >= 3) { writer[id] = isOwn ? me : speaker; if (writer[id] == me) print "begin", id, since[id], found[id] }
    } else {
      calm[id]++
      if (writer[id] == "-" && level[id] > 0) level[id]--
      if (writer[id] != "-" && calm[id] >= need[id]) {
        if (isOwn || closer(id) == me) print "over", id, since[id]
        writer[id] = "-"; level[id] = 0; if (need[id] < 96) need[id] *= 2
      }
      if (writer[id] == "-" && level[id] == 0 && (need[id] == 3 || calm[id] > 720)) continue
    }
    if (writer[id] == "-" && level[id] == 1 && calm[id] == 0) since[id] = now
    print "state", id, level[id], calm[id], need[id], writer[id], since[id]
  }
  standing = led ? "works" : "stands"
  print standing, up
}`;

/**
 * Reads shell variables from `settings` in its folder, and the service's password, token or address from `secret`. Its last result stays in
 * `last`, which every user of the host can read, as the other timers have it. The timer starts it every two minutes, and each run ends
 * within one. With the argument `first` it proves that the host can write.
 */
export const WATCH_SCRIPT = `#!/bin/sh
# Written by etcd-wizard. Looks after the members of this host's cluster, and writes to its owner when one needs help.
set -u
umask 077
LC_ALL=C; export LC_ALL
PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/bin; export PATH
cd ${NOTIFY.folder} || exit 1
. ./settings
here=$PWD how=\${1-} now=$(date +%s)
# In memory: a full or broken disk must not keep the host from writing, and an SD card has only so many writes.
run=${NOTIFY.memory}
mkdir -p "$run"
for file in state unsent; do [ -e "$run/$file" ] || cat "$file" >"$run/$file" 2>/dev/null; done

# report STATE TEXT: for etcd-wizard and for the journal. Copies outlive a boot.
report() {
  [ -n "\${changed-}" ] || [ -z "$(find last -mmin -55 2>/dev/null)" ] || ! grep -q "^$1 " last || return 0
  printf '%s %s %s\\n' "$1" "$now" "$2" >"$run/last"
  for file in state unsent last; do cat "$run/$file" >"$file.new" && mv -f "$file.new" "$file"; done 2>/dev/null
  chmod 644 last
  [ "$1" != ok ] || return 0
  if [ -n "\${INVOCATION_ID-}" ]; then printf '<4>%s\\n' "$2" >&2; else printf '%s\\n' "$2" >&2; logger -t ${NOTIFY.unit} -- "$2" 2>/dev/null; fi
}
fail() { report unready "$1"; [ "$how" != first ]; exit; }

${ROOT_ONLY}
escape() { tr -d '\\000-\\011\\013-\\037' | sed 's/["\\\\]/\\\\&/g'; }
json() { escape | awk '{ printf "%s%s", between, $0; between = "\\\\n" }'; }
# post SETTINGS WORDS...: what is secret goes through standard input, since every user can see arguments.
post() {
  settings=$1; shift
  printf '%s\\n' "$settings" | curl -q -K - -g -sS -f --max-time 25 -o /dev/null "$@" 2>"$run/errors"
}
# answers URL: whether its server answers anything. One that hangs takes each message all the same, and would deliver them all in the end.
answers() {
  printf 'url = "%s"\\n' "$(printf %s "$1" | sed 's|^\\([a-z]*://[^/?]*\\).*|\\1/|')" |
    curl -q -K - -g -sS --max-time 10 -o /dev/null 2>"$run/errors"
}
# send FILE: its first line is the title.
send() {
  title="$cluster: $(head -n 1 "$1")"
  secret=$(escape <secret)
  bearer=\${secret:+"header = \\"Authorization: Bearer $secret\\""}
  tail -n +2 "$1" >"$run/rest"
  subject=$(printf %s "$title" | json) text=$(json <"$run/rest")
  case $service in
    ntfy) printf '{"topic":"%s","title":"%s","message":"%s"}' "$topic" "$subject" "$text" ;;
    matrix) printf '{"msgtype":"m.text","body":"%s\\\\n%s"}' "$subject" "$text" ;;
    # Slack and its kind read text, Discord reads content.
    webhook) printf '{"cluster":"%s","title":"%s","text":"%s","content":"%s"}' "$cluster" "$subject" "$subject\\\\n$text" "$subject\\\\n$text" ;;
    mail)
      printf 'From: %s\\nTo: %s\\nDate: %s\\nMessage-ID: <%s.%s@%s>\\nSubject: =?UTF-8?B?%s?=\\n' "$from" "$to" \\
        "$(date '+%a, %d %b %Y %H:%M:%S %z')" "$now" $$ "$me.$cluster" "$(printf %s "$title" | base64 | tr -d '\\n')"
      printf 'MIME-Version: 1.0\\nContent-Type: text/plain; charset=utf-8\\nContent-Transfer-Encoding: base64\\n\\n'
      base64 <"$run/rest" ;;
  esac >"$run/body"
  case $service in
    ntfy | webhook) [ "$service" = ntfy ] || bearer="url = \\"$secret\\""
      answers "\${url:-$secret}" && post "$bearer" -H 'Content-Type: application/json' --data-binary "@$run/body" \${url:+"$url"} ;;
    # The server ignores a message that it has already, should its answer have been lost.
    matrix) answers "$url" && post "$bearer" -X PUT --data-binary "@$run/body" "$url/$(cksum <"$run/body" | tr ' ' -)" ;;
    # The path is the name by which curl greets the server: as mail programs do, whose hosts have none in public.
    mail) post "\${login:+"user = \\"$(printf %s "$login" | escape):$secret\\""}" --crlf $encryption --mail-from "$from" --mail-rcpt "$to" -T "$run/body" "$url/[127.0.0.1]" ;;
    command)
      root_only "$program" || { printf '%s is missing, or others than root can replace it\\n' "$program" >"$run/errors"; return 1; }
      timeout 25 "$real" "$title" <"$run/rest" >/dev/null 2>"$run/errors" ;;
  esac
}
why() { grep . "$run/errors" | tail -n 1 | cut -c 1-300; }

${IS_BUSY}
if [ "$how" = first ]; then changed=yes; elif is_busy; then exit 0; fi
# After a setup that failed it tries the same again: without a message that arrived nothing shows that it can write.
if [ "$how" = first ] || grep -q '^unready ' last 2>/dev/null; then
  for program_needed in curl openssl; do command -v $program_needed >/dev/null || fail "$program_needed is not installed there"; done
  ${HAS_CRON}
  has_cron || fail 'No cron runs here, so nothing would be noticed. On Alpine: rc-update add crond; rc-service crond start'
  # Once for each way, and not again with each new version of this script.
  proof=$(printf '%s\\n' "$service \${url-} \${topic-} \${to-} \${program-}" | cat - secret | cksum)
  if [ "$(cat tested 2>/dev/null)" != "$proof" ]; then
    { printf "$say_test\\n" "$me"; printf '%s\\n' "$say_more"; } >"$run/test"
    send "$run/test" || fail "The test message could not be sent: $(why)."
    printf '%s\\n' "$proof" >tested
  fi
  changed=yes
  report ok 'The way was tested.'
  exit 0
fi

${TO_SECONDS}
${TO_NUMBER}
# look NAME URL: a line about a member, as the judge below reads it.
look() {
  dates=$(timeout 5 openssl s_client -connect "\${2#*//}" -cert "$cert" -key "$key" </dev/null 2>/dev/null | openssl x509 -noout -dates 2>/dev/null)
  end=\${dates#*notAfter=} expiry=
  if [ -n "$dates" ]; then
    from=\${dates%%notAfter=*} until=$(seconds "$end")
    from=$(seconds "\${from#*=}")
    # Certificates that live for hours or days are late in their last quarter.
    [ $((until - now)) -gt 2592000 ] || [ $(((until - now) * 4)) -gt $((until - from)) ] || expiry=$end
  fi
  curl -q -g -s --noproxy '*' --max-time 10 --cacert "$ca" --cert "$cert" --key "$key" -w '\\n@ %{http_code} %{time_total}\\n' "$2/metrics" |
    awk -v name="$1" -v now="$now" -v expiry="$expiry" '
      /^etcd_server_has_leader / { leader = $2 }
      /^etcd_server_version\\{/ { split($0, quoted, "\\""); if (quoted[2] ~ /^[0-9][0-9A-Za-z.+-]*$/) version = quoted[2] }
      /^etcd_mvcc_db_total_size_in_bytes / { size = $2 }
      /^etcd_server_quota_backend_bytes / { quota = $2 }
      /^process_start_time_seconds / { start = $2 }
      /^@ / { rank = $2 != "000" ? (now - start > 900 ? 3 : 2) : ($3 < 2) }
      END { print "member", name, rank + 0, leader + 0, (version == "" ? "-" : version), int(100 * size / (quota ? quota : size + 1)), int(start), expiry }'
}
for member in $members; do look "\${member%%=*}" "\${member#*=}" >"$run/look.\${member%%=*}" & done
wait

# own: problems that only this host can see.
own() {
  for folder in $folders; do
    set -- $(df -Pk "$folder" 2>/dev/null | tail -n 1)
    [ $# -ge 6 ] || continue
    [ "\${5%\\%}" -lt 90 ] || printf '%s\\n' "own disk $me $folder: $5"
    # Of the nearest mount point. This unit has its own ones, where all else is read-only.
    ! awk -v at="$folder/" 'index(at, $2 == "/" ? $2 : $2 "/") == 1 && length($2) >= best { best = length($2); options = $4 }
      END { exit options !~ /^ro(,|$)/ }' /proc/mounts || printf '%s\\n' "own frozen $me $folder"
  done
  read -r state _ text <../renewal/last && [ "$state" = failed ] && printf '%s\\n' "own renewal $me $text"
  [ -e ../snapshots/settings ] && (
    . ../snapshots/settings
    { read -r state at text; read -r _ saved _; } <../snapshots/last
    [ "$state" != ok ] || saved=\${saved:-$at}
    [ $((now - $(to_number "$saved"))) -le $((2 * every + ${GRACE.snapshot})) ] || printf '%s\\n' "own snapshot $me $text"
    state= copied=
    { read -r _ state _ text; read -r _ copied _; } <../snapshots/copied
    case \${copy_to:+$state} in failed | unready) ;; *) exit ;; esac
    # Others may have copied for an interval before this host hears of it.
    [ $((now - $(to_number "$copied"))) -gt $((2 * every + ${GRACE.copy})) ] || exit
    # A disk is at one host. Any other place fails for all of them, and one writes.
    case $copy_to in /*) kind=diskcopy ;; *) kind=copy ;; esac
    printf '%s\\n' "own $kind $cluster $me: $text"
  )
} 2>/dev/null
{
  for member in $members; do cat "$run/look.\${member%%=*}"; done
  own
  printf '%s\\n' "$faults"
  cat "$run/state"
} | awk -v me="$me" -v cluster="$cluster" -v now="$now" '
BEGIN { speaker = me }${JUDGE}' >"$run/judged"
grep '^state ' "$run/judged" >"$run/state"
if grep -q -E '^(begin|over) ' "$run/judged"; then
  grep -v '^state ' "$run/judged" | while read -r event kind name since detail; do
    case $event in
      works) printf "$say_works\\n" "$kind\${name:+ $name}\${since:+ $since}\${detail:+ $detail}"; continue ;;
      stands) printf "$say_stands\\n" "\${kind:--}\${name:+ $name}\${since:+ $since}\${detail:+ $detail}"; continue ;;
    esac
    case $kind in
${KINDS.map((kind) => `      ${kind}) say=$say_${kind} next=$next_${kind} ;;`).join('\n')}
      *) continue ;;
    esac
    said=$(printf "$say" "$name")
    if [ "$event" = begin ]; then printf '%s\\n' "$said\${detail:+ $detail}"; else printf "$say_over\\n" "$said"; fi
    printf "$say_began\\n" "$(date -d "@$since" '+%Y-%m-%d %H:%M')"
    [ "$event" != begin ] || printf "$say_next\\n" "$next"
  done >>"$run/unsent"
  changed=yes
fi
while [ -s "$run/unsent" ]; do
  # Discord takes 2000 characters at once, ntfy 4096 bytes.
  awk '{ size += length($0) + 1 } NR > 1 && size > 1800 { exit } { print }' "$run/unsent" >"$run/part"
  send "$run/part" || { report failed "The service for messages does not take any: $(why)."; exit 0; }
  tail -n "+$(($(wc -l <"$run/part") + 1))" "$run/unsent" >"$run/left" && mv -f "$run/left" "$run/unsent" || exit 1
  changed=yes
done
report ok 'It watches the cluster.'
`;
