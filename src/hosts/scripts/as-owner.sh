## `as_owner USER TOOL WORDS...`: runs a container tool with the privileges of that user, or of this session if USER is empty. For ten
## seconds at most.

## The calling script defines `has`, which tests whether a command exists.
as_owner() {
  owner=$1; shift
  limited=
  ! has timeout || limited='timeout 10'
  if [ -z "$owner" ]; then $limited "$@" </dev/null; return; fi
  ( cd / && unset XDG_RUNTIME_DIR DOCKER_HOST
    # shellcheck disable=SC2155 # The same call of id has just succeeded.
    ## Rootless Docker listens on a socket in the user's runtime folder.
    [ ! -S "/run/user/$(id -u "$owner")/docker.sock" ] || [ "$1" != docker ] || export DOCKER_HOST="unix:///run/user/$(id -u "$owner")/docker.sock"
    $limited su -s /bin/sh "$owner" -c 'XDG_RUNTIME_DIR=/run/user/$(id -u); [ -d "$XDG_RUNTIME_DIR" ] && export XDG_RUNTIME_DIR; exec "$0" "$@"' -- "$@" </dev/null )
}
