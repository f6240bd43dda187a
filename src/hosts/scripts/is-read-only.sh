## `is_read_only FOLDER`: its file system is mounted read-only, or has stopped accepting writes after an error. Writes nothing.
##
## Since Linux 6.12 a damaged ext4 keeps the option `rw`. 6.15 adds `emergency_ro`; before that, only a failing fsync shows it.
is_read_only() (
  real=$1
  ! cd -P -- "$1" 2>/dev/null || real=$PWD
  # The deepest mount point counts, and of several on one point the last.
  AT=$real/ awk '{ gsub(/\\040/, " ", $2) }
    index(ENVIRON["AT"], $2 == "/" ? $2 : $2 "/") == 1 && length($2) >= best { best = length($2); options = $4 }
    END { exit options !~ /(^|,)(ro|emergency_ro)(,|$)/ }' /proc/mounts && exit
  case $(LC_ALL=C sync -- "$real" 2>&1) in *'Read-only file system' | *'Input/output error' | *'I/O error') ;; *) exit 1 ;; esac
)
