/** The zod schema of a profile, and the types derived from it. docs/profile.md describes the fields for users. */

import * as z from 'zod';
import { t } from '../base/language.ts';
import { MAX_COUNT } from '../base/limits.ts';
import { ca } from './ca-schema.ts';
import {
  certificateName,
  dnsName,
  folder,
  hostAndPort,
  hostOrIp,
  httpUrl,
  ipAddress,
  line,
  memberName,
  oneOf,
  port,
  program,
  sha256,
  subnets,
  withoutLeadingDash,
} from './fields.ts';
import { CLIENT_NAME, LOGIN_NAME, METRICS_URL, PROFILE_NAME } from './names.ts';
import { notify } from './notify-schema.ts';
import { RELEASED_ARCHES } from './releases.ts';
import { snapshotsSection } from './snapshots-schema.ts';

export const SCHEMA_VERSION = 1;

const ssh = z.strictObject({
  host: hostOrIp.optional(),
  user: withoutLeadingDash(t`a login name`).regex(LOGIN_NAME, t`a login name`).optional(),
  port: port.optional(),
  identityFile: withoutLeadingDash(t`the path to a private key file`).optional(),
  /** SSH's ProxyJump: one bastion, as `[user@]host[:port]` or as a Host alias from ~/.ssh/config. */
  jump: withoutLeadingDash(t`a bastion as [user@]host[:port]`)
    .regex(/^(?!.*:.*@)[A-Za-z0-9_.@:[\]-]+$/, t`a bastion as [user@]host[:port]`)
    .optional(),
});

export const hostSchema = z.strictObject({
  name: memberName,
  address: ipAddress,
  dnsNames: z.array(dnsName).max(MAX_COUNT.hostNames).default([]),
  zone: line(t`a zone name`).max(63).optional(),
  ssh: ssh.default({}),
  clientPort: port.optional(),
  peerPort: port.optional(),
  metricsUrl: httpUrl(t`an http(s) URL such as http://127.0.0.1:2381`).optional(),
  dataDir: folder.optional(),
  walDir: folder.optional(),
});

const archive = z
  .strictObject({
    arch: oneOf(RELEASED_ARCHES),
    url: httpUrl(t`the http(s) URL of a release archive`).optional(),
    path: line(t`the path to a release archive`).optional(),
    sha256: sha256.optional(),
  })
  .refine((entry) => (entry.url === undefined) !== (entry.path === undefined), t`either url or path, not both`);

const etcd = z.strictObject({
  install: oneOf(['present', 'package', 'archive']).optional(),
  version: z
    .string({ error: t`a version in quotes, such as "3.5.16"` })
    .regex(/^\d+\.\d+\.\d+$/, t`a version in quotes, such as "3.5.16"`)
    .optional(),
  /** The image for static pods. By default it is Kubernetes' own build of `version`. */
  image: withoutLeadingDash(t`a container image such as registry.k8s.io/etcd:3.6.8-0`)
    .regex(/^[a-z0-9][A-Za-z0-9._:/@-]*$/, t`a container image such as registry.k8s.io/etcd:3.6.8-0`)
    .optional(),
  archives: z.array(archive).default([]),
  /** With `install: present`: the path of etcd, if it is not the first one on the hosts' PATH. */
  program: program.optional(),
  dataDir: folder.optional(),
  /** The write-ahead log apart from the rest of the data, on a disk of its own. */
  walDir: folder.optional(),
  clientPort: port.default(2379),
  peerPort: port.default(2380),
  /** Clients may also connect without TLS, on the same port, while they migrate to https. */
  plainHttp: z.boolean().optional(),
  metricsUrl: httpUrl(t`an http(s) URL such as http://127.0.0.1:2381`).default(METRICS_URL),
  token: line(t`a cluster token`)
    .regex(/^[A-Za-z0-9._-]{1,128}$/, t`a cluster token of letters, digits, ".", "_", "-"`)
    .optional(),
  extraArgs: z
    .record(
      z.string(),
      z.union([line(t`a flag value`).or(z.literal('')), z.number(), z.boolean()], { error: t`a flag value` }),
    )
    .default({}),
});

const client = z.strictObject({
  commonName: z
    .string({ error: t`a client name` })
    .regex(CLIENT_NAME, t`a client name of letters, digits, ".", "_", "-", ":", "@"`),
  /** Its certificate has no common name, so that etcd's JSON gateway accepts it while authentication is on. */
  anonymous: z.boolean().optional(),
  /**
   * The key prefixes that this client may use, enforced by etcd's authentication. Without this field it may use all
   * keys.
   */
  access: z
    .array(
      z.strictObject({
        prefix: z.literal('').or(line(t`a key prefix such as /service/`)),
        may: oneOf(['read', 'write']),
      }),
      { error: t`a list such as [{ prefix: /service/, may: write }]` },
    )
    .max(100)
    .optional(),
});
const certificates = z.strictObject({
  keyAlgorithm: oneOf(['ecdsa-p256', 'ecdsa-p384', 'rsa-2048', 'rsa-3072', 'rsa-4096']).default('ecdsa-p256'),
  validityDays: z
    .int({ error: t`a number of days between 1 and 36500` })
    .min(1, t`at least 1 day`)
    .max(36500, t`at most 36500 days`)
    .optional(),
  directory: folder.optional(),
  extraSans: z.array(certificateName).max(MAX_COUNT.extraNames).default([]),
  clients: z
    .array(client)
    .max(MAX_COUNT.clients)
    .default([{ commonName: 'root' }]),
});

