import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { matchFirst } from '../../checks/helpers.ts';
import { ifText } from '../../log/whole-text.ts';
import { type Cause, DOWN, type Pattern } from '../types.ts';

const IMAGE_PATTERNS: readonly Pattern[] = [
  {
    match: /iptables: No chain\/target\/match by that name/,
    title: t`Docker’s rules in the firewall are gone, so it cannot publish the port`,
    instructions: t`Something emptied the firewall or loaded it anew. Restart Docker: it writes its rules again. Its containers restart with it.`,
    commands: ['sudo systemctl restart docker', 'sudo iptables -t nat -S DOCKER'],
  },
  {
    match: /permission denied while trying to connect to the Docker daemon socket/,
    title: t`Your user may not use Docker`,
    instructions: t`Put sudo before the command, or add your user to the group docker (which makes it as mighty as root) and log in again.`,
    commands: ['sudo docker ps', 'sudo usermod -aG docker "$USER"'],
  },
  {
    match: /Error response from daemon: Get "?https:\/\/(?<registry>[\w.-]+)\/v\d\//,
    title: t`Docker does not reach {registry}, so it cannot fetch the image`,
    instructions: [
      t`Open the way to it, or give the Docker service its proxy (HTTPS_PROXY in a drop-in of docker.service): variables of your shell do not reach it.`,
      t`etcd’s image is also at quay.io/coreos/etcd and registry.k8s.io/etcd. Or fetch it on another machine, and bring it here with "docker save" and "docker load".`,
    ],
    commands: ['curl -sSI https://{registry}/v2/', 'systemctl show docker -p Environment'],
  },
  {
    match: /exec(?:: "?| )(?:\/\S*\/)?(?<shell>ba|da|a)?sh"?: (?:executable file not found|stat |no such file)/,
    title: t`The image of etcd has no shell, so nothing is wrong with the container`,
    instructions: [
      t`Newer images have only etcd’s own programs. Call them without "sh -c": docker exec CONTAINER etcdctl endpoint health`,
      t`For a shell beside etcd start another container in its network and with its files: docker run --rm -it --network container:CONTAINER --volumes-from CONTAINER alpine sh. In Kubernetes "kubectl debug" does that.`,
    ],
    commands: ['sudo docker exec CONTAINER etcdctl endpoint health'],
  },
  {
    match: /container name "\/?(?<name>[\w.-]{1,100})" is already in use/,
    title: t`There is already a container named {name}, perhaps a stopped one`,
    instructions: [
      t`See whether it runs, and whether it is the etcd that you want: then start it again, and make none.`,
      t`If it is to be replaced, look first where its data is. A folder or volume of the host stays; what is only in the container goes with it. Renaming the old one keeps both.`,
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
    title: t`The registry has no image with this tag: those of etcd begin with "v"`,
    instructions: t`Take {image}v{tag}, with the "v" before the number.`,
    commands: ['sudo docker pull {image}v{tag}'],
  },
];

export const containerFailed: Cause = {
  id: 'container-failed',
  family: 'start',
  title: t`The container runtime cannot start the container`,
  explanation: t`etcd did not run at all: the image, a mount, a name or the runtime itself is the problem.`,
  patterns: [
    {
      match: /unbound immediate PersistentVolumeClaims|persistentvolumeclaim "[^"]{1,253}" not found/,
      instructions: t`The pod waits for its volume. Without a default storage class nothing makes one: install one (as local-path), name an existing one in the chart’s values, or create the volumes yourself.`,
      commands: ['kubectl get storageclass', 'kubectl get pvc', 'kubectl describe pvc'],
    },
    {
      match: /have free ports for the requested pod ports/,
      instructions: t`The pod asks for ports of its node (hostPort or hostNetwork), and another pod or program has them there, as the etcd of the control plane has 2379 and 2380. Give it other ports, or let it use the network of the pods.`,
      commands: ['kubectl get pods -A -o wide | grep etcd'],
    },
    {
      match: /exec: \\*"(?<flag>--?[\w-]{1,60})[^"\\]{0,200}\\*": (?:executable file not found|stat )/,
      title: t`The image starts no program by itself, so {flag} is taken for one`,
      instructions: t`Write the program between the image and its flags: "… IMAGE /usr/local/bin/etcd {flag} …". In a manifest or a compose file it is the first word of "command".`,
    },
    {
      match: /exec: "(?<tool>curl|wget|nc|bash|sh|cat|grep|ps)": (?:executable file not found|stat )/,
      title: t`The health check of the container fails because its image has no {tool}; etcd itself may be well`,
      when: ifText((lines) => lines.some(({ raw }) => /\bunhealthy\b|health-?check|probe\b/i.test(raw))),
      instructions: t`Let the check run what the image has: ["CMD", "etcdctl", "endpoint", "health"]. Then make the container anew.`,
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
      // Ignore images of programs other than etcd and Kubernetes.
      when: ({ raw }) =>
        !/image "|image: |exec: \\*"(?:curl|wget|nc|env|bash|sh)\\*"/.test(raw) || /etcd|k3s|rke2|pause|kube/.test(raw),
    },
  ],
  checks: [matchFirst(IMAGE_PATTERNS)],
  ruledOutBy: [etcdIsRunning],
  leadsTo: DOWN,
  isGeneric: true,
  instructions: t`Fix what the line names; then check etcd’s own log again.`,
  commands: [
    ({ settings }) => settings,
    'sudo crictl ps -a',
    ({ unit }) => unit && 'journalctl -u containerd -n 50 --no-pager',
  ],
};
