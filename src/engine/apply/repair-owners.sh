## Makes the user etcd the owner of folders. Arguments: pairs of a scope (explained above the main loop) and a path. A folder that does
## not exist is skipped. The script runs as root, so it must not follow a symlink that another account has planted:
## - `enter FOLDER` (enter.sh) changes to a folder, and fails at a symlink of another account on the way.
## - `enter_own NAME` (enter.sh) changes to a subfolder, and fails if that is a symlink or does not belong to root.
## - chown -h changes a symlink itself, not its target.
set -u
LC_ALL=C; export LC_ALL
fail() { printf '%s\n' "$1" >&2; exit 1; }
. ../../hosts/scripts/enter.sh
give_contents() { enter "$1"; chown -hR etcd:etcd . || exit 1; }
## For a TLS folder: .versions/NAME holds each set of files, the link .current points to the active set, and each file
## name is a link into .current. The files go to etcd; folders and links go to root.
# The folders are root's, so that no other account can redirect the next renewal.
give_versions() {
  enter "$1"
  chown -h root . && chmod go-w . || exit 1
  [ -d .versions ] && [ ! -h .versions ] || return 0
  chown -hR root .versions && chmod -R go-w .versions || exit 1
  (
    enter_own .versions
    # A version has only files. A link in it must not become root's, because later steps follow those.
    find . ! -type d -exec chown -h etcd:etcd {} + && chgrp -hR etcd .
  ) || exit 1
  take_links
}
## Makes root the owner of the expected symlinks: .current -> .versions/NAME, and FILE -> .current/FILE.
# Only the links that lead where the wizard's own do. Another account may have pointed one at any file.
take_links() {
  for link in .current *; do
    [ -h "./$link" ] || continue
    case $link:$(readlink "./$link") in
      ## Skips a target that is nested or begins with a dot, such as "..". The next pattern would accept those.
      .current:.versions/*/* | .current:.versions/.*) ;;
      .current:.versions/?* | "$link:.current/$link") chown -h root:root "./$link" || exit 1 ;;
    esac
  done
}
## Scopes: `folder` is the folder alone, `contents` includes everything in it, `versions` is a TLS folder, and `data` is
## a data directory with the copies that restores left beside it.
while [ $# -gt 0 ]; do
  scope=$1 path=$2
  shift 2
  [ -d "$path" ] || continue
  case $scope in
    folder) enter "$path"; chown -h etcd:etcd . || exit 1 ;;
    contents) give_contents "$path" ;;
    versions) give_versions "$path" ;;
    data)
      ## A restore keeps the old data in PATH.before-TIMESTAMP. If the user etcd had another numeric user ID before, these
      ## copies still belong to that ID, which a new account may get.
      # What a restore left beside it. The next account with the former ID could read it.
      for earlier in "$path".before-[0-9]*Z; do
        [ ! -d "$earlier" ] || [ -h "$earlier" ] || give_contents "$earlier"
      done
      give_contents "$path"
      ;;
  esac
done
