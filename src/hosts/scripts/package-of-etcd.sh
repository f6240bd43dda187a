## Part of the facts script, whose functions and variables it uses. facts-report.sh waits for the background jobs.
## - `etcd` is the path of the installed etcd, or empty. package-manager.sh sets `manager` and the command `dnf`.
## - `within` is empty if the host has no `timeout` command.
## - `say KEY FIELD` prints one record, and `prefixed KEY` makes a record of each line of its input.
## The record `lists` says that the host has package lists. The line `@end STATUS` has the exit status of dnf.
## Reports the installed versions of etcd and OpenSSL. Looking up etcd's available version is slow on a Raspberry Pi, so
## it needs a question (`wanted`): `installs` on a host without etcd, or `upgrades` on a host with it.
## -C keeps dnf from downloading, so that only its own log changes on the host. Its messages show whether it had metadata. Of the versions
## in apk's repositories only apk itself knows which one it would take; a simulation neither downloads nor writes.

  wanted=$asked_installs
  [ -z "$etcd" ] || wanted=$asked_upgrades
  case $manager in
    apt)
      dpkg-query -W -f 'installed\t${Package}\t${db:Status-Status}\t${Version}\t${Architecture}\n' etcd-server etcd openssl dpkg 2>/dev/null &
      [ -z "$wanted" ] || {
        apt-cache policy etcd-server etcd 2>/dev/null | prefixed policy &
        # shellcheck disable=SC2010 # Only tests whether a name occurs.
        ls /var/lib/apt/lists 2>/dev/null | grep -q _Packages && say lists there
      }
      ;;
    apk)
      apk list -I etcd etcd-utl openssl 2>/dev/null | prefixed apkinstalled &
      [ -z "$wanted" ] || {
        { apk add --simulate --upgrade etcd etcd-utl 2>/dev/null || apk add --simulate --upgrade etcd 2>&1; } | prefixed apkavailable &
        # shellcheck disable=SC2010 # Only tests whether a name occurs.
        ls /var/cache/apk /etc/apk/cache 2>/dev/null | grep -q ^APKINDEX && say lists there
      }
      ;;
    dnf)
      rpm -q --qf 'installed\t%{NAME}\tinstalled\t%{VERSION}-%{RELEASE}\n' etcd openssl 2>/dev/null | grep '^installed' &
      [ -z "$wanted" ] || {
        {
          ${within:+timeout 20} "$dnf" -C repoquery --latest-limit=1 --queryformat '@%{name} %{evr}\n' etcd 2>&1
          printf '%s\n' "@end $?"
        } | prefixed dnfavailable &
      }
      ;;
  esac
