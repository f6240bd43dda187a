. ./shell-helpers.sh
. ./send-config.sh
printf '@etcd-wizard-facts\n'
say folder "$PWD"
say clock "$(date +%s)"
[ $# -eq 0 ] || send_config "$1"
say end ''
