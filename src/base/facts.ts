/**
 * Facts about a host: gathered by `hosts/facts`, read by `plan`, the wizard and the doctor.
 * Every string in here came from the host and is untrusted: clean it before showing it.
 */

/** How commands get root privileges on a host. */
export type Privilege = 'root' | 'sudo' | 'sudo-password' | 'doas' | 'none';
/** The init systems that can run etcd. */
export const INIT_NAMES = ['systemd', 'openrc'] as const;
export type InitName = (typeof INIT_NAMES)[number];
export type InitSystem = InitName | 'other';

export const isInitName = (name: string | undefined): name is InitName => INIT_NAMES.some((each) => each === name);

export interface FileFact {
  path: string;
  kind: 'file' | 'folder' | 'link' | 'other';
  /** Permission bits, e.g. 0o640; of the link's target for a file reached through a link. */
  mode: number;
  owner: string;
  group: string;
  size: number;
  /** When content, mode or owner last changed (ctime), by the host's clock; copying a file does not keep it. Epoch milliseconds. */
  changedAt?: number;
  /** Where a link points to, as written. */
  target?: string;
  /** Hex SHA-256 of regular files that were asked for. */
  sha256?: string;
  /** Content of public files that were asked for (never of keys), at most 256 KiB. */
  content?: string;
  /** The content in base64, if it is binary. */
  base64?: string;
  /** For a private key, with the question `publicKeys`: its public key as base64 DER (SPKI), derived on the host. */
  publicKey?: string;
  /** The file exists but could not be read without more rights. */
  unreadable?: boolean;
}

export interface EtcdProcess {
  pid: number;
  user: string;
  /** Full command line, one element per argument. */
  argv: string[];
  /** ETCD_* variables of its environment; none if `isEnvironmentHidden`. */
  environment: Record<string, string>;
  /** Its environment could not be read without more rights. */
  isEnvironmentHidden?: boolean;
  /** systemd unit or OpenRC service that it belongs to, where known. */
  service?: string;
  /** Effective data directory: from a flag, the environment, the configuration file or etcd's default. */
  dataDir?: string;
  /** Its program file, links resolved; absent if unreadable. */
  exe?: string;
  /**
   * etcd's version. It is read only with the question `discover`, or if the program file was replaced after the start,
   * and never in a container.
   */
  version?: string;
  /** Epoch milliseconds by the host's clock. */
  startedAt?: number;
  /** Container id, or "yes" if unknown. "machine": in a virtual machine or system container, which is another host. */
  container?: string;
  cwd?: string;
  /** File that its log goes to. */
  output?: string;
  openFiles?: { used: number; limit?: number };
  uid?: number;
  gid?: number;
  /** Ids of its supplementary groups, separated by commas. */
  groups?: string;
  /** Has CAP_DAC_OVERRIDE or CAP_DAC_READ_SEARCH. */
  canReadAll?: boolean;
  /**
   * Number of stored keys; known only if it answers without TLS on the host's loopback (the package's default member).
   */
  keyCount?: number;
}

export interface Listener {
  port: number;
  /** Local address as `ss`/`netstat` prints it, without brackets: 0.0.0.0, ::, 10.0.11.1, *. */
  address: string;
  process?: string;
  pid?: number;
}

export interface Mount {
  /** The path that was asked for. */
  path: string;
  /** Where the path leads, if it has links. It need not exist. */
  realPath?: string;
  /** Where its file system is mounted. */
  point?: string;
  fsType: string;
  availableBytes: number;
  sizeBytes: number;
  source: string;
  readOnly?: true;
  /** Its block device is an SD card. From the kernel's device type, since an eMMC is named mmcblk, too. */
  sdCard?: true;
}

export interface DataDirFact {
  path: string;
  exists: boolean;
  /** `member/wal` holds at least one *.wal file: this member has been started before. */
  hasWal: boolean;
  empty: boolean;
  mode?: number;
  owner?: string;
  group?: string;
  /** It could not be read without more rights: `hasWal` and `empty` are then unknown and false. */
  unreadable?: boolean;
  /** Process IDs of etcd instances that have another database open than the one in this directory. */
  notUsedBy?: number[];
}

