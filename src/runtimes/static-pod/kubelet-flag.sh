## Prints the value of the running kubelet's flag $1.
kubelet_flag() {
  tr '\000' '\n' 2>/dev/null <"/proc/$(systemctl show -p MainPID --value kubelet.service)/cmdline" | sed -n "s/^--$1=//p" | tail -n 1
}
