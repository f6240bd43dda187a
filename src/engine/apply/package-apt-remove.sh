. ./package-apt.sh
apt remove -- "$@"
