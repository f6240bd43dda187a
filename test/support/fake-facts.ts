/** What the facts script reports about a host in memory. */
import { CURRENT, getProgramLink, PROGRAM_FOLDER } from '../../src/etcd/release.ts';
import type { FactRecord } from '../../src/hosts/facts-lines.ts';
import { process as etcdProcess, record } from '../hosts/discovery/report.ts';
import { KUBELET, listPodFlags, MANIFEST } from './fake-kubelet.ts';
import type { MemoryHost } from './memory-host.ts';

interface HostState {
  name: string;
  address: string;
  peers: readonly string[];
  packageArch?: string;
  /** Versions of etcd's package. */
  candidate: string;
  installed: string;
  running: { version: string | undefined; settings: Record<string, string> } | undefined;
  /** Absent: without data. */
  dataDir: string | undefined;
  disk?: DataDisk | undefined;
}

/** A disk for /var/lib/etcd. */
export interface DataDisk {
  isMounted: boolean;
  isInFstab: boolean;
}

const UNITS = '/etc/systemd/system/';

export function listFacts(files: MemoryHost['files'], state: HostState): FactRecord[] {
  const { name, address, peers, candidate, installed, running, dataDir } = state;
  const release = files.get(CURRENT)?.target;
  const exe = release ? `${PROGRAM_FOLDER}/${release}/etcd` : '/usr/bin/etcd';
  const facts: [key: string, ...fields: string[]][] = [
    ['hostname', name],
    ['machineid', name.repeat(8)],
    ['os', 'ID', 'debian'],
    ['os', 'VERSION_ID', '13'],
    ['arch', 'aarch64'],
    ['bits', '64'],
    ['cores', '4'],
    ['memory', `${4 * 2 ** 20}`],
    ['etcduser', 'yes'],
    ['init', 'systemd'],
    ['uptime', (5000 + process.uptime()).toFixed(1)],
    ['timekeeper', 'systemd-timesyncd', 'yes', 'systemd-timesyncd.service'],
    ['ip', `2: eth0    inet ${address}/24 scope global eth0`],
    ...peers.map((to): [string, ...string[]] => ['source', to, address]),
    ['package', 'apt', state.packageArch ?? 'arm64'],
    ['policy', 'etcd-server:'],
    ['policy', `  Candidate: ${candidate}-1`],
    ['installed', 'etcd-server', 'installed', `${installed}-1`],
    ['etcd', release ? getProgramLink('etcd') : '/usr/bin/etcd'],
    ['etcdutl', 'there'],
    ['etcdversion', `etcd Version: ${installed}`],
    ['mount', '/var/lib/etcd/lab', '/var/lib/etcd', '/lab'],
    ['fs', '4096', '8000000', '6000000', 'ext4', '/var/lib/etcd'],
    ...['/', '/etc/etcd', '/usr', PROGRAM_FOLDER, '/usr/local/bin'].map((path): [string, ...string[]] => [
      'mount',
      path,
      '/',
      path,
    ]),
    ['fs', '4096', '8000000', '6000000', 'ext4', '/'],
    ['mounted', '/', 'ext4', '/dev/mmcblk0p2'],
  ];
  if (state.disk?.isMounted) facts.push(['mounted', '/var/lib/etcd', 'ext4', '/dev/sda1']);
  if (state.disk?.isInFstab) facts.push(['fstab', '/var/lib/etcd']);
  if (dataDir)
    facts.push(
      ['stat', dataDir, '700', 'etcd', 'etcd', '4096', 'directory', '1700000000'],
      ['datadir', dataDir, 'no', 'yes'],
    );
  const timers = [...files.keys()].filter((path) => path.startsWith(UNITS) && path.endsWith('.timer'));
  const hasKubelet = files.has(KUBELET);
  if (hasKubelet) facts.push(['kubelet', KUBELET]);
  const launch = files.has(MANIFEST)
    ? { argv: listPodFlags(files), user: 'root', container: 'kubernetes' }
    : { service: 'etcd', environment: running?.settings };
  const units = [hasKubelet ? 'kubelet.service' : 'etcd.service', ...timers.map((path) => path.slice(UNITS.length))];
  return [
    ...facts.map(([key, ...fields]) => record(key, fields)),
    ...(running ? etcdProcess({ pid: 7, ...launch, version: running.version, exe }) : []),
    ...units.flatMap((id) => [
      record('unit', [`Id=${id}`]),
      record('unit', ['LoadState=loaded']),
      record('unit', [`ActiveState=${running || id !== 'etcd.service' ? 'active' : 'inactive'}`]),
      record('unit', [`FragmentPath=${UNITS}${id}`]),
      record('unit', ['NeedDaemonReload=no']),
      record('unit', ['']),
      ...(files.has(`${UNITS}${id}`) ? [record('atboot', [id])] : []),
    ]),
  ];
}
