## Sends alerts through ntfy, Matrix, a webhook, mail or a program on the host. It is included in watch.sh.
##
## `send FILE` and `check_login` fail unless the service has accepted the request; `why` then prints the reason.
## From the settings file: `service`; its `url`, `topic`, `login`, `from`, `to` or `program`; and `encryption`, curl's TLS
## options for mail. From watch.sh: `run`, a folder in RAM, and `now`. `me` is this host's member name.
## `cluster` is the cluster's name. The file `secret` has the token, the mail password, or the whole URL of a webhook.
. ../../../hosts/scripts/root-only.sh

## `escape` drops control characters and escapes quotes and backslashes. `json` also joins the lines with \n.
escape() { tr -d '\000-\011\013-\037' | sed 's/["\\]/\\&/g'; }
json() { escape | awk '{ printf "%s%s", between, $0; between = "\\n" }'; }
# In curl's configuration a line break would begin another option.
secret=$(escape <secret | tr -d '\n')
## `access` is the line of curl's configuration that carries the secret.
case $service in
  ntfy | matrix) access=${secret:+"header = \"Authorization: Bearer $secret\""} ;;
  webhook) access="url = \"$secret\"" ;;
  mail) access=${login:+"user = \"$(printf %s "$login" | escape):$secret\""} ;;
esac
# server_of URL: without the rest, which may be secret.
server_of() { printf '%s\n' "$1" | sed 's|^\([a-z]*://[^/?#]*\).*|\1|'; }
# request WORDS...: the secret goes through standard input, since every user can see arguments.
request() {
  answer=$(printf '%s\n' "$access" |
    curl -q -K - -g -sS -f --max-time 25 -o /dev/null -w '%{http_code} %{redirect_url}' "$@" 2>"$run/errors") || return
  # curl takes a redirect for a success.
  case $answer in
    2*) return 0 ;;
    *://*) printf 'it redirects to %s (HTTP %s), so use the final address\n' "$(server_of "${answer#* }" | sed 's|//.*@|//|')" "${answer%% *}" ;;
    *) printf 'it answers with status %s\n' "${answer%% *}" ;;
  esac >"$run/errors"
  return 1
}
## Runs before a message is sent, because a hanging server may queue every retry and deliver duplicates later.
# answers URL: whether its server answers anything. One that hangs takes each message all the same, and would deliver them all in the end.
answers() {
  printf 'url = "%s/"\n' "$(server_of "$1")" | curl -q -K - -g -sS --max-time 10 -o /dev/null 2>"$run/errors"
}
# send FILE: its first line is the title.
send() {
  title="$cluster: $(head -n 1 "$1")"
  tail -n +2 "$1" >"$run/rest"
  subject=$(printf %s "$title" | json) text=$(json <"$run/rest")
  case $service in
    ntfy) printf '{"topic":"%s","title":"%s","message":"%s"}' "$topic" "$subject" "$text" ;;
    matrix) printf '{"msgtype":"m.text","body":"%s\\n%s"}' "$subject" "$text" ;;
    # Slack and its kind read text, Discord reads content, and Gotify reads message.
    webhook)
      text="$subject\\n$text"
      printf '{"cluster":"%s","title":"%s","text":"%s","content":"%s","message":"%s"}' "$cluster" "$subject" "$text" "$text" "$text" ;;
    mail)
      printf 'From: %s\nTo: %s\nDate: %s\nMessage-ID: <%s.%s@%s>\nSubject: =?UTF-8?B?%s?=\n' "$from" "$to" \
        "$(date '+%a, %d %b %Y %H:%M:%S %z')" "$now" $$ "$me.$cluster" "$(printf %s "$title" | base64 | tr -d '\n')"
      printf 'MIME-Version: 1.0\nContent-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: base64\n\n'
      base64 <"$run/rest" ;;
  esac >"$run/body"
  case $service in
    ## A webhook has no `url`: its secret is the URL, which reaches curl through `access`.
    ntfy | webhook) answers "${url:-$secret}" && request -H 'Content-Type: application/json' --data-binary "@$run/body" ${url:+"$url"} ;;
    # The server ignores a message that it has already, should its answer have been lost.
    ## The checksum of the body is Matrix's transaction ID, so a retry has the same one.
    matrix) answers "$url" && request -X PUT --data-binary "@$run/body" "$url/$(cksum <"$run/body" | tr ' ' -)" ;;
    ## curl sends the URL's path as the EHLO name. An address literal is what hosts without a public name use.
    # The path is the name by which curl greets the server: as mail programs do, whose hosts have none in public.
    mail) request --crlf $encryption --mail-from "$from" --mail-rcpt "$to" -T "$run/body" "$url/[127.0.0.1]" ;;
    command)
      ## `root_only` sets `real` to the program's path with links resolved.
      root_only "$program" || { printf '%s is missing, or others than root can replace it\n' "$program" >"$run/errors"; return 1; }
      timeout 25 "$real" "$title" <"$run/rest" >/dev/null 2>"$run/errors" ;;
  esac
}
# check_login: sends no message. A webhook has no such request: any request may trigger it.
check_login() {
  case $service in
    # Not /TOPIC/auth, which a token that may only publish does not pass. A bad token gets 401; old servers and proxies hide this path.
    ntfy) request "$url/v1/account" || case $answer in 40[345]*) ;; *) false ;; esac ;;
    ## `url` is SERVER/_matrix/client/v3/rooms/!ROOM/send/m.room.message; this cuts it before /rooms.
    matrix) request "${url%%/rooms/!*}/account/whoami" ;;
    mail) request $encryption -X NOOP "$url/[127.0.0.1]" ;;
  esac
}
why() { grep . "$run/errors" | tail -n 1 | cut -c 1-300; }
