/** Types of the etcd instances that the discovery script found on a host. */

import type { EtcdProcess, ProgramFact } from '../../base/facts.ts';
import type { LaunchConfig } from '../../etcd/launch-config.ts';
import type { Rancher } from '../../etcd/rancher.ts';
import type { RuntimeName } from '../../profile/schema.ts';
import type { SettingsFile } from '../facts-system.ts';

/** Limit, user or sandbox setting of a systemd unit or drop-in. For an environment variable, `value` is only its name. */
export interface Directive {
  key: string;
  value: string;
  /** File and line: "/etc/systemd/system/etcd.service.d/10.conf:3". */
  from: string;
  /** Mount points without which this ExecStartPre= command keeps etcd from starting. */
  awaitedDisks?: string[];
}

/** A container's addresses and names on one network. */
export interface ContainerNetwork {
  name: string;
  /** Absent while the container is stopped. */
  address?: string | undefined;
  /** The address that it gets at every start. */
  fixedAddress?: string | undefined;
  gateway?: string | undefined;
  /** The names by which the containers of that network find it. */
  aliases: string[];
}

/** Where Compose created a container from. */
export interface ComposeService {
  project: string;
  service: string;
  folder: string;
  /** Absolute. A later file overrides an earlier one. */
  files: string[];
  /** "docker compose" or "docker-compose". */
  command: string;
}

/** A service that starts etcd, or should. */
export interface EtcdService {
  kind: RuntimeName | 'container' | 'k3s' | 'k0s';
  /** Set with the kind `k3s`, which stands for RKE2 too. */
  rancher?: Rancher;
  /** Set with the kind `k0s`. */
  usesOpenrc?: boolean;
  /** "systemd: etcd.service" */
  label: string;
  name: string;
  /** The command, environment and user with which it starts etcd. */
  launch: LaunchConfig;
  /** The unit and its drop-ins, the service script and its settings, or the manifest. */
  files?: string[];
  /** State as the service manager reports it, '' if unknown. */
  state: string;
  /** Stopped, and not started at boot. */
  isIdle: boolean;
  exitCode?: number;
  restarts?: number;
  isEnabled?: boolean;
  /** Its unit files have changed since systemd loaded them. */
  needsReload?: boolean;
  directives?: Directive[];
  mainPid?: number;
  /** systemd's InvocationID, only while active. */
  invocation?: string;
  isActive: boolean;
  /** docker or podman; `name` is the container id then. */
  tool?: string;
  /** Owner of the container, if not root. */
  owner?: string;
  container?: {
    name: string;
    /** Set if the container has its own network with published ports. */
    network?: { addresses: string[]; ports: { inside: number; outside?: number }[] };
    /** Set with `network`. */
    networks?: ContainerNetwork[] | undefined;
    /** The entries that were added to its /etc/hosts: addresses by name. */
    extraHosts?: Record<string, string> | undefined;
    compose?: ComposeService | undefined;
    /** Host folders that form its root, uppermost first, if the storage driver reports them. */
    layers: string[];
    /** User ids differ from the host's. */
    hasOwnUsers: boolean;
  };
  /** systemd unit that runs the container. */
  unit?: string;
  /** Its `docker run` command, which creates the container anew at each start. */
  unitLaunch?: LaunchConfig;
  /** Newest container of a static pod. */
  containerId?: string;
}

export interface RunningProxy {
  pid: number;
  /** The command, such as "etcd grpc-proxy". */
  words: string;
  endpoints: string;
}

export interface Discovery {
  processes: EtcdProcess[];
  /** Running etcd proxies, each with the address that it listens on. */
  proxies: (RunningProxy & { listen: string })[];
  /** The services, static pods and containers that start etcd. */
  managers: EtcdService[];
  programs: ProgramFact[];
  /** Whether a kubelet is running. */
  kubelet: boolean;
  /** @param inside process or container that the path belongs to */
  findText(path: string, inside?: number | string): SettingsFile | undefined;
  /** Unreadable text files. */
  denied: string[];
  /** Masked systemd units, whose content is unavailable. */
  masked: string[];
}
