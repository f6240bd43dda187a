## `last_release LOCK`: prints when this lock was last released, from which a run learns whether another one has run
## since its plan.
## A release leaves no file behind. Instead it touches the folder `lock` beside the lock file, that is, /run/lock.
## Prints nothing if that folder is missing, or if `stat` has only whole seconds.

last_release() {
  moment=$(stat -c %y "${1%/*}/lock" 2>/dev/null)
  case $moment in *.000000000*) ;; *) printf %s "$moment" ;; esac
}
