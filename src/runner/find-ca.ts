/** Finds existing CAs: kubeadm's etcd CA on a host or on this machine, or a file that the user named. */

import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { HostFacts } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { readRegularFile, UnreadableFileError } from '../base/regular-file.ts';
import type { CommandIo } from '../frontends/io.ts';
import { parseCertificate } from '../pki/certificate.ts';
import { findLowestCa } from '../pki/chain-order.ts';
import { openPkcs12 } from '../pki/pkcs12-reader.ts';
import { readPkiFile } from '../pki/pki-file.ts';
import type { CertificateInfo } from '../pki/types.ts';
import { expandHome } from '../state/paths.ts';
import type { CaFile, FoundCa } from '../wizard/types.ts';

const KUBEADM_CA_CERTIFICATE = '/etc/kubernetes/pki/etcd/ca.crt';
const KUBEADM_CA_KEY = '/etc/kubernetes/pki/etcd/ca.key';

/** The files to ask a host about. Of a "secret", the content is not read. */
export const CA_FACTS = { files: [KUBEADM_CA_CERTIFICATE], secrets: [KUBEADM_CA_KEY] };

/** Undefined if the file is missing or not a CA certificate. */
export async function findCaInFacts(files: HostFacts['files']): Promise<FoundCa | undefined> {
  const content = files[KUBEADM_CA_CERTIFICATE]?.content;
  if (content === undefined) return undefined;
  return describeCa(Buffer.from(content), files[KUBEADM_CA_KEY] !== undefined);
}

/** Undefined if it is missing or not readable. */
export async function findLocalCa(): Promise<FoundCa | undefined> {
  const content = await readIfReadable(KUBEADM_CA_CERTIFICATE);
  return content === undefined ? undefined : describeCa(content, existsSync(KUBEADM_CA_KEY));
}

async function describeCa(content: Buffer, hasKey: boolean): Promise<FoundCa | undefined> {
  const { info } = await readCertificateFile(content);
  if (info?.isCa !== true) return undefined;
  return {
    name: info.commonName ?? info.subject,
    fingerprint: info.fingerprint,
    certFile: KUBEADM_CA_CERTIFICATE,
    ...(hasKey && { keyFile: KUBEADM_CA_KEY }),
  };
}

/**
 * Facts about a CA certificate that decide the wizard's next questions. Returns 'key' if the file has only a private
 * key. Returns undefined if it is unreadable; the wizard's later check of the CA reports why.
 */
export async function inspectCaFile(
  io: Pick<CommandIo, 'environment'> & { secrets?: Pick<CommandIo['secrets'], 'caPassphrase'> },
  file: string,
): Promise<CaFile> {
  const expand = (name: string) => expandHome(name, io.environment.HOME || undefined);
  const content = await readIfReadable(expand(file));
  const { info, holdsKey, isLocked } =
    content === undefined ? {} : await readCertificateFile(content, io.secrets?.caPassphrase);
  // The content is unknown, so assume the most permissive case.
  if (isLocked)
    return {
      name: t`a password-protected PKCS#12 file`,
      selfSigned: true,
      mayHaveBelow: true,
      keyFile: file,
      isLocked,
    };
  if (info === undefined) return holdsKey ? 'key' : undefined;
  const stem = file.replace(/\.(pem|crt|cer|cert|der)$/i, '');
  const folder = dirname(file);
  const usualKeyPaths = [
    `${stem}.key`,
    `${stem}-key.pem`,
    `${stem}.key.pem`,
    join(folder, 'ca.key'),
    join(folder, 'ca-key.pem'),
    // Where easy-rsa and openssl’s CA.pl keep it.
    join(folder, 'private/ca.key'),
    join(folder, 'private/cakey.pem'),
    // step-ca has certs/root_ca.crt and secrets/root_ca_key.
    join(folder, '../secrets', `${basename(stem)}_key`),
  ];
  const keyFile = holdsKey ? file : usualKeyPaths.find((guess) => existsSync(expand(guess)));
  return {
    name: info.commonName ?? info.subject,
    selfSigned: info.selfSigned,
    mayHaveBelow: info.isCa && info.pathLength !== 0,
    ...(!info.isCa && { isLeaf: true }),
    ...(keyFile !== undefined && { keyFile }),
  };
}

interface CertificateFile {
  /** The CA that would sign; undefined if there is no certificate. */
  info?: CertificateInfo;
  holdsKey?: boolean;
  /** PKCS#12 with a password that is not known yet, whatever the file's name is. */
  isLocked?: boolean;
}

/** Accepts every format that the wizard's later check of the CA accepts. */
async function readCertificateFile(content: Buffer, password?: string): Promise<CertificateFile> {
  try {
    const { certificates, keys, pkcs12Files } = readPkiFile(content);
    const [container] = pkcs12Files;
    // Tries the empty password first.
    const pkcs12Contents =
      container && (openContainer(container, '') ?? (password && openContainer(container, password)));
    if (container !== undefined && !pkcs12Contents) return { isLocked: true };
    return {
      info: findLowestCa(
        [...certificates, ...(pkcs12Contents ? pkcs12Contents.certificates : [])].map(parseCertificate),
      )?.info,
      holdsKey: keys.length + (pkcs12Contents ? pkcs12Contents.keys.length : 0) > 0,
    };
  } catch {
    // Not a certificate file: the later check reports it.
    return {};
  }
}

function openContainer(container: Buffer, password: string) {
  try {
    return openPkcs12(container, password);
  } catch {
    return undefined;
  }
}

async function readIfReadable(path: string): Promise<Buffer | undefined> {
  try {
    return (await readRegularFile(path, MAX_BYTES.pem)).bytes;
  } catch (cause) {
    // Missing or unreadable: the later check reports it with the fix.
    if (cause instanceof UnreadableFileError) return undefined;
    throw cause;
  }
}
