## Part of the facts script: detects that cloud-init rewrites /etc/hosts at every boot, if that file was asked for. It
## then sets `hosts_template` to cloud-init's template, and adds that to the files to report.
## The link status.json shows that cloud-init ran at this boot. From version 23.2 on it records its merged settings; for
## older versions, the header of /etc/hosts is the only sign.

hosts_template=
is_rewritten() {
  case $asked_files$NL in *"$NL/etc/hosts$NL"*) ;; *) return 1 ;; esac
  [ -h /run/cloud-init/status.json ] && [ ! -e /etc/cloud/cloud-init.disabled ] || return 1
  set -- /run/cloud-init/combined-cloud-config.json
  if [ -r "$1" ]; then grep -qiE '"manage_etc_hosts": *"?(true|template|yes|on|1)' "$1"
  else grep -qi "manage_etc_hosts. as True" /etc/hosts; fi
}
if is_rewritten 2>/dev/null; then
  ## `distribution` (facts-report.sh) has ID and ID_LIKE of os-release, possibly in quotes: ubuntu "debian".
  IFS=" \"'"
  for family in $distribution; do
    case $family in fedora | rhel | centos) family=redhat ;; esac
    [ -f "/etc/cloud/templates/hosts.$family.tmpl" ] || continue
    hosts_template=/etc/cloud/templates/hosts.$family.tmpl
    asked_files=$asked_files$NL$hosts_template
    say hoststemplate "$hosts_template"
    break
  done
  IFS=$NL
fi
