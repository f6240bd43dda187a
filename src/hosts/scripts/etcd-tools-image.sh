## Part of find-tools.sh, for a static pod that is not running: takes etcd's programs from its container image.
## `mount_image` mounts the image, and sets `tools` to the folder with the programs. It asks the container runtime for
## the image by name, because the runtime's folders also hold the files of every other container. The name comes from
## the manifest, else from `$profile_image`; without either, the newest official image on the host is used.

mount_image() {
  image=$(sed -n 's/^[ -]*image: *"\{0,1\}\([a-z0-9][A-Za-z0-9._:/@-]*\).*/\1/p' /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd-wizard/etcd.yaml 2>/dev/null | head -n 1)
  image=${image:-${profile_image-}}
  if images=$(ctr -n k8s.io images list -q 2>/dev/null); then
    ## NAME:TAG@sha256:HASH becomes NAME@sha256:HASH.
    # containerd knows an image with a digest by that digest alone.
    case $image in *:*@*) image=${image%:*@*}@${image##*@} ;; esac
    if [ -n "$image" ]; then image=$(printf '%s\n' "$images" | grep -x -F -e "$image" -e "docker.io/$image" | head -n 1)
    else image=$(printf '%s\n' "$images" | grep '^registry\.k8s\.io/etcd:' | sort -V | tail -n 1); fi
    [ -n "$image" ] && mounted=$(mktemp -d /run/etcd-wizard-image.XXXXXX) || return
    snapshotter=$(containerd config dump 2>/dev/null | sed -n 's/^ *snapshotter = .\([a-z]\{1,\}\).$/\1/p' | head -n 1)
    mounted_by=ctr snapshotter=${snapshotter:-overlayfs}
    ctr -n k8s.io images mount --snapshotter "$snapshotter" "$image" "$mounted" >/dev/null 2>&1
  elif [ -n "$image" ] && mounted=$(podman image mount "$image" 2>/dev/null); then
    # CRI-O shares its images with podman.
    mounted_by=podman
  else return; fi
  ## `has FOLDER` is true if etcd and etcdctl are in it. `isolated` makes find-tools.sh run them without a network.
  ! has "$mounted/usr/local/bin" || tools=$mounted/usr/local/bin isolated=yes
}
## `find_tools` unmounts the image before the programs run. They are started through the files that `confine` opened.
# Opened programs stay usable.
unmount_image() {
  case $mounted_by in
    ctr) umount -l "$mounted"; ctr -n k8s.io images unmount --snapshotter "$snapshotter" --rm "$mounted"; rmdir "$mounted" ;;
    podman) podman image unmount "$image" ;;
  esac >/dev/null 2>&1
}
