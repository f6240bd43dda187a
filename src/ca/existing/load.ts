/** Loads an existing CA from its files: its certificate, its key, and the CAs above it. */

import type { KeyObject } from 'node:crypto';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quotePath } from '../../base/quote.ts';
import { type Certificate, parseCertificate, uniqueCertificates } from '../../pki/certificate.ts';
import { findLowestCa, orderChain } from '../../pki/chain-order.ts';
import { derivePublicKey } from '../../pki/keys.ts';
import { openPkcs12 } from '../../pki/pkcs12-reader.ts';
import { readPkiFile } from '../../pki/pki-file.ts';
import type { KeyFile } from '../../pki/private-key.ts';
import { formatCertificateName } from '../../pki/problems.ts';
import type { PreflightFinding } from '../../plan/finding.ts';
import { note } from '../../plan/finding.ts';
import type { Profile } from '../../profile/schema.ts';
import type { AskPassphrase } from '../own.ts';
import { type CaFileContent, createNoCertificateError, createNoKeyError, evaluateChainFile } from './content-errors.ts';
import {
  type CaFile,
  type CaReadOptions,
  createFileError,
  formatFileName,
  listHosts,
  readCaFile,
  toFileError,
} from './files.ts';
import { createUnlock, type Unlock } from './unlock.ts';

export interface ExistingCa {
  ca: Certificate;
  /** A secret; absent where an external CA signs. */
  key?: KeyObject;
  /** The CAs above it, nearest first. */
  chain: Certificate[];
  findings: PreflightFinding[];
  /** Sentences about the checks that passed, for the plan. */
  checks: string[];
}

export interface LoadOptions extends CaReadOptions {
  existing: NonNullable<Profile['ca']['existing']>;
  ask: AskPassphrase;
  /** Fingerprint of the CA that the cluster already trusts. That CA is preferred if the file has several that fit. */
  fingerprint?: string;
  /** Epoch milliseconds. */
  now: number;
}

/** @throws CaFileError; WizardError `no-terminal`, `interrupted` */
export async function loadExistingCa(options: LoadOptions): Promise<ExistingCa> {
  const unlock = createUnlock(options.ask);
  const { certFile, keyFile, chainFile, certContent, keyContent, chainContent } = await readCaFiles(options, unlock);

  // Without a key file, the certificate file may hold the key, as PKCS#12 does.
  const fileWithKey = keyFile ?? certFile;
  const keys: KeyObject[] = [];
  for (const storedKey of (keyContent ?? certContent).keys)
    keys.push(
      await unlock(fileWithKey, storedKey.encrypted ? 'key' : 'plain', (passphrase) => storedKey.open(passphrase)),
    );
  // Several CAs may be in the file. The key selects one; without a key, the lowest of the chain is used.
  const candidates = certContent.certificates;
  const { ca, key } =
    keys.length > 0
      ? matchKey(options, certFile, fileWithKey, candidates, keys)
      : { ca: selectLowest(options, candidates), key: undefined };

  const ordered = orderChain(ca, [...candidates, ...(chainContent?.certificates ?? [])], options.now);
  const findings: PreflightFinding[] = [];
  const otherCas = listOtherCas(candidates, ca, ordered.chain);
  if (otherCas.length > 0)
    findings.push(
      note('ca-several', listHosts(certFile), {
        what: t`${formatFileName(certFile)} contains ${otherCas.length + 1} different CAs; using ${formatCertificateName(ca)}.`,
        why: key ? t`The key matches this CA.` : t`It did not sign any of the other CAs.`,
        remedy: [],
      }),
    );
  if (chainFile && chainContent)
    findings.push(...evaluateChainFile(chainFile, uniqueCertificates(chainContent.certificates), ca, ordered));

  const checks: string[] = [];
  if (key) checks.push(t`The key in ${formatFileName(fileWithKey)} matches ${formatCertificateName(ca)}.`);
  if (ordered.chain.length > 0) checks.push(t`Chain: ${formatList(ordered.chain.map(formatCertificateName))}.`);
  return { ca, key, chain: ordered.chain, findings, checks };
}

