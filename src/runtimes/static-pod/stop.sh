. ./common.sh
out
