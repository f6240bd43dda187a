## Prints what the control plane on this host uses now, as lines of `KEY<tab>VALUE`: etcd's endpoints, the pod network and the
## API's address. It prints nothing on a host without a control plane.

manifests=/etc/kubernetes/manifests
[ -e "$manifests/kube-apiserver.yaml" ] || exit 0
## report KEY PREFIX FILE: prints KEY with what follows PREFIX on the first line of FILE that starts with it.
report() { printf '%s\t%s\n' "$1" "$(sed -n "s|^[ -]*$2||p" "$3" 2>/dev/null | head -n 1)"; }

printf 'joined\tyes\n'
report endpoints etcd-servers= "$manifests/kube-apiserver.yaml"
report pods cluster-cidr= "$manifests/kube-controller-manager.yaml"
report address 'server: https://' /etc/kubernetes/admin.conf
