## A loader that reads a script from standard input and runs it. sudo logs every command line, so only this short text
## is passed as a command.
## The input, built by boot.ts, is a line with the script's length, then the script between `#begin` and `#end`, then
## the script's own input. dd takes exactly the script's bytes. Small BusyBox builds lack `fullblock`; there `read`
## takes the bytes one by one, at 3 ms for every 1000.
## A script that lacks either marker does not run at all, and the exit status is 71.
## The names are short to keep the log short: `n` is the length, `s` the script, and `l` one line of it.
read -r n; s=$(dd bs="$n" count=1 iflag=fullblock 2>/dev/null)
[ -n "$s" ] || while IFS= read -r l; do s="${s:+$s
}$l"; [ "$l" != '#end' ] || break; done
case $s in '#begin
'*'
#end') eval "$s"; exit ;; esac; exit 71
