## Decides which alerts begin or end. watch.sh runs it on every host, and sets `me` (the member name of this host),
## `cluster` and `now` (epoch seconds). watch-evaluate.ts describes the input and output lines, and the ranks.
## The id of a problem is "KIND NAME". Lines with two hash marks, like this one, do not reach the hosts.
## `speaker` is the host that sends new alerts about the cluster: the first one with the highest rank.

BEGIN { speaker = me }
## Records that this run has found the problem.
function find(id, detail) { if (!(id in found)) order[++count] = id; found[id] = detail }
# Who reports the recovery: the host that sent the alert, or another one that has been up since.
function closer(id,  i) {
  if (rank[writer[id]] > 1 && started[writer[id]] <= since[id]) return writer[id]
  for (i = 1; i <= members; i++) if (rank[names[i]] > 1 && started[names[i]] <= since[id]) return names[i]
  return speaker
}
# A worse problem hides this one, which is no recovery.
function isHidden(kind, name) {
  if (kind == "isolated") return !led || rank[name] < 2
  if (kind == "full" || kind == "corrupt") return !led || alarm["CORRUPT"]
  return kind == "space" && (up == "" || isFull)
}
function isKind(word) { return word ~ /^(@ALERT_KINDS@)$/ }
## Joins the fields of the line, starting with field number `from`.
function rest(from,  text, i) { for (i = from; i <= NF; i++) text = text (i > from ? " " : "") $i; return text }
$1 == "cause" { cause[me] = rest(2) }
## member NAME RANK HAS_LEADER VERSION PERCENT STARTED ALARM EXPIRY. EXPIRY is present only if it is near.
## `up` lists the members that answer, `serving` those of them that have a leader, and `led` counts the latter.
$1 == "member" {
  rank[$2] = $3; started[$2] = $7; names[++members] = $2
  if ($3 > best) { best = $3; speaker = $2 }
  if (NF > 8) find("expiry " $2, rest(9))
  if ($3 < 2) { find("down " $2, cause[$2]); next }
  up = up (up == "" ? "" : ", ") $2; alarm[$8] = 1
  if ($4) serving = serving (led++ ? ", " : "") $2; else leaderless[$2] = 1
  if ($6 > percent) percent = $6
  split($5, version, "."); versions[$5] = version[1] "." version[2]; patch[$5] = version[3]
}
$1 == "own" && isKind($2) { find($2 " " $3, rest(4)) }
## fault MINOR FIRST FIXED SOURCE. FIRST and FIXED are patch numbers, and FIXED is "-" if there is no fix.
$1 == "fault" {
  for (each in versions)
    if (versions[each] == $2 && patch[each] >= $3 && ($4 == "-" || patch[each] < $4) && !(("fault " each) in found)) find("fault " each, $5)
}
## state KIND NAME LEVEL CALM NEED WRITER SINCE, as the previous run printed it.
## - level: until the alert is sent, it rises with each check that finds the problem, and falls with each other one.
## - calm: the checks in a row without the problem. The alert is over when it reaches `need`.
## - writer: the host that sent the alert, or "-" while no alert is open.
$1 == "state" && NF == 8 && isKind($2) && ($4 $5 $6 $8) ~ /^[0-9]+$/ {
  id = $2 " " $3; known[id] = ++states; level[id] = $4; calm[id] = $5; need[id] = $6; writer[id] = $7; since[id] = $8; ids[states] = id
}
END {
  if (!led) find("quorum " cluster, cause[me])
  else for (i = 1; i <= members; i++) if (names[i] in leaderless) find("isolated " names[i], cause[names[i]])
  # The alarm is raised a little below the quota, and stays after the database has shrunk.
  isFull = alarm["NOSPACE"] || percent >= 100
  if (isFull) find("full " cluster)
  else if (percent >= 80) find("space " cluster, percent " %")
  if (alarm["CORRUPT"]) find("corrupt " cluster)
  for (i = 1; i <= count; i++) if (!(order[i] in known)) { id = order[i]; ids[++states] = id; level[id] = calm[id] = 0; need[id] = 3; writer[id] = "-"; since[id] = now }
  for (i = 1; i <= states; i++) {
    id = ids[i]; split(id, part, " "); kind = part[1]
    ofMember = kind == "down" || kind == "isolated"
    # No member any more.
    if ((ofMember || kind == "expiry") && !(part[2] in rank)) continue
    ## Only this host can see these kinds, so it reports them itself.
    isOwn = index(" disk frozen snapshot renewal diskcopy ", " " kind " ")
    if (id in found) {
      calm[id] = 0
      if (writer[id] == "-" && ++level[id] >= 3) {
        writer[id] = isOwn ? me : speaker
        # Only the affected host has the cause, so it sends an alert too.
        if (writer[id] == me || (ofMember && found[id] != "")) print "begin", id, since[id], found[id]
      }
    } else if (!isHidden(kind, part[2])) {
      calm[id]++
      if (writer[id] == "-" && level[id] > 0) level[id]--
      if (writer[id] != "-" && calm[id] >= need[id]) {
        if (isOwn || closer(id) == me) print "over", id, since[id]
        writer[id] = "-"; level[id] = 0; if (need[id] < 96) need[id] *= 2
      }
      ## Forgets the problem. One whose `need` was raised is kept for 720 calm checks, a day, in case it returns.
      if (writer[id] == "-" && level[id] == 0 && (need[id] == 3 || calm[id] > 720)) continue
    }
    if (writer[id] == "-" && level[id] == 1 && calm[id] == 0) since[id] = now
    print "state", id, level[id], calm[id], need[id], writer[id], since[id]
  }
  ## "works": the cluster accepts writes. "stands": it does not.
  standing = led && !isFull && !alarm["CORRUPT"] ? "works" : "stands"
  print standing, (led ? serving : up)
}
