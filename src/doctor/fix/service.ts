/** Commands for what starts etcd on a host: a unit of systemd, a service of OpenRC, a container or a pod. */

import { cleanLine } from '../../base/clean.ts';
import { quote } from '../../base/quote.ts';
import type { Manager, ManagerKind, MemberEvidence } from '../evidence.ts';
import type { Platform } from './platform.ts';

/** Each command is '' if it does not exist, or if the service manager is unknown. */
export interface Service {
  status: string;
  start: string;
  stop: string;
  restart: string;
  /** Reloads the service's files. */
  reload: string;
  /** How it starts etcd: command line, variables, limits. */
  settings: string;
  /** Shows only these properties of the settings. A manager that cannot select any shows its usual output. */
  select(...properties: string[]): string;
  /** Shows the last lines of etcd's log. */
  log(lines?: number): string;
  /** Published ports of a container. */
  ports: string;
  /** Lists all services for etcd on that host. */
  all: string;
  /** Name of the unit, for commands that only systemd has. */
  unit: string;
}

export type Command = string | ((etcd: Service) => string);

const NONE: Service = {
  status: '',
  start: '',
  stop: '',
  restart: '',
  reload: '',
  settings: '',
  select: () => '',
  log: () => '',
  ports: '',
  all: '',
  unit: '',
};

const createUnit = (unit: string): Service => ({
  ...NONE,
  status: `systemctl status ${unit}`,
  start: `sudo systemctl start ${unit}`,
  stop: `sudo systemctl stop ${unit}`,
  restart: `sudo systemctl restart ${unit}`,
  reload: 'sudo systemctl daemon-reload',
  settings: `systemctl cat ${unit}`,
  select: (...properties) => `systemctl show ${unit}${properties.map((each) => ` -p ${each}`).join('')}`,
  log: (lines = 50) => `journalctl -u ${unit} -n ${lines} --no-pager`,
  all: 'systemctl list-units --all | grep -i etcd',
  unit,
});

/** @param logFile quoted for the shell. If it is unknown, `log` searches the service's files for its path instead. */
function createOpenrcService(name: string, logFile: string | undefined): Service {
  const files = `/etc/init.d/${name} /etc/conf.d/${name}`;
  return {
    ...NONE,
    status: `rc-service ${name} status`,
    start: `sudo rc-service ${name} start`,
    stop: `sudo rc-service ${name} stop`,
    restart: `sudo rc-service ${name} restart`,
    settings: `cat ${files}`,
    select: () => `cat ${files}`,
    log: (lines = 50) => (logFile === undefined ? `grep -H log ${files}` : `sudo tail -n ${lines} ${logFile}`),
    all: 'rc-status --all | grep -i etcd',
  };
}

/** @param tool docker or podman, with the account that owns the container */
const createContainer = (tool: string, name: string): Service => ({
  ...NONE,
  status: `${tool} ps -a --filter name=${name}`,
  start: `${tool} start ${name}`,
  stop: `${tool} stop ${name}`,
  restart: `${tool} restart ${name}`,
  settings: `${tool} inspect ${name}`,
  select: () => `${tool} inspect ${name}`,
  log: (lines = 50) => `${tool} logs --tail ${lines} ${name}`,
  ports: `${tool} port ${name}`,
  all: `${tool} ps -a | grep -i etcd`,
});

/** The kubelet starts a stopped container again at once, so stopping it also serves as start and restart. */
function createStaticPod(id = '$(sudo crictl ps -a --name etcd -q | head -n 1)'): Service {
  const stop = `sudo crictl stop ${id}`;
  const settings = `sudo crictl inspect ${id}`;
  return {
    ...NONE,
    status: settings,
    start: stop,
    stop,
    restart: stop,
    settings,
    select: () => settings,
    log: (lines = 50) => `sudo crictl logs --tail ${lines} ${id}`,
    all: 'sudo crictl ps -a | grep etcd',
  };
}

const createPod = (name = 'POD'): Service => ({
  ...NONE,
  status: `kubectl describe pod ${name}`,
  settings: `kubectl describe pod ${name}`,
  select: () => `kubectl describe pod ${name}`,
  log: () => `kubectl logs ${name} --previous`,
});

