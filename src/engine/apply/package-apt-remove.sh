## Removes the packages in the arguments with apt.
. ./package-apt.sh
## `apt` is a function of package-apt.sh: it asks nothing, and waits for apt's locks.
apt remove -- "$@"
