/** Detects from a pasted text what starts etcd on the hosts that it is about. */
import { anyOf } from '../any-of.ts';
import type { LogLine, Manager } from '../evidence.ts';
import { memoizeByLog } from './whole-text.ts';

/**
 * The signs of each manager, with the strongest first: a pod also has a container, and a container’s host also has
 * systemd. A capture group holds the name of the service or container.
 */
const MANAGER_PATTERNS: readonly (readonly [Manager['kind'], RegExp])[] = [
  ['talos', /\btalosctl\b|^\[?talos\]?[ :]|"?talos-version|^\S+ +(?:apid|machined|trustd) +[A-Z][a-z]+ /],
  ['k0s', /\bk0s (?:server|controller|start|install|status)\b|\/var\/lib\/k0s\b|\bk0scontroller\b|\bcomponent=etcd\b/],
  [
    'rke',
    anyOf([
      /\[etcd\] (?:host \[|Building up etcd|Successfully started|Failed to bring up)/,
      /\brke (?:up|remove|etcd|cert)\b/,
      /\brancher\/\S{0,20}coreos-etcd\b/,
    ]),
  ],
  ['etcd-manager', /\betcd-manager\b|\bkops\b|\/mnt\/master-vol-/],
  ['windows', /Go OS\/Arch: windows\/|"go-os": ?"windows"|\betcd(?:ctl)?\.exe\b|\bWindows (?:7|8|10|11|Server|64)\b/],
  ['snap', /\bsnap\.(etcd)\b|\bsnap (?:services|logs|restart|start|install) (etcd)\b|\/var\/snap\/(etcd)\//],
  [
    'k3s',
    anyOf([
      /\b(k3s|rke2)(?:-server)?(?:\[\d+\]: |\.service\b)/,
      /\/rancher\/(k3s|rke2)\//,
      /\b(k3s|rke2) server\b/,
      /\bv1-(rke2)\b/,
      /\+(k3s|rke2)r?\d/,
      /-k3s\d/,
      /etcd cluster join failed/,
      /Failed to test (?:data store|etcd) connection/,
      /member of the etcd cluster\. Found/,
    ]),
  ],
  ['pod', /^\S+ std(?:out|err) [FP] .*\/bitnami\/|\bkubectl .*logs\b.* ([\w-]*etcd-\d{1,2})(?= |$)/],
  [
    'static-pod',
    anyOf([
      /\bcrictl\b/,
      /\bkubectl\b[^|]{0,80} logs\b/,
      /^\S+ std(?:out|err) [FP] /,
      /^\[pod\//,
      /\bk8s_etcd/,
      /\/etc\/kubernetes\/manifests/,
      /\bkubeadm\b/,
      /^error execution phase/,
      /static [Pp]od\b/,
      /_kube-system\b/,
    ]),
  ],
  [
    'pod',
    anyOf([
      /\bBack-off restarting failed container(?: \S+ in pod ([\w.-]+)_)?/,
      /[\w-]\.svc\b/,
      /Headless service/,
      /unmounted volumes/,
      /^(\S*etcd\S*-\d) +0\/\d /,
      /\bETCD_ON_K8S\b/,
      /member_removal\.log/,
      /\b(?:docker|containerd):\/\/[0-9a-f]{12}/,
    ]),
  ],
  [
    'container',
    anyOf([
      /\b(?:docker|podman)(?:[ -]compose)? (?:(?:logs|exec|inspect|restart)(?: -\S+(?: \d+| "[^"]*")?)* (\w[\w.-]*)|run\b|up\b|ps\b)/,
      /^(?=[\w.-]+ +\| )(?:([\w.-]*etcd[\w.-]*)|[\w.-]*[\w.-][-_]\w+) /,
      /\/docker\/[0-9a-f]{12}/,
      /\/bitnami\//,
      /"stream": ?"std(?:out|err)"/,
    ]),
  ],
  ['openrc', /\brc-service ([\w.-]+)|\/etc\/init\.d\/([\w.-]*etcd[\w.-]*)|\bsupervise-daemon\b/],
  [
    'systemd',
    anyOf(
      [
        /(?<![\w@.-])([\w@.-]{0,60}etcd[\w@-]{0,60})\.service\b/,
        /\bsystemctl \w+ ([\w@-]*etcd[\w@-]*)/,
        /\bjournalctl\b/,
        /^\p{L}{3,5}\.? +\d+ [\d:.]+ \S+ (?:(etcd\d)|etcd)\[\d+\]: /u,
      ],
      'u',
    ),
  ],
  ['command', /^(?:\S[^\s@]*@\S+?(?:\s[^$#]{0,79})?[$#]|[$#]) (?:sudo )?(?:[\w./~-]*\/)?etcd(?: --?[a-z]|$)/],
];

/** The service's name if the text shows none. */
const NAMES: Partial<Record<Manager['kind'], string>> = { k3s: 'k3s', systemd: 'etcd', openrc: 'etcd' };

export function detectManager(lines: readonly LogLine[]): Manager | undefined {
  for (const [kind, sign] of MANAGER_PATTERNS) {
    const matches = lines.map(({ raw }) => sign.exec(raw)).filter((match) => match !== null);
    if (matches.length === 0) continue;
    // The first capture group that matched, in the first line that has one.
    const name =
      matches.flatMap((match) => match.slice(1).find((group) => group !== undefined) ?? [])[0] ?? NAMES[kind];
    return { kind, ...(name !== undefined && { name: name === 'rke2' ? 'rke2-server' : name }) };
  }
  return undefined;
}

/** Last lines of etcd and systemd about a stop that was complete. */
export const ORDERLY_END =
  /closed etcd server|skipped leadership transfer|stopped (?:remote )?peer\b|Deactivated successfully|^Stopped /;

/**
 * Whether etcd shut down cleanly on request. A static pod never counts: the kubelet stops it only if something is
 * wrong.
 */
export const isOrderlyStop = (lines: readonly LogLine[]): boolean =>
  lines.some(({ message }) => ORDERLY_END.test(message)) && detectManager(lines)?.kind !== 'static-pod';

const UNIT = /(?<![\w@.:/-])(?<unit>[\w@:][\w@.:\\-]{0,200})\.service\b|\bJob for (?<job>[\w@:-]+)(?= failed)/;
/** The name of a pod's container, as the kubelet and crictl print it. */
const CONTAINER = /\bfailed container=\\?"?(?<name>[\w-]+)/;
/** The first line of "systemctl status". */
const HEADING = /^[●×○*] (?<unit>[\w@.:\\-]+)\.service\b/;
/** The lines below that heading, which name no unit. */
const BELOW_HEADING = /^(?:Active|Loaded|Process|Main PID): /;
/** Names of units and containers that run etcd. */
const ETCD_SERVICE_NAME = /etcd|k3s|rke2|k0s|microk8s/i;
/** A unit of any name may start etcd. */
const STARTS_ETCD = /(?:ExecStart=|Process: \d+ ExecStart=).{0,300}\betcd\b|[└├]─\d+ \S*\betcd\b/;

/**
 * Finds the unit or container that a line is about: in the line itself, or in the heading of the `systemctl status`
 * above it.
 */
function findName(line: LogLine, lines: readonly LogLine[]): string | undefined {
  const { unit, job } = UNIT.exec(line.raw)?.groups ?? {};
  const name = unit ?? job ?? CONTAINER.exec(line.raw)?.groups?.name;
  if (name !== undefined || !BELOW_HEADING.test(line.message)) return name;
  const headings = lines.filter(({ raw, row = 0 }) => row < (line.row ?? 0) && HEADING.test(raw));
  const last = headings.toSorted((a, b) => (a.row ?? 0) - (b.row ?? 0)).at(-1);
  return last && HEADING.exec(last.raw)?.groups?.unit;
}

const startsEtcd = memoizeByLog((lines) => lines.some(({ raw }) => STARTS_ETCD.test(raw)));

/**
 * Whether a line is about a service other than etcd. Those fail for reasons of their own, or because they do not reach
 * etcd.
 */
export function isOfOtherService(line: LogLine, lines: readonly LogLine[]): boolean {
  const name = findName(line, lines);
  return name !== undefined && !ETCD_SERVICE_NAME.test(name) && !startsEtcd(lines);
}
