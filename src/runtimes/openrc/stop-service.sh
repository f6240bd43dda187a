rc-service --ifexists -- "$1" stop
rc-update -q -a delete -- "$1"
rc-service --ifexists -- "$1" status >/dev/null 2>&1
[ $? -eq 3 ]
