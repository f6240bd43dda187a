## Stops the OpenRC service $1, which is not ours, and removes it from all runlevels. Succeeds if it is then stopped
## (status 3).
rc-service --ifexists -- "$1" stop
rc-update -q -a delete -- "$1"
rc-service --ifexists -- "$1" status >/dev/null 2>&1
[ $? -eq 3 ]
