## Takes, refreshes or releases a host's lock (see hosts/lock.ts).
## Arguments: the action, the lock's path, and for `take` optionally the id of an ended run, whose lock may be replaced.
## Input, on a line each: the cluster, the owner, the run's id, and the seconds after which a lock is stale.
## Exits with 2 if another run holds the lock, and with 3 if it cannot be written.
##
## The lock is a file with one line: `RUN TIME CLUSTER OWNER`, separated by tabs. It is written to a temporary file and
## linked into place, because link(2) is atomic, fails if the lock exists, and never leaves an empty one. Only its own
## run may refresh or release it. A refresh only touches the file, so that a late one cannot recreate a released lock.
. ./last-release.sh

set -u
umask 022
LC_ALL=C; export LC_ALL
TAB='	'
lock=$2
## `gone` is the id of the ended run, and `own` is this run's temporary file.
gone=${3-}
read -r cluster
read -r who
read -r run
read -r stale
own=$lock.$run
# holder FILE: reads a lock; an invalid one counts as very old.
holder() {
  ## The four fields: the holder's run id, the time it took the lock, its cluster and its owner. `since` is the last
  ## refresh.
  held= taken= theirs= name=
  { IFS=$TAB read -r held taken theirs name <"$1"; } 2>/dev/null
  case $taken in '' | *[!0-9]*) since=0 ;; *) since=$(stat -c %Y -- "$1" 2>/dev/null || echo 0) ;; esac
  age=$((now - since))
}
# A time in the future is from before the clock was corrected.
## `fresh`: true if the lock just read is still valid: its run is not known to have ended, and it is not stale.
fresh() { { [ -z "$gone" ] || [ "$held" != "$gone" ]; } && [ "$age" -lt "$stale" ] && [ "$age" -gt "-$stale" ]; }
## `tell STATE`: prints `STATE AGE CLUSTER OWNER RUN` for the lock just read, with its age in seconds. STATE is `held`
## (by another run), `stale` (and replaced by this run) or `lost` (no longer held by this run).
tell() { printf '%s\t%s\t%s\t%s\t%s\n' "$1" "$age" "$theirs" "$name" "$held"; }
refuse() {
  rm -f -- "$own"
  tell held
  exit 2
}
case $1 in
  take | refresh) now=$(date +%s); now=${now%%[!0-9]*} ;;
  # Ages do not count.
  release) now=0 ;;
esac
case $1 in
  take)
    rm -f -- "$own"
    printf '%s\t%s\t%s\t%s\n' "$run" "$now" "$cluster" "$who" >"$own" || exit 3
    if ! ln -- "$own" "$lock" 2>/dev/null; then
      if [ ! -e "$lock" ] && [ ! -h "$lock" ]; then
        # No other lock caused the failure: print the error.
        ln -- "$own" "$lock" || { rm -f -- "$own"; exit 3; }
      else
        holder "$lock"
        fresh && refuse
        # Of several runs that replace a stale lock, one gets the guard, and replaces the lock without a gap.
        ## The guard is a second lock, held only during the replacement. `seen` identifies the stale lock.
        guard=$lock.takeover
        seen=$held:$since
        if ! ln -- "$own" "$guard" 2>/dev/null; then
          ## Another run is replacing the lock. A guard that a dead run has left is removed for the next attempt.
          holder "$guard"
          fresh || rm -f -- "$guard"
          refuse
        fi
        holder "$lock"
        ## The lock is replaced only if nobody has taken or refreshed it meanwhile. If it is gone, it is taken as usual.
        if [ -e "$lock" ] && [ "$held:$since" = "$seen" ]; then
          tell stale
          mv -f -- "$own" "$lock" || { rm -f -- "$own" "$guard"; exit 3; }
        elif ! ln -- "$own" "$lock" 2>/dev/null; then
          rm -f -- "$guard"
          refuse
        fi
        rm -f -- "$guard"
      fi
    fi
    rm -f -- "$own"
    ## This run now has the lock. The line reports when an earlier run last released it.
    printf 'released\t%s\n' "$(last_release "$lock")"
    ;;
  refresh)
    holder "$lock"
    [ "$held" = "$run" ] || { tell lost; exit 2; }
    touch -c -- "$lock" || exit 3
    ;;
  release)
    holder "$lock"
    [ "$held" = "$run" ] || exec rm -f -- "$own"
    # In this order: whoever gets the lock next sees it.
    ## The modification time of /run/lock records the release: see last-release.sh.
    touch -c -- "${lock%/*}/lock" 2>/dev/null
    rm -f -- "$own" "$lock"
    ;;
esac
