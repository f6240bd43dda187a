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
  checks: string[];
}

export interface LoadOptions extends CaReadOptions {
  existing: NonNullable<Profile['ca']['existing']>;
  ask: AskPassphrase;
  /** Of the CA that the cluster already trusts; preferred when several fit. */
  fingerprint?: string;
  /** Epoch milliseconds. */
  now: number;
}

/** @throws CaFileError; WizardError `no-terminal`, `interrupted` */
export async function loadExistingCa(options: LoadOptions): Promise<ExistingCa> {
  const { host, ...paths } = options.existing;
  const certFile: CaFile = { field: 'certFile', path: paths.certFile, host };
  const keyFile: CaFile | undefined = paths.keyFile ? { field: 'keyFile', path: paths.keyFile, host } : undefined;
  const chainFile: CaFile | undefined = paths.chainFile
    ? { field: 'chainFile', path: paths.chainFile, host }
    : undefined;
  const unlock = createUnlock(options.ask);

  const [certs, keys, above] = [
    await readContent(certFile, options, unlock),
    keyFile && (await readContent(keyFile, options, unlock)),
    chainFile && (await readContent(chainFile, options, unlock)),
  ];
  if (certs.certificates.length === 0) throw createNoCertificateError(certFile, certs, keyFile, keys);
  if (keyFile && keys?.keys.length === 0) throw createNoKeyError(keyFile, keys);
  if (chainFile && above?.certificates.length === 0)
    throw createFileError(chainFile, 'ca-chain-empty', {
      what: t`${formatFileName(chainFile)} contains no certificate${above.keys.length > 0 ? t` (found a private key)` : ''}.`,
      why: t`The chain file must contain the certificates of the CAs above the signing CA.`,
      remedy: [t`Specify that file, or remove ca.existing.chainFile (etcd does not need it).`],
    });

  const candidates = certs.certificates;
  const opened: KeyObject[] = [];
  for (const key of (keys ?? certs).keys)
    opened.push(
      await unlock(keyFile ?? certFile, key.encrypted ? 'key' : 'plain', (passphrase) => key.open(passphrase)),
    );
  const { ca, key } =
    opened.length > 0
      ? matchKey(options, certFile, keyFile ?? certFile, candidates, opened)
      : { ca: selectLowest(options, candidates), key: undefined };
  const findings: PreflightFinding[] = [];
  const checks: string[] = [];
  if (key) checks.push(t`The key in ${formatFileName(keyFile ?? certFile)} matches ${formatCertificateName(ca)}.`);
  const ordered = orderChain(ca, [...candidates, ...(above?.certificates ?? [])], options.now);
  // A CA that was renewed with its key has several certificates.
  const isSameCa = ({ info, rawSubject }: Certificate) =>
    info.publicKey === ca.info.publicKey && rawSubject.equals(ca.rawSubject);
  const unrelated = uniqueCertificates(candidates).filter(
    (each) => each.info.isCa && !isSameCa(each) && !ordered.chain.includes(each),
  );
  if (unrelated.length > 0)
    findings.push(
      note('ca-several', listHosts(certFile), {
        what: t`${formatFileName(certFile)} contains ${unrelated.length + 1} different CAs; using ${formatCertificateName(ca)}.`,
        why: key ? t`The key matches this CA.` : t`It did not sign any of the other CAs.`,
        remedy: [],
      }),
    );
  if (chainFile && above)
    findings.push(...evaluateChainFile(chainFile, uniqueCertificates(above.certificates), ca, ordered));
  if (ordered.chain.length > 0) checks.push(t`Chain: ${formatList(ordered.chain.map(formatCertificateName))}.`);
  return { ca, key, chain: ordered.chain, findings, checks };
}

/** @throws CaFileError; WizardError `no-terminal`, `interrupted` */
export async function readContent(file: CaFile, options: CaReadOptions, unlock: Unlock): Promise<CaFileContent> {
  const bytes = await readCaFile(file, options);
  try {
    const { certificates, keys, pkcs12Files, others, hasRequest } = readPkiFile(bytes);
    const found: KeyFile[] = [...keys];
    const all = [...certificates];
    for (const container of pkcs12Files) {
      const content = await unlock(file, 'pkcs12', (password) => openPkcs12(container, password ?? ''));
      all.push(...content.certificates);
      found.push(...content.keys.map((key) => ({ encrypted: false, open: () => key })));
    }
    return { certificates: all.map(parseCertificate), keys: found, others, hasRequest };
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

function matchKey(
  options: LoadOptions,
  certFile: CaFile,
  keyFile: CaFile,
  candidates: readonly Certificate[],
  keys: readonly KeyObject[],
): { ca: Certificate; key: KeyObject } {
  const pairs = keys.flatMap((key) => {
    const text = derivePublicKey(key);
    const ca = selectPreferred(
      options,
      candidates.filter(({ info }) => info.publicKey === text),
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
  const known = (cas.length > 0 ? cas : candidates).find(({ info }) => info.fingerprint === options.fingerprint);
  const found = known ?? findLowestCa(candidates);
  if (found === undefined) throw new WizardError('bug', t`There is no certificate to choose from.`);
  return found;
}
