## Stops a static pod member by moving its manifest out of the kubelet's folder. common.sh describes the arguments.
. ./common.sh
out
