## How the hosts' jobs write their files. `flush PATH` writes it to the disk; a sync that takes no names writes everything.
flush() { sync -- "$1" 2>/dev/null || sync; }
# replace_file PATH MODE: from standard input. A power cut leaves the old content or the new, and afterward only the new.
## PATH is absolute.
replace_file() {
  cat >"$1.new" && chmod "$2" "$1.new" && flush "$1.new" && mv -f "$1.new" "$1" && flush "${1%/*}"
}
