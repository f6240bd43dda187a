## Runs a command ($@) and stops it when standard input closes. This program holds the other end of that pipe and never writes:
## however it ends, kill -9 included, the pipe closes. The reader is a shell built-in, so no process is left behind.
exec 3<&0
"$@" </dev/null 3<&- &
child=$!
echo $child >etcd.pid
( read -r _ <&3; kill -TERM $child; sleep 5; kill -KILL $child ) >/dev/null 2>&1 &
watcher=$!
exec 3<&-
wait $child
code=$?
kill $watcher 2>/dev/null
exit $code
