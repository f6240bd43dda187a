## The common start of the dnf scripts: finds dnf, and waits until an earlier run's script has ended.
. ./package-alone.sh

dnf=$(command -v dnf || command -v dnf5 || command -v yum)
## The dnf program itself serves as the lock file. The lock is held until this script ends.
exec 9<"$dnf"
flock 9
