## Runs a member of the sandbox ($@), and stops it when standard input closes. etcd-wizard holds the other end of that
## pipe and never writes to it. So however the wizard ends, even by kill -9, the pipe closes and etcd stops. The watcher
## waits in a shell built-in, so that no process is left behind.
## Descriptor 3 keeps the pipe for the watcher, because a background job gets /dev/null as its standard input.
exec 3<&0
"$@" </dev/null 3<&- &
child=$!
echo $child >etcd.pid
## The watcher: `read` returns when the pipe closes. etcd then has five seconds to stop.
( read -r _ <&3; kill -TERM $child; sleep 5; kill -KILL $child ) >/dev/null 2>&1 &
watcher=$!
exec 3<&-
wait $child
code=$?
kill $watcher 2>/dev/null
exit $code
