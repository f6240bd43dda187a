## Reports what Docker knows about the context of a client in a container. Its argument is one of:
## - `containers`: for each running container and each of its networks, "NETWORK ADDRESS NAMES PROJECT FOLDER", ended by "|".
##   The project and its folder are those of Compose.
## - `user IMAGE`: the account with which that image runs.
. ./shell-helpers.sh

# shellcheck disable=SC2016 # These are the variables of a Go template.
CONTAINERS='{{$container := .}}{{range $name, $network := .NetworkSettings.Networks -}}
{{$name}} {{$network.IPAddress}} {{$container.Name}},{{join $network.Aliases ","}} {{index $container.Config.Labels "com.docker.compose.project"}} {{index $container.Config.Labels "com.docker.compose.project.working_dir"}}|
{{- end}}'

printf '@etcd-wizard-facts\n'
if has docker; then
  case $1 in
    containers) say value "$(timeout 10 docker ps -q 2>/dev/null | head -n 500 | xargs -r timeout 10 docker inspect -f "$CONTAINERS" 2>/dev/null | tr -d '\n')" ;;
    'user '*) user=$(timeout 10 docker image inspect -f '{{.Config.User}}' -- "${1#user }" 2>/dev/null) && say value "${user:-0}" ;;
  esac
fi
say end ''
