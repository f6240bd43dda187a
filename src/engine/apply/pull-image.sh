## Pulls the container image $1, unless the kubelet's runtime has it. $2 is its full name, which ctr needs.
## Exit codes: 70 it could not be pulled, and a line "@image NAME" follows for each image that the host has. 71 only the
## kubelet can tell.
set -u
. ../../runtimes/static-pod/kubelet-flag.sh
## A node's kubelet names its runtime. Any other uses the first socket that exists, as in static-pod/kubelet.ts.
endpoint=$(kubelet_flag container-runtime-endpoint)
[ -n "$endpoint" ] || endpoint=$(sed -n 's/^containerRuntimeEndpoint: *"\{0,1\}\([^" ]*\).*/\1/p' /var/lib/kubelet/config.yaml 2>/dev/null)
socket=${endpoint#unix://}
for each in /run/containerd/containerd.sock /run/crio/crio.sock /run/cri-dockerd.sock; do
  [ -S "$socket" ] || socket=$each
done

cri() { crictl --runtime-endpoint "unix://$socket" --image-endpoint "unix://$socket" "$@"; }
containers() { ctr --address "$socket" -n k8s.io images "$@"; }
## Prints the first value of containerd's setting $1.
setting() { containerd config dump 2>/dev/null | sed -n "s/^ *$1 = [\"']\([^\"']\{1,\}\).$/\1/p" | head -n 1; }
## The kubelet may log in to the registry, which neither program does for it.
has_kubelet_login() {
  [ -n "$(kubelet_flag image-credential-provider-config)" ] && return
  for each in /var/lib/kubelet /var/lib/kubelet/.docker /root/.docker /.docker; do [ ! -s "$each/config.json" ] || return 0; done
  return 1
}

if cri images >/dev/null 2>&1; then
  cri inspecti -q "$1" >/dev/null 2>&1 || cri pull "$1" || {
    ! has_kubelet_login || exit 71
    # The last line of the errors has to stay the pull's.
    cri images 2>/dev/null | awk 'NR > 1 { print "@image " $1 ":" $2 }'
    exit 70
  }
elif images=$(containers list -q 2>/dev/null); then
  printf '%s\n' "$images" | grep -q -x -F -e "$2" && exit
  # Unlike crictl, ctr downloads by itself, so it needs containerd's proxy and mirrors.
  proxies=$(tr '\000' '\n' 2>/dev/null <"/proc/$(systemctl show -p MainPID --value containerd.service)/environ" | grep -iE '^(https?|no)_proxy=')
  while IFS= read -r each; do [ -z "$each" ] || export "${each?}"; done <<END
$proxies
END
  snapshotter=$(setting snapshotter) mirrors=$(setting config_path)
  containers pull --snapshotter "${snapshotter:-overlayfs}" ${mirrors:+--hosts-dir "${mirrors%%:*}"} "$2" >/dev/null || {
    # Nor does ctr know the mirrors and logins in containerd's own file.
    if has_kubelet_login || containerd config dump 2>/dev/null | grep -qE 'registry\.(mirrors|configs)\.'; then exit 71; fi
    printf '%s\n' "$images" | sed 's/^/@image /'
    exit 70
  }
else
  exit 71
fi
