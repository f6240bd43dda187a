## Part of the facts script, whose functions and variables it uses.
## A Raspberry Pi's firmware switches the memory cgroup off. Users can switch it on again.

line=
{ read -r line </proc/cmdline; } 2>/dev/null
case " $line " in
  *' cgroup_enable=memory '*) ;;
  *' cgroup_disable=memory '*) say memorycgroup off ;;
esac
