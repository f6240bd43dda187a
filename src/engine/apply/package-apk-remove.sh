## Removes the packages in the arguments with apk.
. ./package-alone.sh
## `relayed` (package-alone.sh) runs the command to its end even if the connection is lost.
relayed apk del --wait 300 "$@"
