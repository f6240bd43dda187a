/**
 * Hosts with a kubelet of Kubernetes and a containerd, which run static pods. Containers in a container need some help: groups that can be
 * written, and kernel settings that are as the kubelet wants them already.
 */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packContainerRuntime, packControlPlane } from '../setup/container-runtime.ts';
import { findKubernetes } from '../setup/kubernetes.ts';
import { must } from '../setup/process.ts';
import type { Host } from './host.ts';

const programs = await findKubernetes();
/** Tests that need one are skipped without. */
export const hasKubelet = programs !== undefined;

export const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const MANIFEST_COPY = '/etc/kubernetes/etcd.yaml.edited';

const HELP = `#!/bin/sh
[ -e /dev/kmsg ] && exit
ln -s /dev/null /dev/kmsg
for each in /sys/fs/cgroup/*; do mount -o remount,bind,rw "$each"; done
mkdir -p /run/settings
for each in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
  file=/run/settings/$(basename "\${each%=*}")
  echo "\${each#*=}" >"$file"
  mount --bind "$file" "/proc/sys/\${each%=*}"
done
`;
const RUNTIME = `[Service]
ExecStartPre=/usr/local/sbin/help-containers
ExecStart=/usr/bin/containerd
Type=notify
Delegate=yes
KillMode=process
Restart=always
[Install]
WantedBy=multi-user.target
`;
const RUNTIME_CONFIG = `version = 2
[plugins."io.containerd.grpc.v1.cri"]
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".containerd]
snapshotter = "native"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
NoNewKeyring = true
SystemdCgroup = true
`;

/** As Kubernetes' package has it: enabled, and failing for want of a configuration until somebody gives it one. */
const UNIT = `[Unit]
Description=kubelet: The Kubernetes Node Agent
StartLimitIntervalSec=0
[Service]
ExecStart=/usr/bin/kubelet
Restart=always
RestartSec=2
[Install]
WantedBy=multi-user.target
`;
const PACKAGE_DROP_IN = `[Service]
ExecStart=
ExecStart=/usr/bin/kubelet --kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml
`;

/** As kubeadm writes them, but for the API server, which these hosts do not have. */
const NODE_CONFIG = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: false }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
cgroupDriver: systemd
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
staticPodPath: /etc/kubernetes/manifests
`;
const NODE_DROP_IN = PACKAGE_DROP_IN.replace('--kubeconfig=/etc/kubernetes/kubelet.conf ', '');

/**
 * Puts kubelet and container runtime on a host that has bare etcd binaries, which become the image: nothing named etcd
 * is left in any PATH.
 * @param image as the manifest names it
 * @param node the host is a Kubernetes' node: its kubelet has a configuration and runs, as kubeadm leaves it
 */
export async function installKubelet(host: Host, image: string, { node = false } = {}): Promise<void> {
  if (programs === undefined) throw new Error('the kubelet could not be fetched with micromamba');
  // The kubelet takes the address of the device with this route.
  await must('ip', ['-n', host.ns, 'route', 'replace', 'default', 'via', '10.77.0.1']);
  await host.sh('tar -C / --keep-directory-symlink -x && ldconfig && rm /usr/local/bin/etcd*', {
    input: await readFile(await packContainerRuntime(image)),
  });
  await host.write('/usr/bin/kubelet', await readFile(join(programs, 'kubelet')), { mode: 0o755 });
  await host.write('/usr/local/sbin/help-containers', HELP, { mode: 0o755 });
  await host.write('/etc/containerd/config.toml', RUNTIME_CONFIG);
  await host.write('/usr/lib/systemd/system/containerd.service', RUNTIME);
  await host.write('/usr/lib/systemd/system/kubelet.service', UNIT);
  await host.write('/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf', PACKAGE_DROP_IN);
  if (node) await makeNode(host);
  await host.sh(
    `mkdir -p /etc/kubernetes/manifests && systemctl daemon-reload && systemctl -q enable --now containerd
    for image in /var/lib/images/*.tar; do ctr -n k8s.io images import --snapshotter native "$image"; done
    systemctl -q enable kubelet && systemctl start kubelet`,
  );
}

/**
 * A command that edits etcd's manifest with sed. `sed -i` would put its temporary file beside the manifest, where the kubelet
 * may read it as the same pod, and stop that pod when the file is renamed.
 */
export const editManifest = (expressions: string): string =>
  `cp -p ${MANIFEST} ${MANIFEST_COPY} && sed -i ${expressions} ${MANIFEST_COPY} && mv ${MANIFEST_COPY} ${MANIFEST}`;

/** The kubelet's configuration and drop-in as kubeadm leaves them; its next start is with them. */
export async function makeNode(host: Host): Promise<void> {
  await host.write('/var/lib/kubelet/config.yaml', NODE_CONFIG);
  await host.write('/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf', NODE_DROP_IN);
}

/** As in Kubernetes' package. */
const KUBEADM_DROP_IN = `[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
ExecStart=
ExecStart=/usr/bin/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS
`;

/** Adds kubeadm and its images to a host that has a kubelet. @param etcdImage gets the default etcd */
export async function installKubeadm(host: Host, etcdImage: string): Promise<void> {
  await host.write('/usr/bin/kubeadm', await readFile(join(programs ?? '', 'kubeadm')), { mode: 0o755 });
  await host.write('/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf', KUBEADM_DROP_IN);
  await must('ip', ['netns', 'exec', host.ns, 'sysctl', '-w', 'net.ipv4.ip_forward=1']);
  const listed = await host.sh(
    'systemctl daemon-reload && kubeadm config images list --kubernetes-version "$(kubeadm version -o short)"',
  );
  const images = listed
    .trim()
    .split('\n')
    .filter((image) => !image.includes('/etcd:'));
  const folder = await packControlPlane(programs ?? '', [...images, etcdImage]);
  for (const file of await readdir(folder))
    await host.sh('ctr -n k8s.io images import --snapshotter native -', { input: await readFile(join(folder, file)) });
}
