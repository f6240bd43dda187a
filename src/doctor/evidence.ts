/** Facts that the doctor's rules evaluate. Plain data: support bundles store it, without private keys, and tests write it. */

import type { ErrorCode } from '../base/errors.ts';
import type { HostFacts } from '../base/facts.ts';
import type { EffectiveSetting } from '../etcd/effective-settings.ts';
import type { NextStartEvidence } from '../etcd/next-start/describe.ts';
import type { Rancher } from '../etcd/rancher.ts';
import type { Sample } from '../health/types.ts';
import type { Directive, EtcdService, RunningProxy } from '../hosts/discovery/types.ts';
import type { HostLogin } from '../hosts/service-commands.ts';
import type { CertificateInfo } from '../pki/types.ts';
import type { RevisionDrop } from '../plan/revision-drop.ts';
import type { Change } from './changes/compare.ts';
import type { ContainerEvidence } from './container-evidence.ts';
import type { UserStatement } from './context/types.ts';
import type { DialAnswers, HostAnswers } from './dial-answers.ts';
import type { FailedRequest } from './failed-requests.ts';
import type { DataDirEvidence, FileEvidence, FileRole, FileUser } from './files/types.ts';
import type { WithoutService } from './gather/manual-start.ts';
import type { SettingPlace } from './gather/setting-places.ts';
import type { PastedClient } from './log/client-settings.ts';
import type { MembershipEvidence } from './member-answers.ts';
import type { Printed } from './printed/types.ts';

export type { FileEvidence, FileRole, FileUser };

/** profile: full settings and SSH. endpoints: a cluster without a profile. lines: only a pasted log. */
export type EvidenceSource = 'profile' | 'endpoints' | 'lines';

/** Includes kinds that only occur in pasted text. `command`: started by hand. `etcd-manager`: kOps. */
export type ManagerKind = EtcdService['kind'] | PastedKind;
type PastedKind = 'pod' | 'rke' | 'talos' | 'snap' | 'etcd-manager' | 'windows' | 'command';

/** What starts etcd on a host. */
export interface Manager {
  kind: ManagerKind;
  /** Unit, service or container. */
  name?: string;
  /** Where OpenRC writes etcd's output. */
  logFile?: string;
  /** Set if the inspected etcd belongs to K3s or RKE2. */
  rancher?: Rancher;
  /** Whether OpenRC starts k0s. Known only for an inspected host. */
  usesOpenrc?: boolean;
}

export interface Evidence extends PastedClient, MembershipEvidence {
  source: EvidenceSource;
  /** The manager that a pasted log shows. Inspected members each have their own. */
  manager?: Manager;
  /** Epoch milliseconds, this computer's clock. */
  at: number;
  /** When the profile was last applied successfully. Once the cluster is healthy, older log lines are outdated. */
  changedAt?: number;
  /** The cluster of a profile has never run, so there is no data to recover. */
  isNotSetUp?: true;
  /** What differs on the hosts of a saved cluster since it was last healthy. */
  sinceHealthy?: SinceHealthy;
  /** Members that run again although a restore or rescue left them out: each one's address for `member add`, by name. */
  returnedHosts?: Record<string, string> | undefined;
  revisionDrop?: RevisionDrop | undefined;
  /** CA, certificate and key that this computer dials with. Absent if no client was tested. */
  client?: ClientEvidence;
  /** The keys that the user has named with --ca-key. */
  caKeys?: GivenCaKey[];
  /** The files that the user lets a repair replace, with --replace or by an answer. */
  replaceable?: readonly string[];
  /** Every member, including those that could not be inspected. */
  members: MemberEvidence[];
  dials: DialEvidence[];
  lookups: LookupEvidence[];
  /** Logs of all members, or the pasted log. Repeated lines are counted. Sorted by time where known. */
  lines: LogLine[];
  /** Facts that commands in a pasted text printed, in their order. */
  printed?: readonly Printed[];
  /** What a user writes around a pasted log, in its order. */
  userContext?: readonly UserStatement[];
  /** The causes that the error shows with which the user started this inspection. */
  reportedCauses?: string[];
  failedRequests?: readonly FailedRequest[] | undefined;
  /** The warnings that `health` would show for the same samples and records. */
  warnings?: string[];
  /** One of them says that backups, alerts or limits of the profile are set up and do not work. */
  hasFailingSetting?: true;
  /**
   * What could not be inspected: "pi3: no SSH connection (timed out)". `isOfClientAccess`: the obstacle is the
   * doctor's own access as a client.
   */
  gaps: { host?: string; what: string; isOfClientAccess?: true }[];
}

