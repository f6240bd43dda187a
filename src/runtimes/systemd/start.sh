## Starts the member's unit. $1: `start` or `restart`. $2: the unit. Then the folders for a first start. It removes
## the drop-in that an interrupted package installation may have left, reloads changed units, and resets a failed state.
. ../start-check/allow-first-start.sh
(shift 2; allow_first_start "$@") || exit
rm -f @REFUSAL@
state=$(systemctl show -p ActiveState -p NeedDaemonReload -- "$2")
case $state in *NeedDaemonReload=no*) ;; *) systemctl daemon-reload ;; esac
case $state in *=inactive* | *=active*) ;; *) systemctl reset-failed -- "$2" 2>/dev/null ;; esac
## A unit that is neither inactive nor failed is restarted instead: `start` would only join an attempt in progress,
## which has read the previous settings.
case $state in *=inactive* | *=failed*) ;; *) set -- restart "$2" ;; esac
exec systemctl "$1" -- "$2"
