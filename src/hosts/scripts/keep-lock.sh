keep_lock() { { IFS='	' read -r lock_held lock_rest <"$lock_path"; } 2>/dev/null; [ "$lock_held" = "$lock_run" ]; }
lock_path=$1 lock_run=$2 lock_held=; shift 2; keep_lock || exit @LOCK_LOST@
