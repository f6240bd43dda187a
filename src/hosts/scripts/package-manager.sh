## Part of the facts script, whose functions and variables it uses.
## Sets `manager`, `architecture` and for dnf its command `dnf` (dnf 4 or 5, or yum). Fedora and Alpine can have dpkg installed and Debian
## dnf: then the distribution's family decides. For apt, package-of-etcd.sh reports the architecture: it is that of the package dpkg.

architecture= manager=none
dnf=$(command -v dnf || command -v dnf5 || command -v yum)
## `distribution` has ID and ID_LIKE from os-release. The pattern `?*-` requires that a dnf command was found.
case $dnf-$distribution in
  *-*alpine*) has apk && manager=apk ;;
  ?*-*fedora* | ?*-*rhel* | ?*-*centos*) manager=dnf ;;
esac
if [ "$manager" = dnf ]; then :
elif [ "$manager" != apk ] && has dpkg; then manager=apt
elif has apk; then manager=apk; architecture=$(apk --print-arch 2>/dev/null)
elif [ -n "$dnf" ]; then manager=dnf; fi
say package "$manager" "$architecture"
