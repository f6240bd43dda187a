## `send_config PATH`: prints a configuration file without the private keys that it may contain, as PEM or as base64 of PEM or DER.
## The line numbers stay. A binary file, which might be a key, is not sent.
## `marks` has, in base64, what base/secrets/keys.ts recognizes: "-----BEGIN" and OpenSSH's header; a SEQUENCE that begins with a
## version, for each form of its length; PKCS#5's identifier and "PRIVATE KEY-", each at three offsets.
## The placeholder begins like encoded PEM, so that it is not taken for a path.
## `say KEY FIELD...` (shell-helpers.sh) prints a record of the report. A file counts as binary if it has NUL or a
## control character that neither text nor terminal colors use.

send_config() {
  if [ ! -e "$1" ]; then say refused "$1" missing
  elif [ -d "$1" ]; then say refused "$1" folder
  elif [ ! -f "$1" ]; then say refused "$1" special
  elif [ ! -r "$1" ]; then say refused "$1" forbidden
  elif [ "$(wc -c <"$1")" -gt @MAX_CONFIG_BYTES@ ]; then say refused "$1" huge
  elif [ -n "$(tr '\000' '\001' <"$1" | tr -cd '\001-\006\016-\032' | head -c 1)" ]; then say refused "$1" binary
  else
    say config "$1"
    awk 'BEGIN {
      marks = "LS0tLS1CRUdJT|b3BlbnNzaC1rZXktdjE"
      marks = marks "|(^|/)(M[A-I].CAQ[A-HM-P]|MI[E-H].AgE[ABD]|MI[I-L]..[AQgw]IBA[A-Zw-z])"
      marks = marks "|KoZIhvcNAQ[U-X]|qGSIb3DQEF|qhkiG9w0BB[Q-Za-f]|UFJJVkFURSBLRVkt|BSSVZBVEUgS0VZL|QUklWQVRFIEtFWS"
    }
    ## strip(text): replaces each base64 word that matches `marks`, with its continuation on the same line. Sets
    ## `encoded` if it did.
    function strip(text,   out, word) {
      encoded = 0
      while (match(text, /[A-Za-z0-9+\/]+/)) {
        out = out substr(text, 1, RSTART - 1); word = substr(text, RSTART, RLENGTH); text = substr(text, RSTART + RLENGTH)
        if (word !~ marks) { out = out word; continue }
        ## A word of 40 or more characters may be one line of wrapped base64. What follows after a space or an escaped
        ## line break is removed too, unless it looks like the name of the next setting.
        width = length(word)
        while (width >= 40 && match(text, /^( |\\[nr])+[A-Za-z0-9+\/]+/) && substr(text, RLENGTH + 1) !~ /^([_:.-]|=["\047]?[A-Za-z0-9\/.])/) {
          width = RLENGTH; text = substr(text, RLENGTH + 1)
        }
        sub(/^=+/, "", text); out = out "LS0tremoved"; encoded = 1
      }
      return out text
    }
    {
      ## `secret` is true between the BEGIN and END markers of a key. `encoded` is true while base64 lines continue
      ## a removed word.
      rest = $0; kept = ""
      ## Of a line inside a key, only the indentation and the END marker stay. `kept` collects the text that stays.
      if (secret) { match(rest, /^[ \t]*/); kept = substr(rest, 1, RLENGTH) }
      while (match(rest, secret ? "END [A-Z0-9 ]*PRIVATE KEY" : "BEGIN [A-Z0-9 ]*PRIVATE KEY")) {
        kept = kept (secret ? "-----" substr(rest, RSTART, RLENGTH) : substr(rest, 1, RSTART + RLENGTH - 1))
        rest = substr(rest, RSTART + RLENGTH); secret = !secret
      }
      if (!secret) kept = kept rest
      ## A line with only base64, perhaps before a quote or separator, continues the removed word and is removed too.
      if (encoded && kept ~ /^[ \t]*[A-Za-z0-9+\/]*=*["\047\\,; \t\r]*$/ && kept ~ /[A-Za-z0-9+\/=]/) sub(/[A-Za-z0-9+\/=]+/, "", kept)
      else kept = strip(kept)
      print kept
    }' <"$1" | base64
  fi
}
