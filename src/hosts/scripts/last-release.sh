## `last_release LOCK`: prints when a lock was last released there. Locks leave nothing behind, but a release sets the time of the folder
## `lock` beside them, which hosts have in /run. Prints nothing without that folder, or where `stat` has whole seconds only.

last_release() {
  moment=$(stat -c %y "${1%/*}/lock" 2>/dev/null)
  case $moment in *.000000000*) ;; *) printf %s "$moment" ;; esac
}
