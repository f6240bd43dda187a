/** Facts from the output of commands in a pasted text. An absent field means "not shown", never "does not exist". */
import type { Listener } from '../../base/facts.ts';
import type { EtcdMember } from '../../etcd/members.ts';

export interface PrintedOutput {
  /** As typed, without prompt, "sudo" and "ssh HOST"; '' above the first prompt. */
  command: string;
  host?: string;
  /** The folder in which the command was typed, if the prompt has its whole path. */
  folder?: string;
  rows: readonly string[];
  /** Number of the last row in the text. */
  end: number;
}

export interface PrintedFile {
  path: string;
  exists: boolean;
  /** Permission bits. */
  mode?: number;
  owner?: string;
  bytes?: number;
  /** The day of the last change: YYYY-MM-DD. */
  date?: string;
  isFolder?: boolean;
}

export interface PrintedCertificate {
  /** File that the command named. */
  path?: string;
  subject?: string;
  issuer?: string;
  names?: { dnsNames: string[]; ipAddresses: string[] };
  /** Epoch milliseconds. */
  notBefore?: number;
  notAfter?: number;
  /** serverAuth, clientAuth and others. Empty: no limit. */
  usages?: string[];
  isCa?: boolean;
}

/** What a tool is told to put into a certificate. */
export interface PlannedCertificate extends Pick<PrintedCertificate, 'names' | 'usages'> {
  tool: 'cfssl' | 'openssl' | 'cert-manager' | 'easy-rsa';
  /** Profile, section, resource or file. */
  name: string;
}

export interface PrintedFacts {
  files?: PrintedFile[];
  certificates?: PrintedCertificate[];
  /** From the settings of the tools that make certificates. The files in use may be older. */
  planned?: PlannedCertificate[];
  /** Digest of the public key in a certificate or key file. */
  publicKey?: { path: string; digest: string; isCertificate: boolean };
  /** How a read request to etcd ended. The data that it printed is not kept. */
  outcome?: 'answered' | 'empty' | 'denied' | 'failed';
  /** Files that "openssl verify" accepted. */
  verified?: string[];
  listeners?: Listener[];
  addresses?: string[];
  lookups?: { name: string; addresses: string[] }[];
  /** File systems, with the used share in percent. */
  disks?: { mountedOn: string; usedPercent: number }[];
  memberList?: EtcdMember[];
  /** Endpoints that etcdctl or curl asked. */
  health?: { url: string; isHealthy: boolean }[];
  /** Alarms that are raised; [] if the list was empty. */
  alarms?: string[];
  /** Services and pods of etcd, as their manager shows them. */
  services?: { name: string; isRunning: boolean }[];
  /** Containers of etcd, by docker, podman or crictl. */
  containers?: { name: string; isRunning: boolean }[];
  /** A unit's command that ends too early or too late, with the rows that show it. */
  brokenCommand?: { fault: 'two backslashes' | 'one backslash too many' | 'open quotation'; rows: string[] };
  /** Tasks of Ansible that started etcd and failed. `isWaiting`: etcd was started, and not ready in time. `isMissing`: the host has no such service. */
  failedStarts?: { host: string; isWaiting: boolean; isMissing?: true }[];
  /** What `date` printed, in epoch milliseconds. */
  time?: number;
}

/** The facts of one command, with its place in the text. Output further down is assumed to be newer. */
export interface Printed extends PrintedFacts, Pick<PrintedOutput, 'command' | 'host' | 'end'> {}
