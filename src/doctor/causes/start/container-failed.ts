/** Cause: Docker, containerd or the kubelet cannot start etcd's container, so etcd never runs. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { matchFirst } from '../../checks/helpers.ts';
import { ifText } from '../../log/whole-text.ts';
import { type Cause, DOWNTIME_EFFECTS, type Pattern } from '../types.ts';

/** Errors of Docker that have their own remedy. They run as a check, so that they take precedence over all patterns. */
const DOCKER_PATTERNS: readonly Pattern[] = [
  {
    match: /iptables: No chain\/target\/match by that name/,
    title: t`Docker’s firewall rules are gone, so it cannot publish the port`,
    instructions: t`Something flushed or reloaded the firewall. Restart Docker to recreate its rules. This also restarts its containers.`,
    commands: ['sudo systemctl restart docker', 'sudo iptables -t nat -S DOCKER'],
  },
  {
    match: /permission denied while trying to connect to the Docker daemon socket/,
    title: t`Your user is not allowed to use Docker`,
    instructions: t`Run the command with sudo, or add your user to the docker group (equivalent to root access) and log in again.`,
    commands: ['sudo docker ps', 'sudo usermod -aG docker "$USER"'],
  },
  {
    match: /Error response from daemon: Get "?https:\/\/(?<registry>[\w.-]+)\/v\d\//,
    title: t`Docker cannot reach {registry} to pull the image`,
    instructions: [
      t`Allow access to the registry, or set a proxy for the Docker service (HTTPS_PROXY in a docker.service drop-in): it does not see your shell variables.`,
      t`The etcd image is also available at quay.io/coreos/etcd and registry.k8s.io/etcd. Or pull it on another machine and transfer it with "docker save" and "docker load".`,
    ],
    commands: ['curl -sSI https://{registry}/v2/', 'systemctl show docker -p Environment'],
  },
  {
    match: /exec(?:: "?| )(?:\/\S*\/)?(?<shell>ba|da|a)?sh"?: (?:executable file not found|stat |no such file)/,
    title: t`The etcd image has no shell; nothing is wrong with the container`,
    instructions: [
      t`Newer images contain only the etcd binaries. Run them without "sh -c": docker exec CONTAINER etcdctl endpoint health`,
      t`To get a shell, start another container that shares etcd’s network and volumes: docker run --rm -it --network container:CONTAINER --volumes-from CONTAINER alpine sh. In Kubernetes, use "kubectl debug".`,
    ],
    commands: ['sudo docker exec CONTAINER etcdctl endpoint health'],
  },
  {
    match: /container name "\/?(?<name>[\w.-]{1,100})" is already in use/,
    title: t`A container named {name} already exists, possibly stopped`,
    instructions: [
      t`Check whether it is running and is the etcd you want: if so, restart it instead of creating a new container.`,
      t`To replace it, first check where its data is. A host directory or volume is kept; data stored only in the container is deleted with it. Renaming the old container keeps both.`,
    ],
    commands: [
      'sudo docker ps -a --filter name={name}',
      'sudo docker start {name}',
      "sudo docker inspect --format '{{json .Mounts}}' {name}",
      'sudo docker rename {name} {name}-old',
    ],
  },
  {
    match: /manifest (?:for (?<image>\S*etcd\S*:)(?<tag>\d[\w.-]*) not found|unknown: .*etcd:\d)/,
    title: t`The registry has no image with this tag: etcd tags start with "v"`,
    instructions: t`Use {image}v{tag}, with "v" before the version number.`,
    commands: ['sudo docker pull {image}v{tag}'],
  },
];

export const containerFailed: Cause = {
  id: 'container-failed',
  family: 'start',
  title: t`The container runtime cannot start the container`,
  explanation: t`etcd never ran: the problem is the image, a mount, a name or the runtime itself.`,
  patterns: [
    {
      match: /unbound immediate PersistentVolumeClaims|persistentvolumeclaim "[^"]{1,253}" not found/,
      instructions: t`The pod is waiting for its volume. Without a default storage class, no volume is provisioned: install a class (such as local-path), set an existing one in the chart values or create the volumes yourself.`,
      commands: ['kubectl get storageclass', 'kubectl get pvc', 'kubectl describe pvc'],
    },
    {
      match: /have free ports for the requested pod ports/,
      instructions: t`The pod requests ports on its node (hostPort or hostNetwork) that another pod or program is using, such as 2379 and 2380 of the control plane’s etcd. Use different ports, or use the pod network.`,
      commands: ['kubectl get pods -A -o wide | grep etcd'],
    },
    {
      match: /exec: \\*"(?<flag>--?[\w-]{1,60})[^"\\]{0,200}\\*": (?:executable file not found|stat )/,
      title: t`The image has no entrypoint, so {flag} is treated as the program`,
      instructions: t`Put the program between the image and its flags: "… IMAGE /usr/local/bin/etcd {flag} …". In a manifest or Compose file, it is the first word of "command".`,
    },
    {
      match: /exec: "(?<tool>curl|wget|nc|bash|sh|cat|grep|ps)": (?:executable file not found|stat )/,
      title: t`The container health check fails because the image has no {tool}; etcd itself may be healthy`,
      when: ifText((lines) => lines.some(({ raw }) => /\bunhealthy\b|health-?check|probe\b/i.test(raw))),
      instructions: t`Use a check that the image can run: ["CMD", "etcdctl", "endpoint", "health"]. Then recreate the container.`,
      commands: [({ settings }) => settings],
    },
    {
      match: anyCaseOf([
        /OCI runtime (?:create|exec) failed/,
        'Unable to attach or mount volumes',
        'Multi-Attach error',
        /MountVolume\.\w+ failed/,
        /failed to create (?:containerd task|shim)/,
        'ImagePullBackOff',
        'ErrImagePull',
        'Conflict. The container name',
        /manifest (?:for \S{1,120} not found|unknown)/,
        'no matching manifest for',
        /failed to (?:pull|resolve) image/,
        'Cannot connect to the Docker daemon',
        'trying to connect to the Docker daemon socket',
        /cgroups?: cgroup mountpoint does not exist/,
        /container runtime (?:is down|network not ready)/,
      ]),
      certainty: 'proved',
      // A line about an image or a missing shell tool counts only if it mentions etcd or Kubernetes.
      when: ({ raw }) =>
        !/image "|image: |exec: \\*"(?:curl|wget|nc|env|bash|sh)\\*"/.test(raw) || /etcd|k3s|rke2|pause|kube/.test(raw),
    },
  ],
  checks: [matchFirst(DOCKER_PATTERNS)],
  ruledOutByLaterOutput: [etcdIsRunning],
  leadsTo: DOWNTIME_EFFECTS,
  isGeneric: true,
  instructions: t`Fix the error in that line, then check etcd’s own log again.`,
  commands: [
    ({ settings }) => settings,
    'sudo crictl ps -a',
    ({ unit }) => unit && 'journalctl -u containerd -n 50 --no-pager',
  ],
};
