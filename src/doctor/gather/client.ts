/** Reads this computer's CA, certificate and key, and the variables that affect etcdctl. */

import { stat } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { readRegularFile, readUtf8, UnreadableFileError } from '../../base/regular-file.ts';
import type { ClientEvidence, FileEvidence } from '../evidence.ts';
import { buildAbsentFileEvidence, buildFileEvidence } from '../files/parse.ts';

/** The PEM texts with which the doctor connects. They may be empty or invalid. */
export interface DialCredentials {
  /** Absent: the system's CAs. */
  caPem?: string;
  certPem?: string;
  keyPem?: string;
  /** CA that verifies peer ports. Absent: their certificates are reported but not verified. */
  peerCaPem?: string;
}

/** A path, or a PEM text (of a saved cluster's bundle) with a display name. */
export type CredentialSource = string | { pem: string; path: string };

/** The values of etcdctl's flags. Defaults: ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY. */
export interface CredentialSources {
  cacert?: CredentialSource | undefined;
  cert?: CredentialSource | undefined;
  key?: CredentialSource | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns evidence and the credentials to dial with. File problems become evidence, not errors. Only `credentials` contains the key. */
export async function readLocalClientFiles(
  sources: CredentialSources,
  environment: Environment,
): Promise<{ evidence: ClientEvidence; credentials: DialCredentials }> {
  const [ca, certificate, key] = await Promise.all([
    readCredentialFile(sources.cacert ?? environment.ETCDCTL_CACERT),
    readCredentialFile(sources.cert ?? environment.ETCDCTL_CERT),
    readCredentialFile(sources.key ?? environment.ETCDCTL_KEY),
  ]);
  return {
    evidence: {
      ca: ca?.evidence,
      certificate: certificate?.evidence,
      key: key?.evidence,
      environment: selectVariables(environment),
    },
    credentials: {
      ...(ca && { caPem: ca.text }),
      // An encrypted key is left out: it is unusable without its passphrase, and each attempt to load it takes a
      // second.
      ...(certificate && {
        certPem: certificate.text,
        keyPem: key?.evidence.key?.encrypted === true ? '' : (key?.text ?? ''),
      }),
    },
  };
}

async function readCredentialFile(
  file: CredentialSource | undefined,
): Promise<{ evidence: FileEvidence; text: string } | undefined> {
  if (file === undefined || file === '') return undefined;
  if (typeof file === 'string') return await readLocalFile(file);
  return { evidence: buildFileEvidence(Buffer.from(file.pem), { path: file.path }), text: file.pem };
}

/** Reads a file of this computer; `text` is '' if that fails. */
export async function readLocalFile(path: string): Promise<{ evidence: FileEvidence; text: string }> {
  const metadata = { path, ...(await readMetadata(path)) };
  try {
    const { bytes } = await readRegularFile(path, MAX_BYTES.pem);
    return { evidence: buildFileEvidence(bytes, metadata), text: bytes.toString('latin1') };
  } catch (error) {
    if (!(error instanceof UnreadableFileError)) throw error;
    const { failure, message } = error;
    if (failure === 'huge')
      return { evidence: { ...metadata, exists: true, certificates: [], form: 'oversized' }, text: '' };
    const absent = buildAbsentFileEvidence(metadata, failure === 'missing' ? undefined : message);
    return { evidence: failure === 'folder' ? { ...absent, damage: t`it is a directory` } : absent, text: '' };
  }
}

/** Mode and owner are read even for an unreadable file, because they explain why access is denied. */
async function readMetadata(path: string): Promise<Pick<FileEvidence, 'mode' | 'owner' | 'modifiedAt'>> {
  const stats = await stat(path).catch(() => undefined);
  return stats ? { mode: stats.mode & 0o7777, owner: await findOwner(stats.uid), modifiedAt: stats.mtimeMs } : {};
}

async function findOwner(uid: number): Promise<string> {
  if (uid === userInfo().uid) return userInfo().username;
  const users = await readUtf8('/etc/passwd', MAX_BYTES.settings).catch(() => '');
  const line = users.split('\n').find((each) => each.split(':')[2] === String(uid));
  return line?.split(':')[0] ?? String(uid);
}

/** Variables read by etcdctl, Go's TLS and curl. */
const REPORTED_VARIABLES = /^(?:ETCDCTL_\w+|GODEBUG|SSL_CERT_(?:FILE|DIR)|(?:https?|all|no)_proxy)$/i;
const SECRET_NAME = /PASSWORD|USER|TOKEN|SECRET/i;

function selectVariables(environment: Environment): Record<string, string> {
  return Object.fromEntries(
    Object.entries(environment).flatMap(([name, value]) => {
      if (!REPORTED_VARIABLES.test(name) || value === undefined || value === '') return [];
      const isSecret = SECRET_NAME.test(name) || value.includes('-----BEGIN');
      // Proxy URLs may contain a user and password.
      return [[name, isSecret ? 'set' : value.replace(/\/\/[^/@]*@/, '//…@')] as const];
    }),
  );
}