export interface SinceHealthy {
  /** Epoch milliseconds, this computer's clock. */
  at: number;
  changes: Change[];
}

export interface ClientEvidence {
  ca?: FileEvidence;
  certificate?: FileEvidence;
  key?: FileEvidence;
  /** The CA's key, if it is beside the CA file under a usual name. */
  caKey?: FileEvidence;
  /** ETCDCTL_* and *_proxy variables of this computer, without the values of secrets. */
  environment: Record<string, string>;
}

/** What a repair needs to run commands on a host. */
export interface RepairHost extends Pick<MemberEvidence, 'name' | 'host' | 'login'> {
  /** Absent: the commands run without root. */
  facts?: Pick<HostFacts, 'privilege' | 'isThisComputer'>;
}

export interface GivenCaKey {
  /** Its name is '' for this computer. */
  host: RepairHost;
  key: FileEvidence;
  /** Files near the key, which may include the CA's certificate. */
  nearby: FileEvidence[];
}

/** What starts the members of a `try` cluster, which run on this computer as this user. */
export const TRY_MANAGER = 'etcd-wizard try';

export interface MemberEvidence extends WithoutService {
  /** Member name, or host:port if unknown. */
  name: string;
  /** SSH target: pi@10.0.11.1. Absent without SSH access. */
  host?: string;
  login?: HostLogin;
  /** Why there is no SSH connection, if one was tried. */
  sshError?: ErrorCode;
  /** The host presents a new SSH key that the user has not confirmed. */
  hasNewHostKey?: true;
  /** The other member that answers at this one's address. */
  answersAs?: string;
  /** The address at which this member was recognized, if that is another member's. */
  newAddress?: string;
  /** The member of a saved cluster has run before, and its host has nothing left of it. */
  isReinstalled?: true;
  /** The cluster for which etcd-wizard wrote this member's configuration. */
  builtAs?: string;
  clientUrl?: string;
  peerUrl?: string;
  /** Absent for an etcd that was started manually. */
  manager?: Manager;
  /** Facts gathered over SSH. */
  facts?: HostFacts;
  process?: {
    pid: number;
    user: string;
    startedAt?: number;
    version?: string;
    /** What starts the process: "systemd: etcd.service", "OpenRC: etcd", "static pod", "by hand". */
    manager: string;
    /** Automatic restarts by the service manager. */
    restarts?: number;
    /** Open file descriptors and their limit. */
    openFiles?: { used: number; limit?: number };
  };
  /** Set if the port belongs to etcd's gateway or gRPC proxy. `endpoints`: where it forwards to. */
  proxy?: RunningProxy;
  /**
   * Set if etcd is not running. `said`: its state as the service manager reports it. The last log lines are in
   * `lines`.
   */
  notRunning?: {
    manager: string;
    said: string;
    exitCode?: number;
    restarts?: number;
    enabled?: boolean;
    /** Configured service user. */
    user?: string;
  };
  /** Set if etcd runs, or would run, in a container. */
  container?: ContainerEvidence;
  /** Other members of its cluster are on the same host, and have the same `host`. */
  sharesHost?: true;
  /** Other etcd instances on this host: started twice, by several managers, or of another cluster. */
  others?: {
    manager: string;
    pid?: number;
    name: string;
    dataDir: string;
    clientUrls: string;
    peerUrls: string;
    said?: string;
  }[];
  /** Limits, user and sandbox of the systemd unit, from its files on disk. */
  directives?: Directive[];
  /** The unit files changed since systemd last read them. */
  needsReload?: boolean;
  /** How its service would start it now. Absent if no service does. */
  nextStart?: NextStartEvidence | undefined;
  /** File that --config-file names. `from`: where that flag is set. `broken`: why etcd cannot read the file. */
  configFile?: { path: string; from: string; broken?: string; modifiedAt?: number };
  settings: EffectiveSetting[];
  /** Flags whose value a pasted text does not show: variables and placeholders. */
  hiddenSettings?: readonly string[];
  /** Configuration keys and variables that this etcd version does not know. */
  unknownSettings: { name: string; from: string }[];
  files: Partial<Record<FileRole, FileEvidence>>;
  /** The pairs that a stopped member has generated with auto-tls. */
  autoTlsFiles?: Partial<Record<FileRole, FileEvidence>>;
  /** The folder or file that keeps etcd's user from reading the start check. */
  startCheckDenied?: string;
  /** What the steps of a manual fix can use. Gathered only for a cluster without a profile. */
  resources?: {
    /** Other certificates and keys in and below the folders of `files`. Among them, `namesakes` are named like a missing one. */
    nearby: FileEvidence[];
    namesakes?: FileEvidence[];
    /** The user whose access to the files was tested. `ids`: numeric user and group. */
    reader?: { name: string; ids?: string; groups?: string } | undefined;
    /** The other programs that use a file in `nearby` or `files`. */
    users?: FileUser[];
    /** Paths of etcdctl, curl and kubeadm, if installed. */
    tools: Record<string, string>;
    /** The cluster's members, as this member's log last names them. Ids are hexadecimal. */
    peers: { id: string; peerUrls: string[] }[];
    /** Where each setting is written on the host. */
    places: { [flag: string]: SettingPlace };
  };
  dataDir?: DataDirEvidence;
  /** The host's IP addresses. */
  addresses: string[];
  /** Host clock minus this computer's, in milliseconds, and the possible error. */
  clock?: { skewMs: number; errorMs: number; synchronised?: boolean };
  /** Health sample of the client endpoint, taken with the client certificate. */
  sample?: Sample;
  hostAnswers?: HostAnswers;
  /** The serving members whose peer ports it cannot reach, by its metrics. */
  cannotReach?: string[] | undefined;
  /** Whether etcd's authentication is enabled. Asked only if the profile limits clients. */
  usesAuth?: boolean | undefined;
  /** Alarms of this member alone; `sample` lists those of the whole cluster. */
  raised?: string[];
  /** Member list as this member reports it. */
  memberList?: { id: string; name: string; peerUrls: string[]; clientUrls: string[]; isLearner: boolean }[];
}

