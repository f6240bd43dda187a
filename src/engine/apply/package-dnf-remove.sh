## Removes the packages in the arguments with dnf.
. ./package-dnf.sh
## `relayed` (package-alone.sh) runs the command to its end even if the connection is lost.
relayed "$dnf" -y remove "$@"