/** What the next start of a service would use, besides the files that were asked for. */
export interface LaunchFacts {
  /** The unit and its drop-ins in systemd's order, including those that it has not loaded yet. */
  unitFiles: string[];
  /** Other manifests with an etcd in the kubelet's folder. */
  manifests: string[];
  texts: LaunchText[];
  /** Files that the service names, and that do not exist. */
  missing: string[];
  programs: ProgramFact[];
  /** The ETCD_ variables that systemd gives every service, as `systemctl show-environment` prints them. */
  managerEnvironment?: string[];
}

export interface LaunchText {
  path: string;
  text: string;
  /** Epoch milliseconds. */
  modifiedAt?: number;
  /** Lines are left out, because they may hold a secret or the file is too large. */
  isIncomplete?: true;
}

/** An etcd program that a service starts. */
export interface ProgramFact {
  path: string;
  exists: boolean;
  version?: string;
  /** With links resolved. */
  target?: string;
}

export interface ServiceFact {
  name: string;
  exists: boolean;
  /** systemd's ActiveState, or OpenRC's state in the same terms: active, inactive, failed, activating. */
  active: string;
  enabled: boolean;
  masked: boolean;
  /** The loaded unit file and its drop-ins, separated by spaces. */
  fragment?: string;
  /** systemd: unit files changed since the last daemon-reload. */
  needsReload?: boolean;
}

export interface HostFacts {
  /** Member name in the profile. */
  host: string;
  user: string;
  uid: number;
  privilege: Privilege;
  /** Commands run without SSH. */
  isThisComputer?: true | undefined;
  hostname: string;
  machineId?: string;
  os: { id: string; versionId: string; name: string };
  /** `uname -m`: x86_64, aarch64, armv7l. */
  kernelArch: string;
  /** `uname -r`: 6.12.47+rpt-rpi-v8. */
  kernel?: string;
  /** By the host's clock, epoch milliseconds. */
  bootedAt?: number;
  /** The kernel's random id of this boot. */
  bootId?: string | undefined;
  /** An installed update has asked for a reboot. */
  needsReboot?: true;
  /** Word size of the userland (ELF class of /bin/sh), which can differ from the kernel's on a Pi. */
  userlandBits: 32 | 64;
  /** dpkg's or apk's architecture, e.g. arm64, armhf, aarch64. */
  packageArch?: string;
  init: InitSystem;
  clock: {
    /** Host's clock minus the controller's, milliseconds, measured at the middle of the round trip. */
    skewMs: number;
    /** Half of the round trip: how far skewMs may be off, milliseconds. */
    errorMs: number;
    synchronised?: boolean;
    /** A time service set the clock and was then stopped, as on DietPi. The clock may have drifted since. */
    isSetAtBoot?: boolean;
    service?: string;
    /** Its unit name: ntpsec and openntpd both run as ntpd. Without `service`: an installed time service that is not running. */
    unit?: string;
  };
  /** `isTemporary`: an IPv6 privacy address, which expires within days. */
  addresses: { interface: string; address: string; dynamic: boolean; isTemporary?: true }[];
  /** name → its addresses from the host's own resolver (hosts file and DNS); empty when unknown. */
  resolves: Record<string, string[]>;
  /** cloud-init rewrites /etc/hosts at every boot (`manage_etc_hosts`), as on Raspberry Pi OS. Only if that file was asked for. */
  cloudInit?: {
    template: FileFact;
    /** name → its addresses from DNS alone, for names that /etc/hosts has and the template lacks; empty when unknown. */
    inDns: Record<string, string[]>;
  };
  /** Destination → the source address that the host would dial it from; none where it has no route or no `ip`. */
  sources?: Record<string, string>;
  /** Destination → the route that forbids it: "unreachable 10.0.11.2". */
  blockedRoutes?: Record<string, string>;
  /** Address → its names from the host's own resolver (PTR records, hosts file). */
  reverse?: Record<string, string[]>;
  /** The etcd binary that a unit would start. */
  etcd?: { path: string; version: string };
  /** An installed etcd that does not run: for another processor, or damaged. `output`: its first line, raw. */
  etcdBroken?: { path: string; output: string };
  /** etcdutl is installed; it restores snapshots since etcd 3.6. */
  etcdutl?: true;
  /** If asked for. */
  etcdctl?: { path: string; version: string };
  /** Those of the start check's programs, etcdctl and openssl, that are not installed. */
  missingPrograms?: string[];
  kubelet?: { path: string };
  /** The distribution's etcd package. */
  package: {
    manager: 'apt' | 'apk' | 'dnf' | 'none';
    name?: string;
    /** The installed version. */
    installed?: string;
    /** The version that the package manager offers. */
    candidate?: string;
    /** Alpine's separate package etcd-utl is installed, or would be installed together with etcd. */
    optional?: true;
    /** Debian's package was removed, but not purged yet. */
    canBePurged?: true;
    /** The package manager has package lists, and etcd is not in them. */
    none?: true;
  };
  /** Installed version of the distribution's OpenSSL package. */
  openssl?: string;
  etcdProcesses: EtcdProcess[];
  listeners: Listener[];
  mounts: Mount[];
  /**
   * If any mounts were asked for: where file systems are mounted now, and where /etc/fstab expects them. `units` has
   * the names of the administrator's mount units, by mount point. `idle` are automount points without a mount.
   */
  mountPoints?: { mounted: string[]; inFstab: string[]; units?: Record<string, string>; idle?: string[] };
  /** Folders with a write-ahead log that one of the `configurations` names, other than the `dataDirs`. */
  formerWals?: string[];
  /** By path: every requested file that exists. */
  files: Record<string, FileFact>;
  dataDirs: Record<string, DataDirFact>;
  services: Record<string, ServiceFact>;
  /** What the next start of the services would use; only with the question `launch`. */
  launch?: LaunchFacts;
  /** Whether the host has an account for etcd. */
  etcdUser: boolean;
  cores: number;
  memoryBytes: number;
  /** The kernel command line switches the memory cgroup off, as a Raspberry Pi's firmware does by default. */
  memoryCgroup?: false;
  /** A running firewall of the host itself. */
  firewall?: 'firewalld' | 'ufw' | 'nftables' | 'iptables';
  /** With nftables: the input chains that refuse packets, as "FAMILY TABLE CHAIN". */
  firewallChains?: string[];
  /** With firewalld: the interfaces and source networks that are bound to a zone. */
  firewallZones?: { zone: string; binding: string }[];
  /** With nftables or iptables: the file that its rules are loaded from at boot. */
  firewallFile?: string;
  /** With a firewall: the address that the SSH connection comes from. */
  sshClient?: string;
  selinux?: 'enforcing' | 'permissive';
  /** Paths of the private keys found in the folders of the question `replaced`. */
  replacedKeys?: string[];
  /** When a run last released this host's lock, by the host's clock; absent while the lock is held, or if unknown. */
  lastRelease?: string;
}