/** One connection attempt and how far it got. */
export interface DialEvidence {
  /** Member name, or "controller" for this computer. */
  from: string;
  to: string;
  port: 'client' | 'peer';
  /** Dialed URL: https://10.0.11.1:2379 */
  url: string;
  /** Where the URL is from: the user's endpoints or profile, or a member's settings. Absent in a pasted text. */
  chosenBy?: 'user' | 'member';
  certificate: 'client' | 'none';
  /**
   * How far a verifying client gets. `plain`: the port does not speak the URL's scheme. `tls`: the handshake failed, by
   * their alert or because we reject their certificate (`code` has OpenSSL's verdict). `after-handshake`: TLS 1.3
   * rejection after the handshake. `http`: not an answer of etcd. After our rejection the inspection continues: see
   * `answered`.
   */
  stage: 'dns' | 'tcp' | 'plain' | 'tls' | 'after-handshake' | 'http' | 'ok';
  /** Error code of Node, OpenSSL or DialError. */
  code?: string;
  /** Received TLS alert (RFC 8446, section 6). */
  alert?: number;
  /** Error message, cleaned for display. */
  said?: string;
  /** Answer to a plain-text probe. */
  plain?: 'http' | 'tls' | 'silent' | 'closed' | 'other';
  /** The server accepted us and answered a request, even if we would reject its certificate. */
  answered?: boolean;
  /** Resolved address, if dialed from this computer. */
  address?: string;
  /** Dialed from the controller through the target host's SSH connection, instead of the missing direct route. */
  viaSsh?: boolean;
  /** Presented certificates, leaf first. */
  chain: CertificateInfo[];
  /** The same chain as PEM, to verify it by Go's rules. */
  chainPem?: string;
  /** Whether the server requests a client certificate, and the CA names it accepts. */
  asksCertificate?: boolean;
  acceptableCas?: string[];
  /** TLSv1.2 if only a ClientHello of that version was sent (no certificate was tried). */
  protocol?: string;
  cipher?: string;
  /** Selected ALPN protocol of h2 and http/1.1, '' for none. etcd selects h2 on all ports. */
  alpn?: string;
  /** HTTP Date header, epoch milliseconds. */
  serverDate?: number;
  httpStatus?: number;
  /** etcd's answers over this connection. */
  etcd?: DialAnswers;
  tookMs?: number;
}

