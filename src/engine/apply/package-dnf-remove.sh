. ./package-dnf.sh
relayed "$dnf" -y remove "$@"