/** The "questions" of the facts script: what it is asked to report in addition to the facts that it always gathers. */
export interface FactQuestions {
  /** Public files: content, mode, owner, checksum. */
  files: string[];
  /** Secret files: mode, owner and checksum only; with `publicKeys` also the derived public key. */
  secrets: string[];
  publicKeys: boolean;
  /** SHA-256 of private keys whose public key is already known, since deriving it is the slowest question. */
  knownKeys?: string[];
  /** Any path, large programs included: kind, mode, owner and link target, but neither content nor checksum. */
  paths?: string[];
  /** Programs named by the profile: the first one that exists counts as the host's etcd, before the one on the path. */
  programs?: string[];
  /** Shell patterns of folders to search for private keys. */
  replaced?: string[];
  dataDirs: string[];
  /** etcd's configuration files, which may name other data folders. */
  configurations?: string[];
  mounts: string[];
  /** DNS names that the host resolves. */
  names: string[];
  /** Destinations for which the source address is reported. */
  routes?: string[];
  /** Addresses whose names are looked up. */
  reverse?: string[];
  services: string[];
  /** Those of `services` whose next start is reported. */
  launch?: string[];
  /** Folders to search for manifests with an etcd. */
  manifests?: string[];
  /** Reports etcdctl's version: on a Pi that program takes a tenth of a second to start. */
  etcdctl?: true;
  /** etcd’s package may have to be installed: reports the available version, which takes the package manager a while. */
  installs?: true;
  /** An installed package may be upgraded: reports the available version, too. */
  upgrades?: true;
  /** Also reports what starts etcd on a host without a profile: units, scripts, pods, containers and their settings files. */
  discover?: true;
  /** Ends the report after `names`, `routes` and `reverse`, for a caller that has the other facts already. */
  onlyLookups?: true;
}