/** Reads the certificate, key and chain files that the profile names. @throws CaFileError if one lacks its content */
async function readCaFiles(options: LoadOptions, unlock: Unlock) {
  const { host, ...paths } = options.existing;
  const certFile: CaFile = { field: 'certFile', path: paths.certFile, host };
  const keyFile: CaFile | undefined = paths.keyFile ? { field: 'keyFile', path: paths.keyFile, host } : undefined;
  const chainFile: CaFile | undefined = paths.chainFile
    ? { field: 'chainFile', path: paths.chainFile, host }
    : undefined;
  const certContent = await readContent(certFile, options, unlock);
  const keyContent = keyFile && (await readContent(keyFile, options, unlock));
  const chainContent = chainFile && (await readContent(chainFile, options, unlock));
  if (certContent.certificates.length === 0) throw createNoCertificateError(certFile, certContent, keyFile, keyContent);
  if (keyFile && keyContent?.keys.length === 0) throw createNoKeyError(keyFile, keyContent);
  if (chainFile && chainContent?.certificates.length === 0)
    throw createFileError(chainFile, 'ca-chain-empty', {
      what: t`${formatFileName(chainFile)} contains no certificate${chainContent.keys.length > 0 ? t` (found a private key)` : ''}.`,
      why: t`The chain file must contain the certificates of the CAs above the signing CA.`,
      remedy: [t`Specify that file, or remove ca.existing.chainFile (etcd does not need it).`],
    });

  return { certFile, keyFile, chainFile, certContent, keyContent, chainContent };
}

/** The CAs among the candidates that are neither this CA nor above it. */
function listOtherCas(
  candidates: readonly Certificate[],
  ca: Certificate,
  chain: readonly Certificate[],
): Certificate[] {
  // A CA that was renewed with its key has several certificates.
  const isSameCa = ({ info, rawSubject }: Certificate) =>
    info.publicKey === ca.info.publicKey && rawSubject.equals(ca.rawSubject);
  return uniqueCertificates(candidates).filter((each) => each.info.isCa && !isSameCa(each) && !chain.includes(each));
}

/** @throws CaFileError; WizardError `no-terminal`, `interrupted` */
export async function readContent(file: CaFile, options: CaReadOptions, unlock: Unlock): Promise<CaFileContent> {
  const bytes = await readCaFile(file, options);
  try {
    const { certificates, keys, pkcs12Files, others, hasRequest } = readPkiFile(bytes);
    const allKeys: KeyFile[] = [...keys];
    const allCertificates = [...certificates];
    for (const container of pkcs12Files) {
      const content = await unlock(file, 'pkcs12', (password) => openPkcs12(container, password ?? ''));
      allCertificates.push(...content.certificates);
      allKeys.push(...content.keys.map((key) => ({ encrypted: false, open: () => key })));
    }
    return { certificates: allCertificates.map(parseCertificate), keys: allKeys, others, hasRequest };
  } catch (thrown) {
    throw toFileError(file, thrown);
  }
}

/** Selects the CA that the cluster trusts, else the one that is valid longest. */
function selectPreferred({ fingerprint }: LoadOptions, candidates: readonly Certificate[]): Certificate | undefined {
  return (
    candidates.find(({ info }) => info.fingerprint === fingerprint) ??
    candidates.toSorted((a, b) => b.info.notAfter - a.info.notAfter)[0]
  );
}

/**
 * Finds the certificate that belongs to one of the keys, and prefers a CA to a leaf. @throws CaFileError if none does
 */
function matchKey(
  options: LoadOptions,
  certFile: CaFile,
  keyFile: CaFile,
  candidates: readonly Certificate[],
  keys: readonly KeyObject[],
): { ca: Certificate; key: KeyObject } {
  const pairs = keys.flatMap((key) => {
    const publicKey = derivePublicKey(key);
    const ca = selectPreferred(
      options,
      candidates.filter(({ info }) => info.publicKey === publicKey),
    );
    return ca ? [{ ca, key }] : [];
  });
  const [pair] = pairs.toSorted((a, b) => Number(b.ca.info.isCa) - Number(a.ca.info.isCa));
  if (pair) return pair;
  throw createFileError(keyFile, 'ca-key-mismatch', {
    what: t`The key in ${formatFileName(keyFile)} does not match ${formatList(uniqueCertificates(candidates).map(formatCertificateName))}.`,
    why: t`The certificate has a different public key, so clients would reject anything this key signs.`,
    remedy: [
      t`Use a certificate and key from the same source. For a matching pair, these commands print the same output:`,
      `openssl x509 -in ${quotePath(cleanLine(certFile.path))} -noout -pubkey`,
      'openssl pkey -in FILE -pubout',
    ],
  });
}

/** Selects the CA that signed none of the others, for files without a key. */
function selectLowest(options: LoadOptions, candidates: readonly Certificate[]): Certificate {
  const cas = candidates.filter(({ info }) => info.isCa);
  const trustedCa = (cas.length > 0 ? cas : candidates).find(({ info }) => info.fingerprint === options.fingerprint);
  const found = trustedCa ?? findLowestCa(candidates);
  if (found === undefined) throw new WizardError('bug', t`There is no certificate to choose from.`);
  return found;
}
