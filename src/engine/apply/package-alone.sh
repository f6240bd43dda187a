## A lost connection must not interrupt the package manager: signals are ignored, and `relay` keeps reading its output. The present
## step is then finished and no new one begins. The next run's installation waits for it (flock): else this one's unmasking could let
## the default member start.
set -u
LC_ALL=C; export LC_ALL
trap '' HUP INT TERM
exec 3>&1
relay() { trap '' PIPE; while IFS= read -r line; do printf '%s\n' "$line" 2>/dev/null; done; }
relayed() { return "$({ { "$@" </dev/null 2>&1; printf '%s\n' $? >&4; } | relay >&3; } 4>&1)"; }
again=
[ "$1" != --reinstall ] || { again=$1; shift; }
listened() { (trap '' PIPE; printf '%s\n' "$1" >&3) 2>/dev/null; }
