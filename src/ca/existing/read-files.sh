## Prints one file of an existing CA on a member. The path comes on standard input.
## Exits: 41 a folder, 42 missing, 43 not a regular file, 44 not readable, 45 too large.
IFS= read -r path || exit 42
[ -d "$path" ] && exit 41
[ -e "$path" ] || exit 42
[ -f "$path" ] || exit 43
[ -r "$path" ] || exit 44
[ "$(wc -c <"$path")" -le @MAX_BYTES@ ] || exit 45
exec head -c @MAX_BYTES@ -- "$path"
