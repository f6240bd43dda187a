## Stops the member's OpenRC service. common.sh describes the arguments.
. ./common.sh
halt
