. ./common.sh
halt
