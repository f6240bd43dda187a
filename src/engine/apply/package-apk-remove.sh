. ./package-alone.sh
relayed apk del --wait 300 "$@"
