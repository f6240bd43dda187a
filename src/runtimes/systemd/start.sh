rm -f @REFUSAL@
state=$(systemctl show -p ActiveState -p NeedDaemonReload -- "$2")
case $state in *NeedDaemonReload=no*) ;; *) systemctl daemon-reload ;; esac
case $state in *=inactive* | *=active*) ;; *) systemctl reset-failed -- "$2" 2>/dev/null ;; esac
exec systemctl "$1" -- "$2"