/** A consumer is a program that uses the cluster. */
export const consumerKind = oneOf(['etcdctl', 'kubeadm', 'k3s', 'patroni', 'prometheus']);
const consumer = z.union(
  [
    consumerKind,
    z.strictObject({
      kind: consumerKind,
      /** Every run keeps its files and settings up to date. Otherwise only `handoff --install` puts files there. */
      connected: z.boolean().optional(),
      /** Default: the client named after the program. */
      client: client.shape.commonName.optional(),
      /** For kubeadm: the address that its control plane hosts share. */
      controlPlaneEndpoint: hostAndPort.optional(),
      /** For kubeadm: the pod network. */
      podSubnet: subnets.optional(),
      /** Members that it runs on, by name, so that it follows their addresses. */
      members: z.array(memberName).optional(),
      hosts: z.array(z.strictObject({ address: hostOrIp, ssh: ssh.default({}) })).default([]),
    }),
  ],
  {
    error: t`one of etcdctl, kubeadm, k3s, patroni, prometheus, or { kind, hosts }`,
  },
);

/** Validates each field by itself. Rules that depend on several fields are in cross-check.ts. */
export const profileSchema = z.strictObject({
  schemaVersion: z.literal(SCHEMA_VERSION, { error: t`the number ${SCHEMA_VERSION}` }),
  name: z
    .string({ error: t`a name of lowercase letters, digits and "-"` })
    .regex(PROFILE_NAME, t`a name of at most 63 lowercase letters, digits and "-", not starting or ending with "-"`),
  topology: oneOf(['external', 'stacked']).default('external'),
  runtime: oneOf(['auto', 'systemd', 'openrc', 'static-pod']).default('auto'),
  addressing: oneOf(['dns', 'ip']).optional(),
  hosts: z
    .array(hostSchema, { error: t`a list of hosts, each with a name and an address` })
    .min(1, t`at least one host`)
    .max(MAX_COUNT.hosts, t`at most ${MAX_COUNT.hosts} hosts`),
  etcd: etcd.prefault({}),
  ca: ca.prefault({}),
  certificates: certificates.prefault({}),
  snapshots: snapshotsSection,
  notify: notify.optional(),
  consumers: z.array(consumer).default(['etcdctl']),
});

/** As written in a file: only schemaVersion, name and hosts are required. */
export type ProfileFile = z.input<typeof profileSchema>;
/** With the schema's defaults, but without those that depend on other fields. */
export type Parsed = z.output<typeof profileSchema>;
export type ProfileHost = Parsed['hosts'][number];
export type SshSettings = ProfileHost['ssh'];
export type KeyAlgorithm = Parsed['certificates']['keyAlgorithm'];

/**
 * A profile with every default filled in, except for what is decided from the hosts or by a run (`etcd.install`,
 * `version`, `token`, `ca.fingerprint`).
 */
export interface Profile extends Omit<Parsed, 'snapshots'> {
  /** `false`: the user has turned backups off. Absent only in the settings of a cluster that has yet to get them. */
  snapshots?: Parsed['snapshots'] | undefined;
  addressing: 'dns' | 'ip';
  etcd: Parsed['etcd'] & { dataDir: string };
  ca: Parsed['ca'] & { peers: 'separate' | 'same' };
  certificates: Parsed['certificates'] & { directory: string; validityDays: number };
}

/** One error of a profile: its field, the value, and what was expected. */
export interface ProfileProblem {
  path: readonly (string | number)[];
  /** The path as people write it, such as `hosts[1].address`. */
  field: string;
  value: unknown;
  expected: string;
  /** The profile has no field of this name, nor a similar one. The value may be a secret. */
  isUnknown?: true;
}

export type ParseResult = { ok: true; profile: Profile } | { ok: false; problems: ProfileProblem[] };

/** A path as people write it. */
export function formatField(path: readonly (string | number)[]): string {
  let field = '';
  for (const key of path) {
    if (typeof key === 'number') field += `[${key}]`;
    else field += field === '' ? key : `.${key}`;
  }
  return field || t`(the whole file)`;
}

/** Reports that a field does not have the expected value. */
export type ReportProblem = (path: (string | number)[], value: unknown, expected: string) => void;

export type RuntimeName = Exclude<Profile['runtime'], 'auto'>;
