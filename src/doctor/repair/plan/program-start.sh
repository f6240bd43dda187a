## Starts or restarts a repaired client. If it does not stay running, the undo scripts in the arguments, if any, put its previous files back.
## program-service.sh defines the functions and describes the variables; SAY_LOG tells the user where the log is.
. ./program-service.sh
restart && exit 0
if [ $# -gt 0 ]; then go_back "$@"; else say "$SAY_EXITED"; fi
say "$SAY_LOG"
exit 1
