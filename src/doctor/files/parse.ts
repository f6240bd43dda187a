/** Parses certificate, key, CA and CRL files as Go reads them. */

import { createPrivateKey, type KeyObject } from 'node:crypto';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { getKeyAlgorithm, parseCertificate } from '../../pki/certificate.ts';
import { parseCrl } from '../../pki/crl.ts';
import { readSequence, TAG } from '../../pki/der-reader.ts';
import { decodePemBlocks } from '../../pki/go-pem.ts';
import { derivePublicKey } from '../../pki/keys.ts';
import { type PemBlock, toPem } from '../../pki/pem.ts';
import { detectPemLabel } from '../../pki/pki-file.ts';
import type { CertificateInfo } from '../../pki/types.ts';
import type { FileEvidence } from '../evidence.ts';
import { describeBlockDamage, describePemDamage, describeTextDamage } from './damage.ts';

export type FileMetadata = Pick<FileEvidence, 'path' | 'mode' | 'owner' | 'group' | 'modifiedAt' | 'denied'>;

/** Evidence for a missing file, or one that could not be read. */
export const buildAbsentFileEvidence = (metadata: FileMetadata, unreadable?: string): FileEvidence => ({
  ...metadata,
  exists: unreadable !== undefined,
  ...(unreadable !== undefined && { unreadable }),
  certificates: [],
});

/**
 * `blocks`, `certificates` and `key` hold what etcd would read; `damage` explains what it skips. Of a private key only
 * the kind and the public half are kept. Names and labels from the file are not cleaned: callers clean them for
 * display.
 */
export function buildFileEvidence(bytes: Buffer, metadata: FileMetadata): FileEvidence {
  const evidence: FileEvidence = { ...metadata, exists: true, certificates: [] };
  if (bytes.length > MAX_BYTES.pem) return { ...evidence, form: 'oversized' };
  const text = bytes.toString('latin1');
  if (text.trim() === '') return { ...evidence, form: 'empty' };
  if (text.includes('-----BEGIN ')) return { ...evidence, form: 'pem', ...readPemFile(text) };
  // Matches both byte orders: one is the other shifted by a byte.
  if (bytes.includes(Buffer.from('-----BEGIN', 'utf16le')))
    return { ...evidence, form: 'none', damage: t`it is UTF-16 text, as written by PowerShell; Go needs UTF-8` };
  return { ...evidence, ...readBinaryFile(bytes, text) };
}

/** Display texts for openssl's labels. */
const DER_CONTENT: Readonly<Record<string, string>> = {
  CERTIFICATE: t`a certificate`,
  'CERTIFICATE REQUEST': t`a certificate signing request (CSR)`,
  PKCS7: t`a PKCS#7 certificate bundle`,
  'PUBLIC KEY': t`a public key`,
};

function readBinaryFile(bytes: Buffer, text: string): Partial<FileEvidence> {
  const crl = parseCrl(bytes);
  if (crl) return { form: 'der', crl };
  const label = detectPemLabel(bytes);
  if (label === 'PKCS12') return { form: 'pkcs12', damage: t`it is a PKCS#12 container (.p12, .pfx); etcd reads PEM` };
  if (label !== undefined)
    return {
      form: 'der',
      damage: t`it is ${DER_CONTENT[label] ?? t`a private key`} in binary form (DER); etcd reads PEM`,
    };
  // Control characters that no text file contains.
  if (/[\x00-\x06\x0e-\x1a]/.test(text)) return { form: 'binary' };
  return { form: 'none', ...optional('damage', describeTextDamage(text)) };
}

function readPemFile(text: string): Partial<FileEvidence> {
  const blocks = decodePemBlocks(text);
  const publicPems: string[] = [];
  const malformed: string[] = [];
  const certificates: CertificateInfo[] = [];
  let damage = describePemDamage(text, blocks.length);
  let crl: FileEvidence['crl'];
  for (const block of blocks) {
    const { label, der } = block;
    if (/(?:^|X509 )CERTIFICATE$/.test(label)) {
      const parsed = readCertificate(der);
      if (parsed.malformed) malformed.push(parsed.malformed);
      if (parsed.info === undefined) {
        damage ??= describeBlockDamage(der);
        continue;
      }
      certificates.push(parsed.info);
      publicPems.push(toPem('CERTIFICATE', der));
    } else if (isPublicBlock(block)) publicPems.push(toPem(label, der));
    if (label === 'X509 CRL') crl ??= parseCrl(der);
  }
  const key = blocks.find(({ label }) => /(?:^| )PRIVATE KEY$/.test(label));
  return {
    blocks: blocks.map(({ label }) => label),
    certificates,
    ...(publicPems.length > 0 && { text: publicPems.join('') }),
    ...(malformed.length > 0 && { malformed }),
    ...optional('damage', damage),
    ...optional('key', key && readKey(key)),
    ...optional('crl', crl),
  };
}

/** Whether a block is a valid CRL or certificate request, whose text may go into the evidence. */
function isPublicBlock({ label, der }: PemBlock): boolean {
  if (label === 'X509 CRL') return Boolean(parseCrl(der));
  return /CERTIFICATE REQUEST$/.test(label) && isCertificateRequest(der);
}

/** @returns both `info` and `malformed` if Go rejects a certificate that this program can parse */
function readCertificate(der: Buffer): { info?: CertificateInfo; malformed?: string } {
  try {
    const { info, malformed } = parseCertificate(der);
    return { info, ...optional('malformed', malformed) };
  } catch {
    // Go's most common error; it has more specific ones.
    return { malformed: 'x509: malformed certificate' };
  }
}

/** Guards against publishing a private key with a wrong label: a key does not start with a sequence. */
function isCertificateRequest(der: Buffer): boolean {
  try {
    const parts = readSequence(der);
    return parts.length === 3 && parts[0]?.tag === TAG.sequence && parts[2]?.tag === TAG.bitString;
  } catch {
    return false;
  }
}

/** The first key counts, as in Go's tls.X509KeyPair. */
function readKey({ label, der, headers }: PemBlock): NonNullable<FileEvidence['key']> {
  if (label === 'ENCRYPTED PRIVATE KEY' || headers.some((line) => /^Proc-Type:.*ENCRYPTED/.test(line)))
    return { encrypted: true };
  const key = parsePrivateKey(der);
  if (key === undefined) return { encrypted: false };
  return { encrypted: false, algorithm: getKeyAlgorithm(key), publicKey: derivePublicKey(key) };
}

/** Go tries every format, whatever the label says (crypto/tls, parsePrivateKey). */
function parsePrivateKey(der: Buffer): KeyObject | undefined {
  for (const type of ['pkcs1', 'pkcs8', 'sec1'] as const) {
    try {
      return createPrivateKey({ key: der, format: 'der', type });
    } catch {
      // Wrong format or damaged: try the next one.
    }
  }
  return undefined;
}

/** An object to spread, which has the field only if the value is defined. */
const optional = <Name extends string, Value>(name: Name, value: Value | undefined): { [key in Name]?: Value } =>
  value === undefined ? {} : ({ [name]: value } as { [key in Name]?: Value });
