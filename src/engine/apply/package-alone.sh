## The common start of all package scripts. A lost SSH connection must not interrupt the package manager, so signals are ignored.
## `relayed COMMAND` runs a command and returns its status. It keeps reading the output even if that can no longer be passed on.
## `listened TEXT` prints a line, and fails if the connection is gone. So the current step is finished, and no new one begins.
## `again` is set if the first argument is --reinstall.
## With apt and dnf, the next run waits for this one (flock). Otherwise this script could unmask etcd.service (see package-hold.sh)
## during the next installation, and the package would start its default member.
set -u
LC_ALL=C; export LC_ALL
trap '' HUP INT TERM
## Descriptor 3 is the real standard output. In `relayed`, descriptor 4 carries the command's exit status past the pipe.
exec 3>&1
relay() { trap '' PIPE; while IFS= read -r line; do printf '%s\n' "$line" 2>/dev/null; done; }
relayed() { return "$({ { "$@" </dev/null 2>&1; printf '%s\n' $? >&4; } | relay >&3; } 4>&1)"; }
again=
[ "$1" != --reinstall ] || { again=$1; shift; }
listened() { (trap '' PIPE; printf '%s\n' "$1" >&3) 2>/dev/null; }
