#!/bin/sh
# shellcheck disable=SC2154 # Variables come from the file `settings`.
# Written by etcd-wizard. Renews the etcd certificates of this host when a third of their life is left, with the host's own login for
# Vault. The old ones stay in use until the new ones are verified; then all are switched by one rename.
## renewal.ts describes the files `settings`, `pairs`, `login` and `last`. From `settings` come Vault's address
## (`connect`, `host`, `base`, `namespace`), the options that verify its certificate (`verify`), the login's API path
## (`login`), the certificates' `folder`, and their `validity` in seconds.
set -u
@FIXED_PATH@
umask 077
LC_ALL=C; export LC_ALL
cd @RENEWAL_FOLDER@ || exit 1
. ./settings
state=$PWD
token=
work=$(mktemp -d "${WORK:-/run/etcd-wizard-renewal}.XXXXXX") || exit 1
trap 'log_out; rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM

. ./replace-file.sh
# report STATE TEXT: for etcd-wizard and for the journal.
report() {
  printf '%s %s %s\n' "$1" "$(date +%s)" "$2" | replace_file "$state/last" 600
  printf '%s\n' "$2" >&2
  ## systemd sets INVOCATION_ID, and puts standard error into the journal by itself.
  [ -n "${INVOCATION_ID-}" ] || logger -t etcd-wizard-renewal -- "$2" 2>/dev/null
}
fail() { report failed "$1"; exit 1; }
command -v openssl >/dev/null || fail 'openssl is not installed.'

# call PATH FILE: posts the file to Vault. Arguments of programs would show its secrets to every user.
call() {
  {
    printf 'POST %s/v1/%s HTTP/1.0\r\nHost: %s\r\nContent-Type: application/json\r\n' "$base" "$1" "$host"
    printf 'X-Vault-Request: true\r\nContent-Length: %s\r\n' "$(($(wc -c <"$2")))"
    [ -z "$namespace" ] || printf 'X-Vault-Namespace: %s\r\n' "$namespace"
    [ -z "$token" ] || printf 'X-Vault-Token: %s\r\n' "$token"
    printf '\r\n'
    cat "$2"
  } | timeout 60 openssl s_client -quiet -verify_return_error -connect "$connect" $verify >"$work/answer" 2>"$work/errors"
  tr -d '\r' <"$work/answer" >"$work/text"
  status=$(sed -n '1s/^HTTP[^ ]* \([0-9]*\).*/\1/p' "$work/text")
  sed '1,/^$/d' "$work/text" >"$work/body"
  [ -n "$status" ] || fail "Vault at $connect does not answer: $(grep -i error "$work/errors" | head -n 1)"
}
# field NAME: a text of the answer, as it stands in JSON.
field() { sed -n "s/.*\"$1\":\"\([^\"]*\)\".*/\1/p" "$work/body"; }
refusal() { sed -n 's/.*"errors":\[\([^]]*\)\].*/\1/p' "$work/body" | cut -c 1-300; }

log_in() {
  call "$login" ./login
  token=$(field client_token)
  [ -n "$token" ] || fail "Vault refuses the login of this host ($status): $(refusal)"
}
# Also after a failure, which stays the result.
log_out() {
  [ -n "$token" ] || return 0
  : >"$work/empty"
  (fail() { exit 1; }; call auth/token/revoke-self "$work/empty") && token=
}

## `is_busy` is true while etcd-wizard works on this host. `enter` changes to a folder, and refuses unsafe links.
. ./is-busy.sh
. ./enter.sh

. ./to-seconds.sh
end_of() { seconds "$(openssl x509 -in "$1" -noout -enddate | cut -d= -f2)"; }
## `is_due FILE`: true once two thirds of the certificate's lifetime have passed.
is_due() {
  from=$(seconds "$(openssl x509 -in "$1" -noout -startdate | cut -d= -f2)")
  until=$(end_of "$1")
  [ $((($(date +%s) - from) * 3)) -ge $(((until - from) * 2)) ]
}

