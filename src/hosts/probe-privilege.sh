## Finds out how this account can become root, and prints one marked line: the method, and the tool's error message if
## there is one. The methods are root, sudo and doas, which need no password, or sudo-password, doas-password and none.
## privilege.ts parses the line.
answer() { printf '@MARK@ %s %s\n' "$1" "$(printf %s "$2" | tr '\n' ' ')"; exit 0; }
[ "$(id -u)" = 0 ] && answer root
LC_ALL=C; export LC_ALL
## $how: the method if a password is needed. $free: a method that works without one. $said: the detail to print.
how=none
# Without sudo and doas, reports the package manager that could install one.
said=apt
for manager in dnf apk; do command -v $manager >/dev/null 2>&1 && said=$manager; done
if command -v doas >/dev/null 2>&1; then
  how=doas-password
  said=$(doas -n sh -c : 2>&1 </dev/null) && free=doas
fi
if command -v sudo >/dev/null 2>&1; then
  how=sudo-password
  ## -k ignores a remembered password without erasing it. doas remembers one only for the terminal it was typed in.
  said=$(sudo -k -n -- sh -c : 2>&1 </dev/null) && free=sudo
fi
answer "${free:-$how}" "$said"
