#!/bin/sh
# Written by etcd-wizard. Replaces the store in a Patroni configuration with the etcd3 section in this folder.
# The previous file is kept beside it. Usage: use-etcd FILE
@FIXED_PATH@
set -eu
file=${1:?usage: use-etcd FILE}
section=$(cat "$(dirname "$0")/etcd3.yml")
rest=$(awk '/^[A-Za-z]/ { store = /^(etcd3?|consul|zookeeper|exhibitor|kubernetes|raft):/ } !store' "$file")
backup=$(mktemp "$file.before-etcd.XXXXXX")
cat "$file" >"$backup"
# Writing in place keeps the owner and the mode.
printf '%s\n%s\n' "$rest" "$section" >"$file"
printf 'Updated %s. The previous version is %s\n' "$file" "$backup"
