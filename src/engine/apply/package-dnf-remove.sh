## Removes the packages in the arguments with dnf.
. ./package-dnf.sh
relayed "$dnf" -y remove "$@"
