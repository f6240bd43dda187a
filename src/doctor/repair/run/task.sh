## Runs one task of a repair. Input, a line each: the name of the work folder; the commands and the CA key's passphrase, in base64; the
## files to send back; `NAME BASE64` for each file that the commands read; and `end`.

# A lost connection must not stop a task between changing a member's settings and restarting it.
trap '' HUP PIPE
umask 022
work=$(mktemp -d) || exit
trap 'rm -rf "$work"' EXIT
## Status 71 means that the input ended early. `results` has the names of the files to send back.
IFS= read -r folder && IFS= read -r commands && IFS= read -r passphrase && IFS= read -r results || exit 71
mkdir "$work/$folder" && cd "$work/$folder" || exit
while read -r name content && [ "$name" != end ]; do printf %s "$content" | base64 -d >"$name"; done
[ "$name" = end ] || exit 71
## host-task.ts fills in the path of the file that holds the process ID.
# The next run waits for this process.
running=@RUNNING@
{ echo "$$" >"$running"; } 2>/dev/null && trap 'rm -rf "$work" "$running"' EXIT

# The commands are the printed ones, but this shell already is root.
sudo() { case $1 in -*) command sudo "$@" ;; *) "$@" ;; esac; }
doas() { "$@"; }
if [ -n "$passphrase" ]; then
  ## Wraps openssl so that commands which read the CA key get its passphrase on standard input.
  openssl() {
    case " $* " in
      *' -CAkey '* | *' -signkey '* | ' pkey '*) { printf %s "$passphrase" | base64 -d; echo; } | command openssl "$@" -passin stdin ;;
      *) command openssl "$@" ;;
    esac
  }
fi
(HOME=$work; eval "$(printf %s "$commands" | base64 -d)") </dev/null >"$work/output" 2>&1
status=$?

## The report for host-task.ts: the end of the output, each result file, and the exit status.
printf '@etcd-wizard-facts\noutput\t\n'
tail -n 20 "$work/output" | cut -c 1-500 | head -c 12000 | base64
for name in $results; do
  printf 'file\t%s\n' "$name"
  head -c 1048576 "$name" 2>/dev/null | base64
done
printf 'end\t%s\n' "$status"
