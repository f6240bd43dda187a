## Measures small flushed writes into a preallocated file, like those of etcd's write-ahead log. $1 is the folder;
## hosts/disk.ts parses the output.
## dd itself reports the time of each write and flush, so its own start-up is not counted. The first report is on
## standard output, the others on standard error. If dd reports no times, two lines `CONV HUNDREDTHS WRITES` are printed
## instead: dd's `conv` option, the time in hundredths of a second, and the number of writes.
## It writes at most 92 kB, for about 2 s: each write costs a process, and forty are enough to find slow ones.
## Each has 2300 bytes, the usual size of a write to that log.

set -u
umask 077
LC_ALL=C; export LC_ALL
folder=$1
## If the folder does not exist yet, its nearest existing ancestor is measured.
while [ ! -d "$folder" ]; do folder=${folder%/*}; folder=${folder:-/}; done
fail() { printf '%s\n' "$1" >&2; exit 1; }
. ./enter.sh
## Changes to the folder, and calls `fail` at a link that another account owns.
enter "$folder"
# PIPE: the connection is lost.
trap 'exit 143' HUP INT TERM PIPE
# Left over from a power cut.
rm -f -- ./.etcd-wizard.fsync.*
# Opened once and without a name from then on: another account may own the folder, and could put a link in its place.
set -C
exec 3>"./.etcd-wizard.fsync.$$" || exit 1
set +C
rm -f -- "./.etcd-wizard.fsync.$$"
file=/proc/self/fd/3
dd if=/dev/zero of=$file bs=2300 count=40 conv=fsync 2>/dev/null || { printf '%s\n' "$folder has no space for 92 kB" >&2; exit 1; }
flush=fdatasync
dd if=/dev/zero of=$file bs=2300 count=1 conv=notrunc,fdatasync 2>/dev/null || flush=fsync
# Hundredths of a second since boot.
## The result is in `up`.
now() { read -r up rest </proc/uptime && up=${up%.*}${up#*.}; }
write() { dd if=/dev/zero of=$file bs=2300 count=1 seek=$1 conv=$2; }
now
end=$((up + 200))
sample=0
# Only the first output is read here, to see whether dd reports times: a shell starts another process to read one.
said=$(write 0 notrunc,$flush 2>&1) || { printf '%s\n' "$said" >&2; exit 1; }
## Prints only the line with the time, which follows "records out" and a line break.
case $said in *copied,*) said=${said##*records out}; printf '%s\n' "${said#?}"; sample=1 ;; esac
## `sample` is still 0 if dd reports no times. The fallback at the end then measures instead.
while [ $sample -gt 0 ] && [ $sample -lt 40 ] && [ $up -lt $end ]; do
  write $sample notrunc,$flush || exit 1
  sample=$((sample + 1))
  now
done
[ $sample -eq 0 ] || exit 0

# A dd without times (some busybox): one second of writes with the flush and one without it give the mean difference.
many() {
  now; begin=$up; count=0
  while [ $count -lt 100 ] && [ $((up - begin)) -lt 100 ]; do
    write $count $1 2>/dev/null || exit 1
    count=$((count + 1))
    now
  done
  printf '%s\n' "$1 $((up - begin)) $count"
}
many notrunc,$flush
many notrunc
