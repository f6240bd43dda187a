/** What has to change on one member. Planners fill it in, and the steps are written from it. */

import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import type { IdentityQuestion } from '../../client/identity.ts';
import type { FileEvidence, FileRole, MemberEvidence } from '../../evidence.ts';
import { FILE_FLAGS } from '../../files/flags.ts';
import type { Finding } from '../../types.ts';
import type { StoredCertificate } from './certificates.ts';
import type { RepairEvidence } from './failing.ts';
import { findBystander, isForeignFile, isRenewedElsewhere } from './ownership.ts';

export type Port = 'client' | 'peer';

export const ROLES = {
  client: { certificate: 'server-cert', key: 'server-key', ca: 'client-ca' },
  peer: { certificate: 'peer-cert', key: 'peer-key', ca: 'peer-ca' },
} as const;

/** The kinds of faults that steps can repair. */
export type Fault =
  | 'trust'
  | 'name'
  | 'usage'
  | 'dates'
  | 'file'
  | 'access'
  | 'scheme'
  | 'address'
  | 'outdated-ca'
  | 'stopped';

/** The evidence is not enough for a safe and complete fix. The message says why. */
export class NoStepsError extends Error {}

/** The repair was planned, and would do harm. So would the usual advice for its findings. */
export class HarmfulRepairError extends NoStepsError {}

export interface Cluster {
  evidence: RepairEvidence;
  findings: readonly Finding[];
  /** Epoch milliseconds. */
  now: number;
  /** Makes the names of new files unique. */
  stamp: string;
  /** Whether the user lets the repair replace a file that may not be this cluster's alone. */
  mayReplace(path: string): boolean;
  move?: CaMove | undefined;
}

/** A change that is made only if the user asks for it. */
export interface Consent {
  /**
   * `shared-ca`: other programs may use it. `foreign`: it may be another cluster's. `unused`: no program is known to use it.
   * `identity`: a failing client has not proved that it is who it would become.
   */
  kind: 'shared-ca' | 'foreign' | 'unused' | 'identity';
  path: string;
  /** What the file holds. */
  subject: string;
  issuer?: string;
  /** For `identity`. */
  asked?: IdentityQuestion;
}

export interface CaMove {
  /** Has a key, and signs from now on. */
  successor: StoredCertificate;
  /** The cluster's CAs that it takes over from. */
  lost: StoredCertificate[];
}

/** A member's new entry in the member list. */
export interface Registration {
  /** Hexadecimal. */
  id: string;
  peerUrls: string[];
  previousUrls: string[];
  /** Its listener has to follow. Otherwise it is already at its new address. */
  isToHttps: boolean;
}

/** The one description of a new certificate, from which both openssl and Node sign. */
export interface Issuance {
  /** Its file name in the work folder, without extension. */
  name: string;
  keyPath: string;
  isNewKey: boolean;
  /** The key file that the new key replaces. It waits at `keyPath` until its certificate is installed. */
  replacedKey?: string;
  /** Absent for a new key. */
  publicKey?: string | undefined;
  /** As `openssl req -subj` takes it. */
  subject: string;
  /** "DNS:pi1", "IP:10.0.11.1" */
  names: string[];
  usages: string[];
  keyUsages: ('digitalSignature' | 'keyEncipherment')[];
  days: number;
  /** Absent if the signer's algorithm has its own. */
  digest: string | undefined;
  signer: StoredCertificate;
  /** The CAs from the signer to the trusted one, without the latter. */
  chain: StoredCertificate[];
  anchor: StoredCertificate;
  /** The certificate that it succeeds. */
  previous?: StoredCertificate | undefined;
}

export interface Installation {
  /** As it is now. */
  target: FileEvidence;
  /** Comes first in the file. */
  issuance?: Issuance;
  certificates: StoredCertificate[];
  /** It waits until all members trust its CA. */
  isDeferred?: boolean;
  isOfClient?: true;
  /** The ports that present it. */
  ports?: Port[];
  /** A CA file that other programs may use. */
  isShared?: boolean;
  /** The shared CA file that stays as it is, and whose place it takes for etcd. */
  spares?: string | undefined;
}

export interface Loss {
  id: string;
  /** Short enough to stand beside the confirmation. */
  what: string;
  why: string;
}

