## Reports when a program's CA file was written and when the program started, for ca-readers.ts.
## $1 the CA file, $2 the name of the process, $3 its systemd unit, if any.
## Prints one line with the current time, the file's time and the age of the process in clock ticks, or "stopped". The file's
## certificates follow. Ticks count from boot, so the age stays right when the clock jumps, as a Raspberry Pi's does.

[ -f "$1" ] || exit 0
## started PID: its start time in ticks since boot. That is field 22 of "stat", or the 20th after the process name.
started() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20; }

pid=0
[ -z "$3" ] || pid=$(systemctl show -p MainPID --value -- "$3" 2>/dev/null) || pid=0
## Without a PID from systemd, the process is found by name. If it has no unit, its arguments must also name the CA file.
for process in /proc/[0-9]*; do
  [ "$pid" = 0 ] || break
  { read -r comm <"$process/comm"; } 2>/dev/null || continue
  [ "$comm" = "$2" ] || continue
  if [ -n "$3" ] || tr '\0' '\n' <"$process/cmdline" | grep -qF -e "$1"; then pid=${process##*/}; fi
done
start=$(started "$pid")
age=stopped
## "self" has only just started, so its start time is the present.
[ -z "$start" ] || age=$(($(started self) - start))
printf '%s %s %s\n' "$(date +%s.%N)" "$(date -r "$1" +%s.%N)" "$age"
sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' "$1" | head -c 65536
