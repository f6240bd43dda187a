/** The certificates and keys that the inspection found, and which CA signed what. */

import { memoizeWeakly } from '../../../base/memoize.ts';
import { type Certificate, isSignedBy, parseCertificate } from '../../../pki/certificate.ts';
import { getValidity } from '../../../pki/expiry.ts';
import { decodePemBlocks } from '../../../pki/go-pem.ts';
import type { Evidence, FileEvidence } from '../../evidence.ts';
import { CLIENT, memoize } from '../../queries.ts';

export interface FileOnHost {
  /** Member, or '' for this computer. */
  host: string;
  path: string;
}

export interface StoredCertificate extends FileOnHost, Pick<Certificate, 'info' | 'x509'> {
  /** Its position among the file's certificates, from 1. */
  position: number;
}

/** A file with more is a system's store of public CAs, which a fix leaves alone. */
export const MAX_BUNDLE = 20;
const MAX_INTERMEDIATES = 4;

const parseFile = memoizeWeakly(({ text = '', path }: FileEvidence) =>
  decodePemBlocks(text)
    .filter(({ label }) => label === 'CERTIFICATE')
    .flatMap(({ der }, index) => {
      try {
        const { info, x509 } = parseCertificate(der);
        return { info, x509, path, position: index + 1 };
      } catch {
        // The file's evidence lists it as malformed.
        return [];
      }
    }),
);

export const readCertificates = (file: FileEvidence | undefined, host: string): StoredCertificate[] =>
  file === undefined ? [] : parseFile(file).map((each) => ({ ...each, host }));

const listFiles = ({ members, client }: Evidence): { host: string; file: FileEvidence }[] => [
  ...[client?.ca, client?.certificate, client?.caKey].flatMap((file) => (file ? { host: CLIENT, file } : [])),
  ...members.flatMap(({ name, files, resources }) =>
    [...Object.values(files), ...(resources?.nearby ?? [])]
      .filter(({ inside }) => inside?.mounted !== false)
      .map((file) => ({ host: name, file })),
  ),
];

/** Includes every copy. */
export const listCas = memoize((evidence): StoredCertificate[] =>
  listFiles(evidence)
    .filter(({ file }) => file.certificates.length <= MAX_BUNDLE)
    .flatMap(({ host, file }) => readCertificates(file, host))
    .filter(({ info }) => info.isCa),
);

export const listKeyCopies = (evidence: Evidence, { info }: StoredCertificate): FileOnHost[] =>
  listFiles(evidence).flatMap(({ host, file }) =>
    file.key?.publicKey === info.publicKey ? { host, path: file.path } : [],
  );

export const isValid = ({ info }: StoredCertificate, now: number): boolean => getValidity(info, now) === 'valid';

/** A renewed CA keeps its name and key. */
export const isSameCa = (one: StoredCertificate, other: StoredCertificate): boolean =>
  one.info.publicKey === other.info.publicKey && one.info.subject === other.info.subject;

export const isIssuedBy = (certificate: StoredCertificate, ca: StoredCertificate): boolean =>
  certificate.info.issuer === ca.info.subject && isSignedBy(certificate.x509, ca.x509.publicKey);

/** @returns the intermediates between a certificate and one of the roots; undefined if there is no chain. Ignores dates. */
export function findChain(
  certificate: StoredCertificate,
  roots: readonly StoredCertificate[],
  intermediates: readonly StoredCertificate[],
): StoredCertificate[] | undefined {
  const chain: StoredCertificate[] = [];
  while (chain.length <= MAX_INTERMEDIATES) {
    const last = chain.at(-1) ?? certificate;
    if (roots.some((root) => isSameCa(last, root) || isIssuedBy(last, root))) return chain;
    const issuer = intermediates.find((each) => !each.info.selfSigned && isIssuedBy(last, each));
    if (issuer === undefined) return undefined;
    chain.push(issuer);
  }
  return undefined;
}

export const nameCertificate = ({ info }: StoredCertificate): string => info.commonName ?? info.subject;
