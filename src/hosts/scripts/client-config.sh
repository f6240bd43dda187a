## Reports a client's configuration file ($1, optional) without its private keys, and the working directory and clock of
## its host.
. ./shell-helpers.sh
. ./send-config.sh
printf '@etcd-wizard-facts\n'
say folder "$PWD"
say clock "$(date +%s)"
[ $# -eq 0 ] || send_config "$1"
say end ''