const createSnap = (name: string): Service => ({
  ...NONE,
  status: `snap services ${name}`,
  start: `sudo snap start ${name}`,
  stop: `sudo snap stop ${name}`,
  restart: `sudo snap restart ${name}`,
  settings: `cat /var/snap/${name}/common/*.yml`,
  select: () => `snap services ${name}`,
  log: (lines = 50) => `sudo snap logs ${name} -n ${lines}`,
});

/** Talos has no shell: everything goes through its API. */
const TALOS: Service = {
  ...NONE,
  status: 'talosctl -n NODE service etcd',
  restart: 'talosctl -n NODE reboot',
  log: (lines = 50) => `talosctl -n NODE logs etcd --tail ${lines}`,
  all: 'talosctl -n NODE services',
};

const WINDOWS: Service = {
  ...NONE,
  status: 'Get-Service *etcd*',
  start: 'Start-Service etcd',
  stop: 'Stop-Service etcd',
  restart: 'Restart-Service etcd',
  settings: 'Get-CimInstance Win32_Process -Filter "Name=\'etcd.exe\'" | Select-Object CommandLine',
  all: 'Get-Process etcd',
};

/** kOps runs etcd inside this pod, which logs to a file on the host. */
const ETCD_MANAGER: Service = {
  ...NONE,
  status: 'kubectl -n kube-system get pods -l k8s-app=etcd-manager-main -o wide',
  restart: 'sudo crictl stop $(sudo crictl ps --name etcd-manager -q)',
  settings: 'sudo cat /etc/kubernetes/manifests/etcd*.manifest',
  log: (lines = 50) => `sudo tail -n ${lines} /var/log/etcd.log`,
  all: 'sudo crictl ps -a | grep etcd-manager',
};

const PLATFORM_SERVICES: Partial<Record<Platform, Service>> = { microk8s: createUnit('snap.microk8s.daemon-etcd') };

/**
 * Quotes a name from a host or a pasted text. One with unusual characters is dropped, because they could be taken for a
 * placeholder.
 */
const quoteName = (name: string | undefined): string | undefined =>
  name !== undefined && /^[\w@.:/\\-]{1,255}$/.test(name) ? quote(cleanLine(name)) : undefined;

/** The default if no service manager is known. */
export const USUAL_SERVICE = createUnit('etcd');

/** undefined: the commands depend on the container that was found. */
const SERVICES: Record<ManagerKind, ((name: string | undefined, manager: Manager) => Service) | undefined> = {
  systemd: (name = 'etcd') => createUnit(name),
  openrc: (name, { logFile }) => createOpenrcService(name ?? 'etcd', quoteName(logFile)),
  'static-pod': undefined,
  container: undefined,
  k3s: (name = 'k3s', { rancher, logFile }) =>
    rancher?.usesOpenrc ? createOpenrcService(name, quoteName(logFile)) : createUnit(name),
  pod: createPod,
  // The service's own commands need no path, whereas sudo on Red Hat does not find k0s in /usr/local/bin.
  k0s: (_name, { usesOpenrc, logFile }) =>
    usesOpenrc ? createOpenrcService('k0scontroller', quoteName(logFile)) : createUnit('k0scontroller'),
  rke: () => createContainer('sudo docker', 'etcd'),
  snap: (name = 'etcd') => createSnap(name),
  talos: () => TALOS,
  windows: () => WINDOWS,
  'etcd-manager': () => ETCD_MANAGER,
  command: () => NONE,
};

export function describeService(
  { manager, container }: Pick<MemberEvidence, 'manager' | 'container'>,
  platforms: readonly Platform[] = [],
): Service {
  const platformService = platforms.flatMap((each) => PLATFORM_SERVICES[each] ?? [])[0];
  if (platformService !== undefined) return platformService;
  const name = quoteName(manager?.name);
  // A container that only a pasted text shows is assumed to be Docker's.
  const { tool, owner } = container ?? (manager?.kind === 'container' ? { tool: 'docker' } : {});
  const create = manager && SERVICES[manager.kind];
  if (create) return create(name, manager);
  if (manager === undefined && container === undefined) return NONE;
  // Without docker or podman as its tool, the container is the kubelet's.
  if (tool === undefined) return createStaticPod(quoteName(container?.id));
  const account = quoteName(owner);
  return createContainer(
    `sudo ${account === undefined ? '' : `-iu ${account} `}${tool}`,
    quoteName(container?.name) ?? name ?? 'CONTAINER',
  );
}
