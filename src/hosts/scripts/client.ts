/** Read-only scripts that test a client of etcd on its own host. */
import { SHELL_HELPERS } from './shell-helpers.ts';

/** Larger than a Prometheus configuration with thousands of targets. */
export const MAX_CONFIG_BYTES = 512 * 1024;

/**
 * `send_config PATH`: prints a configuration file without the private keys that it may contain, as PEM or as base64 of PEM. The line
 * numbers stay. A binary file, which might be a key, is not sent.
 */
export const SEND_CONFIG = `
send_config() {
  if [ ! -e "$1" ]; then say refused "$1" missing
  elif [ -d "$1" ]; then say refused "$1" folder
  elif [ ! -f "$1" ]; then say refused "$1" special
  elif [ ! -r "$1" ]; then say refused "$1" forbidden
  elif [ "$(wc -c <"$1")" -gt ${MAX_CONFIG_BYTES} ]; then say refused "$1" huge
  elif [ -n "$(tr '\\000' '\\001' <"$1" | tr -cd '\\001-\\006\\016-\\032' | head -c 1)" ]; then say refused "$1" binary
  else
    say config "$1"
    awk '{
      rest = $0; kept = ""
      if (secret) { match(rest, /^[ \\t]*/); kept = substr(rest, 1, RLENGTH) }
      while (match(rest, secret ? "END [A-Z0-9 ]*PRIVATE KEY" : "BEGIN [A-Z0-9 ]*PRIVATE KEY")) {
        kept = kept (secret ? "-----" substr(rest, RSTART, RLENGTH) : substr(rest, 1, RSTART + RLENGTH - 1))
        rest = substr(rest, RSTART + RLENGTH); secret = !secret
      }
      if (!secret) kept = kept rest
      if (encoded && kept ~ /^[ \\t]*[A-Za-z0-9+\\/=]+[ \\t\\r]*$/) kept = ""
      else encoded = gsub(/LS0tLS1CRUdJT[A-Za-z0-9+\\/=]*/, "removed", kept)
      print kept
    }' <"$1" | base64
  fi
}
`;

/** Arguments: a configuration file, or none. Also reports the working directory and the clock. */
export const CLIENT_CONFIG_SCRIPT = `${SHELL_HELPERS}${SEND_CONFIG}
printf '@etcd-wizard-facts\\n'
say folder "$PWD"
say clock "$(date +%s)"
[ $# -eq 0 ] || send_config "$1"
say end ''
`;

/**
 * Arguments: the name of a service, and the instance to try first (Debian runs /etc/patroni/NAME.yml as patroni@NAME). Reports what
 * manages it, its name, its user and that user's group.
 */
export const CLIENT_SERVICE_SCRIPT = `${SHELL_HELPERS}
printf '@etcd-wizard-facts\\n'
if [ -d /run/systemd/system ] && systemctl cat -- "$1.service" >/dev/null 2>&1; then
  name=$1
  case $(systemctl is-active -- "$1@$2.service" 2>/dev/null) in active | activating | failed) name=$1@$2 ;; esac
  user=$(systemctl show -p User -- "$name.service" | sed 's/^User=//')
  say service systemd "$name" "$user" "$([ -z "$user" ] || id -gn -- "$user" 2>/dev/null)"
elif has rc-service && [ -e "/etc/init.d/$1" ]; then say service openrc "$1"
fi
say end ''
`;

/** Argument: a folder. Lists its entries, one path a line. */
export const LIST_FOLDER_SCRIPT = `for entry in "$1"/*; do printf '%s\\n' "$entry"; done | head -n 1000`;

/**
 * Arguments: host and port. Connects standard input and output to that port, for a host whose sshd forbids forwarding. Prints "connected"
 * on standard error first.
 */
export const TCP_PIPE_SCRIPT = `LC_ALL=C; export LC_ALL
if command -v bash >/dev/null 2>&1; then
  exec bash -c 'exec 3<>"/dev/tcp/$0/$1" 4<&0 || exit 1; echo connected >&2; cat <&4 >&3 2>/dev/null & exec cat <&3' "$1" "$2"
fi
nc -v -z -w 3 "$1" "$2" </dev/null && echo connected >&2 && exec nc "$1" "$2"`;

/** Arguments: those of `openssl s_client`. Connects standard input and output to a TLS server; the key stays on the host. */
export const TLS_PIPE_SCRIPT = `exec openssl s_client -quiet -no_ign_eof -nocommands -pass pass: "$@"`;
