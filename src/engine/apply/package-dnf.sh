. ./package-alone.sh

dnf=$(command -v dnf || command -v dnf5 || command -v yum)
exec 9<"$dnf"
flock 9
