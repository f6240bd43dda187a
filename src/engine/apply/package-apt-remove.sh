## Removes the packages in the arguments with apt.
. ./package-apt.sh
apt remove -- "$@"
