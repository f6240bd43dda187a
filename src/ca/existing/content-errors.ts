/** Findings about CA files with the wrong content, and about chain files that do not belong to the CA. */

import { cleanLine } from '../../base/clean.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { Certificate } from '../../pki/certificate.ts';
import type { OrderedChain } from '../../pki/chain-order.ts';
import type { PkiFile } from '../../pki/pki-file.ts';
import { formatCertificateName } from '../../pki/problems.ts';
import type { PreflightFinding } from '../../plan/finding.ts';
import { stop, warn } from '../../plan/finding.ts';
import { type CaFile, type CaFileError, createFileError, formatFileName, listHosts } from './files.ts';

export interface CaFileContent extends Omit<PkiFile, 'certificates' | 'pkcs12Files'> {
  certificates: Certificate[];
}

/** Names the first thing in the file that is neither a certificate nor a key, as " (found …)"; '' if there is none. */
const formatOtherContent = ({ others: [other] }: CaFileContent): string =>
  other === undefined ? '' : t` (found ${other})`;

export function createNoCertificateError(
  certFile: CaFile,
  certContent: CaFileContent,
  keyFile?: CaFile,
  keyContent?: CaFileContent,
): CaFileError {
  const name = formatFileName(certFile);
  const why = t`ca.existing.certFile must point to the CA certificate that members trust.`;
  const keyFileHasOnlyCertificates = keyContent && keyContent.certificates.length > 0 && keyContent.keys.length === 0;
  if (certContent.keys.length > 0 && keyFile && keyFileHasOnlyCertificates)
    return createFileError(certFile, 'ca-files-swapped', {
      what: t`${name} contains the key and ${formatFileName(keyFile)} contains the certificate.`,
      why: t`The two paths are swapped in the profile.`,
      remedy: [t`Swap them:`, `certFile: ${cleanLine(keyFile.path)}`, `keyFile: ${cleanLine(certFile.path)}`],
    });
  if (certContent.keys.length > 0)
    return createFileError(certFile, 'ca-certificate-is-key', {
      what: t`${name} contains a private key but no certificate.`,
      why,
      remedy: [t`Specify the certificate that matches this key, and set ca.existing.keyFile to this file.`],
    });
  if (certContent.hasRequest)
    return createFileError(certFile, 'ca-certificate-is-request', {
      what: t`${name} is a certificate signing request (CSR), not a certificate.`,
      why: t`A CA has to sign it first.`,
      remedy: [t`Specify the certificate that was issued for this CSR.`],
    });
  return createFileError(certFile, 'ca-certificate-missing', {
    what: t`${name} contains no certificate${formatOtherContent(certContent)}.`,
    why,
    remedy: [t`Check its contents:`, 'openssl storeutl -noout -text FILE'],
  });
}

export function createNoKeyError(keyFile: CaFile, keyContent: CaFileContent): CaFileError {
  const isCertificate = keyContent.certificates.length > 0;
  const name = formatFileName(keyFile);
  return createFileError(keyFile, isCertificate ? 'ca-key-is-certificate' : 'ca-key-missing', {
    what: isCertificate
      ? t`${name} contains a certificate but no private key.`
      : t`${name} contains no private key${formatOtherContent(keyContent)}.`,
    why: t`ca.existing.keyFile must point to the signing key.`,
    remedy: [
      t`Specify the key file. If you have no access to the key, remove ca.existing.keyFile to generate certificate signing requests (CSRs) instead.`,
    ],
  });
}

/**
 * Reports the "strays": certificates of the chain file that are not above the CA. They are ignored with a warning. But
 * if an issuer is missing and the file has stray CAs, it is probably the wrong file, which stops the run.
 */
export function evaluateChainFile(
  chainFile: CaFile,
  certificates: readonly Certificate[],
  ca: Certificate,
  { strays, missing: missingIssuer, chain }: OrderedChain,
): PreflightFinding[] {
  const strayCertificates = certificates.filter((each) => strays.includes(each));
  const [strayCas, strayLeaves] = [
    strayCertificates.filter(({ info }) => info.isCa),
    strayCertificates.filter(({ info }) => !info.isCa),
  ];
  const name = formatFileName(chainFile);
  const hosts = listHosts(chainFile);
  const warnIgnored = (id: string, ignored: readonly Certificate[], why: string) =>
    ignored.length === 0
      ? []
      : [
          warn(id, hosts, {
            what: t`${name} also contains ${formatList(ignored.map(formatCertificateName))}, which is ignored.`,
            why,
            remedy: [],
          }),
        ];
  const findings = warnIgnored(
    'ca-chain-leaf',
    strayLeaves,
    t`It is not a CA. A chain contains only the CAs above the signing CA.`,
  );
  if (missingIssuer === undefined)
    return [
      ...findings,
      ...warnIgnored('ca-chain-stray', strayCas, t`It is not in the chain of ${formatCertificateName(ca)}.`),
    ];
  if (strayCas.length === 0) return findings;
  const topCaName = formatCertificateName(chain.at(-1) ?? ca);
  const isUnrelated = chain.length === 0;
  return [
    ...findings,
    stop(isUnrelated ? 'ca-chain-unrelated' : 'ca-chain-gap', hosts, {
      what: isUnrelated
        ? t`${name} does not contain the issuer of ${topCaName}.`
        : t`The chain in ${name} ends at ${topCaName}.`,
      why: t`${topCaName} was signed by "${cleanLine(missingIssuer)}", which is not in the file. The file contains ${formatList(strayCas.map(formatCertificateName))}.`,
      remedy: [t`Add that CA’s certificate, or remove ca.existing.chainFile (etcd does not need it).`],
    }),
  ];
}
