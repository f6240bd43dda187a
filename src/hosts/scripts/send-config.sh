## `send_config PATH`: prints a configuration file without the private keys that it may contain, as PEM or as base64 of PEM. The line
## numbers stay. A binary file, which might be a key, is not sent.

send_config() {
  if [ ! -e "$1" ]; then say refused "$1" missing
  elif [ -d "$1" ]; then say refused "$1" folder
  elif [ ! -f "$1" ]; then say refused "$1" special
  elif [ ! -r "$1" ]; then say refused "$1" forbidden
  elif [ "$(wc -c <"$1")" -gt @MAX_CONFIG_BYTES@ ]; then say refused "$1" huge
  elif [ -n "$(tr '\000' '\001' <"$1" | tr -cd '\001-\006\016-\032' | head -c 1)" ]; then say refused "$1" binary
  else
    say config "$1"
    awk '{
      rest = $0; kept = ""
      if (secret) { match(rest, /^[ \t]*/); kept = substr(rest, 1, RLENGTH) }
      while (match(rest, secret ? "END [A-Z0-9 ]*PRIVATE KEY" : "BEGIN [A-Z0-9 ]*PRIVATE KEY")) {
        kept = kept (secret ? "-----" substr(rest, RSTART, RLENGTH) : substr(rest, 1, RSTART + RLENGTH - 1))
        rest = substr(rest, RSTART + RLENGTH); secret = !secret
      }
      if (!secret) kept = kept rest
      if (encoded && kept ~ /^[ \t]*[A-Za-z0-9+\/=]+[ \t\r]*$/) kept = ""
      else encoded = gsub(/LS0tLS1CRUdJT[A-Za-z0-9+\/=]*/, "removed", kept)
      print kept
    }' <"$1" | base64
  fi
}
