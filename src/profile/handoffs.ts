/**
 * Types and constants of hand-offs: the settings and certificates that the wizard produces for a client of the cluster,
 * such as kubeadm or Patroni. features/handoff/ renders them.
 */

import type { Profile } from './schema.ts';

export const HANDOFFS = ['etcdctl', 'kubeadm', 'k3s', 'prometheus', 'dns', 'patroni'] as const;
export type HandoffKind = (typeof HANDOFFS)[number];

/** Consumers are programs that use the cluster. These kinds run on hosts to which their files are copied. */
export type ConsumerKind = 'kubeadm' | 'k3s' | 'patroni' | 'prometheus';

/** The default common name of each consumer's client certificate. */
export const OWN_CLIENT: Record<ConsumerKind, string> = {
  kubeadm: 'kube-apiserver-etcd-client',
  k3s: 'k3s',
  patroni: 'patroni',
  prometheus: 'prometheus',
};

/** The output formats of each hand-off, the default one first. */
export const FORMATS = {
  etcdctl: ['env', 'profile', 'flags', 'powershell'],
  kubeadm: ['v1beta4', 'v1beta3', 'apiserver'],
  k3s: ['config', 'env', 'flags'],
  patroni: ['etcd3'],
  prometheus: ['scrape', 'file-sd', 'targets', 'alerts'],
  dns: ['hosts', 'routeros', 'dnsmasq', 'unbound', 'bind'],
} as const satisfies Record<HandoffKind, readonly string[]>;

/** The paths of a client's three files, on the machine that reads them. */
export interface ClientFiles {
  ca: string;
  cert: string;
  key: string;
}

export interface HandoffInput<Kind extends HandoffKind = HandoffKind> {
  profile: Profile;
  /** The profile as typed by the user, quoted. */
  profileArg: string;
  format: (typeof FORMATS)[Kind][number];
  endpoints: readonly string[];
  /** The common name of one of the profile's clients. `files` are its files on this computer. */
  client: string;
  files: ClientFiles;
  /** etcd's version on the oldest member, if known. */
  version?: string;
  /** Hosts on which no official etcd release runs. */
  packageOnlyHosts?: readonly string[] | undefined;
  /**
   * The password of a client whose certificate has no common name, which it needs once etcd's authentication is on.
   * `path` is its file on this computer, and `text` is absent if this computer lacks it.
   */
  password?: { text: string | undefined; path: string };
  /** The client's files are on the consumer's hosts. */
  isInstalled?: boolean;
  /** Absent if etcd was not asked, or did not answer. */
  hasKubernetesData?: boolean | undefined;
  /** The DNS hand-off also includes PTR records. */
  ptr?: boolean;
}

/** The output, and notes about it: one per line, commands indented by two blanks. */
export interface Rendered {
  content: string;
  notes: string[];
  /** Why the client will not work with this cluster. It is shown before everything else. */
  warning?: { text: string; isUpgradable?: boolean; needsMetricsPort?: true };
  /** A settings file that holds nothing but this hand-off, so that --install can write it, too. */
  file?: SettingsFile;
}

export interface SettingsFile {
  path: string;
  content: string;
  /** It gets the owner and mode of the client's key. */
  isSecret?: boolean;
  /** Only commands that are printed for the user need this file, so the host is not outdated if it alone is missing. */
  isHelper?: boolean;
  /** Default: 0644. */
  mode?: number;
}
