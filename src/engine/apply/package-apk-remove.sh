## Removes the packages in the arguments with apk.
. ./package-alone.sh
relayed apk del --wait 300 "$@"