# sign: a new key and its certificate in $work, verified as etcd will do it.
sign() {
  ## `name`, `path`, `trust`, `key`, `cn`, `dns` and `ips` are the fields of the current line of `pairs`.
  ## `path` is the API path that signs, `trust` the CA file, and `key` an algorithm with its options for genpkey.
  new=$work/$name
  sans=$(printf '%s,%s' "$(printf '%s\n' "$dns" | sed 's/[^,]\{1,\}/DNS:&/g')" "$(printf '%s\n' "$ips" | sed 's/[^,]\{1,\}/IP:&/g')" | sed 's/^,//; s/,$//')
  {
    printf '[req]\nprompt=no\ndistinguished_name=dn\n'
    [ -z "$sans" ] || printf 'req_extensions=ext\n[ext]\nsubjectAltName=%s\n' "$sans"
    printf '[dn]\nCN=%s\n' "$cn"
  } >"$new.conf"
  openssl genpkey -algorithm $key -out "$new-key.pem" 2>"$work/errors" &&
    openssl req -new -config "$new.conf" -key "$new-key.pem" -out "$new.csr" 2>"$work/errors" ||
    fail "No key could be made: $(tail -n 1 "$work/errors")"
  # A certificate may not outlive its CA.
  ## `left` is the lifetime to ask for, in seconds. It ends at least five minutes before the CA does.
  left=$(($(end_of "$trust") - $(date +%s) - 300))
  [ "$left" -lt "$validity" ] || left=$validity
  printf '{"csr":"%s","common_name":"%s","alt_names":"%s","ip_sans":"%s","exclude_cn_from_sans":true,"format":"pem","ttl":"%ss"}' \
    "$(awk '{ printf "%s\\n", $0 }' "$new.csr")" "$cn" "$dns" "$ips" "$left" >"$new.json"
  call "$path" "$new.json"
  certificate=$(field certificate)
  [ -n "$certificate" ] || fail "Vault does not sign $name ($status): $(refusal)"
  # The CAs between it and the trusted one are sent with it, as before.
  { printf '%b\n' "$certificate"; sed '1,/-END CERTIFICATE-/d' "$folder/$name.pem"; } >"$new.pem"
  [ "$(openssl x509 -in "$new.pem" -noout -pubkey)" = "$(openssl pkey -in "$new-key.pem" -pubout)" ] ||
    fail "Vault's certificate for $name has another key."
  # Beside -CAfile, openssl verify searches the system's CAs, unless it is given another folder. -no-CAstore is refused before 3.0.
  for purpose in $purposes; do
    SSL_CERT_DIR=/nonexistent openssl verify -partial_chain -CAfile "$trust" -untrusted "$new.pem" -purpose "$purpose" "$new.pem" \
      >"$work/errors" 2>&1 ||
      fail "etcd would refuse the new certificate $name: $(grep -i error "$work/errors" | head -n 1)"
  done
  for each in $(printf '%s\n' "$dns" | tr , ' '); do
    case $each in \**) continue ;; esac
    openssl x509 -in "$new.pem" -noout -checkhost "$each" | grep -q 'does match' || fail "$each is not in the new certificate $name."
  done
  for each in $(printf '%s\n' "$ips" | tr , ' '); do
    openssl x509 -in "$new.pem" -noout -checkip "$each" | grep -q 'does match' || fail "$each is not in the new certificate $name."
  done
}

# switch: the folder's other files stay as they are. etcd reads the new pairs at its next connections.
switch() {
  ## The files are links into .current, which is a link to a folder in .versions. Replacing that link switches them all.
  enter "$folder"
  old=$(readlink .current) && [ -d "$old" ] || fail "$folder is not as etcd-wizard made it."
  # Their owner could redirect the writes below with links.
  [ -O . ] && [ -O .versions ] && [ -O "$old" ] ||
    fail "The certificate folders belong to another account. Give them to root: sudo chown -h root $folder $folder/.versions $folder/$old"
  next=.versions/renewed-$(date +%s)
  cp -pPR "$old" "$next" || { rm -rf "$next"; fail "$folder cannot be written to."; }
  # Existing files keep owner and mode.
  while IFS='|' read -r name _; do
    cat "$work/$name.pem" >"$next/$name.pem" && cat "$work/$name-key.pem" >"$next/$name-key.pem" || { rm -rf "$next"; fail "$folder is full."; }
  done <"$state/pairs"
  ! command -v restorecon >/dev/null || restorecon -R "$next"
  sync
  rm -rf .renewing
  mkdir .renewing && ln -s "$next" .renewing/.current && mv -f .renewing/.current . || fail "$folder/.current cannot be renamed."
  rmdir .renewing
  flush .
  for each in .versions/*; do
    case $each in "$next" | "$old") ;; *) rm -rf "$each" ;; esac
  done
}

due=
## With the argument `check`, nothing counts as due, so only the login is tested.
if [ "${1-}" != check ]; then
  ! is_busy || exit 0
  while IFS='|' read -r name _; do ! is_due "$folder/$name.pem" || due=1; done <pairs
  # After a failure etcd-wizard may have renewed them. The login then shows whether the next renewal can work.
  ## The same test replaces a result that was lost.
  [ -n "$due" ] || ! grep -qs '^ok ' last || exit 0
fi
log_in
if [ -z "$due" ]; then
  report ok 'This host can log in to Vault.'
  exit 0
fi
while IFS='|' read -r name path trust key cn dns ips; do
  case $name in client) purposes=sslclient ;; *) purposes='sslserver sslclient' ;; esac
  sign </dev/null
done <pairs
! is_busy || exit 0
switch
report ok 'The certificates of this host were renewed.'