export interface MemberChange {
  member: MemberEvidence;
  /** The ports that use TLS afterwards. */
  ports: Port[];
  /** The files in use afterwards, as they are now. */
  files: MemberEvidence['files'];
  /** The CAs that each port trusts afterwards. */
  trusts: Partial<Record<Port, StoredCertificate[]>>;
  /** The chain that each port presents afterwards. A new certificate is left out, so that its signer comes first. */
  presents: Partial<Record<Port, StoredCertificate[]>>;
  faults: Set<Fault>;
  /** One sentence for each change to a file. */
  summary: { text: string; issuance?: Issuance; details?: string[] }[];
  /** What the change takes away, besides what the check of clients finds. */
  losses: Loss[];
  consents: Consent[];
  /** Why a fault is left as it is. */
  obstacles: string[];
  installations: Installation[];
  /** To run as root after the installations. */
  commands: string[];
  /** What they create, what they may rewrite, and whose owner or mode they change. */
  created: string[];
  renewed: string[];
  opened: string[];
  registration?: Registration;
  /** Until its deferred installation, its certificate may lack a name that clients need. */
  awaitsCertificate?: boolean;
  /** New values by flag. */
  settings: Map<string, string>;
  /** etcd reads its CA files only at startup. */
  hasNewCa: boolean;
  /** Until it is restarted, it may refuse new connections of its repaired peers, although the open ones work. */
  refusesPeers?: boolean;
  /** It is down, and is started only after the members that would refuse it have restarted. */
  startsLast?: boolean;
  /** Its process cannot reach its peers until it is restarted. */
  isCutOff: boolean;
}

export const createChange = (member: MemberEvidence, ports: Port[]): MemberChange => ({
  member,
  ports,
  files: { ...member.files },
  trusts: {},
  presents: {},
  faults: new Set(),
  summary: [],
  losses: [],
  consents: [],
  obstacles: [],
  installations: [],
  commands: [],
  created: [],
  renewed: [],
  opened: [],
  settings: new Map(),
  hasNewCa: false,
  isCutOff: member.process === undefined,
});

/** Records the question either way, so that it can be asked. */
export function hasConsent(change: MemberChange, consent: Consent, { mayReplace }: Cluster): boolean {
  change.consents.push(consent);
  return mayReplace(consent.path);
}

/** A process that started before its peer file went bad still has its connections. */
export function markCutOff(change: MemberChange, faulty: FileEvidence | undefined): void {
  const { process, peerUrl } = change.member;
  const isLoaded = faulty === undefined || (faulty.changedAt ?? Number.POSITIVE_INFINITY) <= (process?.startedAt ?? 0);
  if (isLoaded && peerUrl?.startsWith('https:')) change.isCutOff = true;
}

export const hasFinding = ({ findings }: Cluster, id: string, { name }: MemberEvidence): boolean =>
  findings.some((finding) => finding.id === id && finding.hosts.includes(name));

/** The files that a setting may name instead. Subfolders hold copies and CAs, which etcd is not meant to read. */
export function listHostFiles({ files, resources }: MemberEvidence): FileEvidence[] {
  const folders = Object.values(files).map(({ path }) => posix.dirname(path));
  return [
    ...Object.values(files),
    ...(resources?.nearby ?? []).filter(({ path }) => folders.includes(posix.dirname(path))),
  ];
}

/** Points a setting at a file, unless it already names it. */
export function assignFile(change: MemberChange, role: FileRole, file: FileEvidence): void {
  const { member } = change;
  const [, flag = ''] = FILE_FLAGS.find(([each]) => each === role) ?? [];
  const path = toMemberPath(member, file);
  change.files[role] = file;
  if (member.files[role]?.path === file.path) change.settings.delete(flag);
  else change.settings.set(flag, path);
}

function toMemberPath({ name, container, files }: MemberEvidence, { path, exists, inside }: FileEvidence): string {
  if (container === undefined) return path;
  if (inside?.mounted) return inside.path;
  const { dir, base } = posix.parse(path);
  // A mount of a single file does not show the files beside it.
  const showsFolder = (file: FileEvidence) => !container.mounts?.some(({ hostPath }) => hostPath === file.path);
  const sibling = Object.values(files).find(
    (file) => file.inside?.mounted && posix.dirname(file.path) === dir && showsFolder(file),
  );
  if (sibling?.inside !== undefined) return posix.join(posix.dirname(sibling.inside.path), base);
  if (exists) throw new NoStepsError(t`${path} is not mounted from the host of ${name}.`);
  throw new NoStepsError(t`${name} needs new files, but a folder for its certificates is not mounted from the host.`);
}

/** A path that is not in use, beside the member's own files. */
export function chooseNewFile(member: MemberEvidence, name: string, { stamp }: Cluster): FileEvidence {
  const { files, container } = member;
  const isOwn = (file: FileEvidence): boolean =>
    file.exists && (container !== undefined || !isForeignFile(member, file));
  const sibling = Object.values(files).find(isOwn);
  const folder = sibling === undefined ? '/etc/etcd' : posix.dirname(sibling.path);
  return { path: posix.join(folder, `${name}-${stamp}.pem`), exists: false, certificates: [] };
}

/** A file that holds a key, or that serves another purpose too, has to stay as it is. */
export function canOverwrite({ member, files }: MemberChange, file: FileEvidence, roles: readonly FileRole[]): boolean {
  if (file.blocks?.some((label) => label.includes('PRIVATE KEY'))) return false;
  if (file.exists && file.form !== 'pem' && file.form !== 'empty') return false;
  if (isRenewedElsewhere(file) || findBystander(member, file) !== undefined) return false;
  return Object.entries(files).every(([role, { path }]) => path !== file.path || roles.includes(role as FileRole));
}