export interface LookupEvidence {
  /** Member name, or "controller" for this computer. */
  from: string;
  name: string;
  addresses: string[];
  /** "NXDOMAIN" or "no answer". */
  failed?: string;
}

/** Program that logged a line. `go`: a Go client of etcd (kube-apiserver, K3s, Calico, Prometheus …). */
export type Program = 'etcd' | 'etcdctl' | 'go' | 'curl' | 'openssl' | 'systemd' | 'kernel' | 'container' | 'unknown';

export interface LogLine {
  /** Member or host that logged the line, if known. */
  host?: string;
  program: Program;
  /** In the log format of etcd or its client, about what it saw itself. */
  isLoggedByEtcd?: true;
  /** acceptor: logged by the server side of a connection. dialler: by the client side. */
  side?: 'acceptor' | 'dialler';
  port?: 'client' | 'peer';
  level?: 'debug' | 'info' | 'warn' | 'error' | 'fatal';
  /** Epoch milliseconds. */
  at?: number;
  /** Message without time, level and prefixes: zap's `msg`, capnslog's text after the package. */
  message: string;
  /** Innermost error without its wrappers: "x509: certificate has expired …". '' if none. */
  error: string;
  /** Host of the other end, without port: remote-addr, the dialed peer URL, etcdctl's target. */
  remote?: string;
  /** The other end is this computer, or another member that the doctor connects from. */
  isFromWizard?: true;
  /** Host:port or URL as logged. */
  target?: string;
  /** Names in the client certificate, if etcd logs them. */
  names?: { ips: string[]; dns: string[] };
  /** Other structured fields. */
  fields: Record<string, string>;
  /** Number of occurrences, ignoring times, ports and counters. */
  count: number;
  /** Last occurrence in epoch milliseconds, if tracked. */
  lastAt?: number;
  /** The rows of its first and its last occurrences, in a log of any length. Only the rows of one log can be compared. */
  rows?: number[];
  /** The line is the output of a service, container or program, as the command above it in the paste shows. */
  isServiceOutput?: true;
  /** The row, counted from 1, where the line last occurs. Set only for a short paste. */
  row?: number;
  /** The line is the user's own prose, even if it contains words of errors. */
  isProse?: true;
  /** The line belongs to a configuration file, even if it contains words of errors. */
  isSetting?: true;
  /** First occurrence as logged, but trimmed (so without indentation), and with control characters escaped. */
  raw: string;
  /** Set if the text was pasted all in lower or upper case. `raw` then has the usual spelling. */
  pastedCase?: 'small' | 'capital';
}
