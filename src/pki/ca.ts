/** Creates root and intermediate CAs, and signs certificates with them. */

import type { KeyObject } from 'node:crypto';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { DAY_MS } from '../base/time.ts';
import type { KeyAlgorithm } from '../profile/schema.ts';
import { type Certificate, parseCertificates, parseChain, toCertificatePem } from './certificate.ts';
import { buildCertificate, buildName } from './certificate-builder.ts';
import { getValidity } from './expiry.ts';
import { authorityKeyId, basicConstraints, type Extension, keyUsage, subjectKeyId } from './extension-builder.ts';
import { computeKeyIdentifier, createKeyPair, exportPrivateKey, exportPublicKey } from './keys.ts';
import { toPem } from './pem.ts';
import { readPrivateKey } from './private-key.ts';

/**
 * Certificates are backdated by this much. Hosts without a real-time clock boot with the last saved time (fake-hwclock
 * saves it hourly), and a clock that runs in local time is up to 14 hours off. With kubeadm's five minutes, a cluster
 * that loses power in its first hour would reject its own certificates. For a private CA, longer backdating has no
 * drawback.
 */
export const BACKDATE_MS = DAY_MS;

/** A CA that can sign. The key is a secret: unencrypted PKCS#8 PEM. */
export interface CaMaterials {
  certificatePem: string;
  keyPem: string;
  /** PEM of the CAs above it, nearest first. */
  chainPem?: string;
}

export interface NewCaOptions {
  commonName: string;
  keyAlgorithm: KeyAlgorithm;
  /** Counted from `now`. */
  validityDays: number;
  /** Epoch milliseconds. */
  now: number;
}

/**
 * The wizard's CAs sign only leaves and revocation lists. Path length 0 keeps a CSR from becoming a usable CA by
 * mistake. They have no key usage for TLS itself.
 */
const CA_EXTENSIONS = [basicConstraints(true, 0), keyUsage('keyCertSign', 'cRLSign')];

export async function createCa({ commonName, keyAlgorithm, validityDays, now }: NewCaOptions): Promise<CaMaterials> {
  const { privateKey, publicKey } = await createKeyPair(keyAlgorithm);
  const name = buildName({ commonName });
  const identifier = computeKeyIdentifier(exportPublicKey(publicKey));
  const der = await buildCertificate(
    {
      issuer: name,
      subject: name,
      notBefore: now - BACKDATE_MS,
      notAfter: now + validityDays * DAY_MS,
      publicKey: exportPublicKey(publicKey),
      extensions: [...CA_EXTENSIONS, subjectKeyId(identifier), authorityKeyId(identifier)],
    },
    privateKey,
  );
  return { certificatePem: toPem('CERTIFICATE', der), keyPem: exportPrivateKey(privateKey) };
}

/**
 * Creates an intermediate CA, so that clients can trust it without trusting everything else that its issuer signed.
 * It signs only leaves, and never outlives its issuer.
 * @throws WizardError `pki` when the issuer has expired
 */
export async function createIntermediate(
  issuer: OpenCa,
  { commonName, keyAlgorithm, ...validity }: NewCaOptions,
): Promise<Required<CaMaterials>> {
  assertValid(issuer, validity.now);
  const { privateKey, publicKey } = await createKeyPair(keyAlgorithm);
  const certificatePem = await signCertificate(issuer, {
    ...validity,
    subject: buildName({ commonName }),
    publicKey,
    extensions: CA_EXTENSIONS,
  });
  const chainPem = toCertificatePem(issuer.certificate, ...issuer.chain);
  return { certificatePem, keyPem: exportPrivateKey(privateKey), chainPem };
}

/** A CA whose certificate and key have been read and belong together. */
export interface OpenCa {
  certificate: Certificate;
  key: KeyObject;
  /** The CAs above it, nearest first. */
  chain: Certificate[];
}

/** @throws WizardError `pki` when key and certificate do not match or it is no CA, `bad-input` when either cannot be read */
export function openCa({ certificatePem, keyPem, chainPem }: CaMaterials): OpenCa {
  const [certificate] = parseCertificates(certificatePem);
  const key = readPrivateKey(keyPem);
  if (!certificate.x509.checkPrivateKey(key))
    throw new WizardError('pki', t`The CA key does not match the CA certificate.`, {
      next: [t`Use a certificate and key from the same source.`],
    });
  const { info } = certificate;
  if (!info.isCa || (info.keyUsage.length > 0 && !info.keyUsage.includes('keyCertSign'))) {
    throw new WizardError('pki', t`This is not a CA certificate, so it cannot sign other certificates.`, {
      why: info.isCa ? t`Its key usage lacks keyCertSign.` : t`Its basic constraints lack CA:TRUE.`,
    });
  }
  return { certificate, key, chain: parseChain(chainPem) };
}

/** @throws WizardError `pki` when no client would accept what the CA signs now */
export function assertValid({ certificate }: OpenCa, now: number): void {
  const { notBefore, notAfter } = certificate.info;
  const why = t`Anything it signs now would be rejected.`;
  const validity = getValidity(certificate.info, now);
  if (validity === 'expired')
    throw new WizardError('pki', t`The CA expired on ${new Date(notAfter).toISOString()}.`, {
      why,
      next: [t`Replace it:`, 'etcd-wizard certs rotate-ca PROFILE'],
    });
  if (validity === 'not-yet-valid')
    throw new WizardError('pki', t`The CA is not valid before ${new Date(notBefore).toISOString()}.`, {
      why,
      next: [t`Check this computer’s clock:`, 'date -u'],
    });
}

interface SigningOptions {
  /** DER. */
  subject: Buffer;
  publicKey: KeyObject;
  validityDays: number;
  now: number;
  extensions: readonly Extension[];
}

/** Signs a certificate that neither begins before its issuer nor outlives it. */
export async function signCertificate(
  { certificate, key }: OpenCa,
  { subject, publicKey, validityDays, now, extensions }: SigningOptions,
): Promise<string> {
  const { info, rawSubject } = certificate;
  // If the CA's certificate has no key identifier, one is computed, so that the new certificate still names its
  // issuer's key.
  const issuerKeyId =
    info.subjectKeyId === undefined
      ? computeKeyIdentifier(exportPublicKey(certificate.publicKey))
      : Buffer.from(info.subjectKeyId.replaceAll(':', ''), 'hex');
  const der = await buildCertificate(
    {
      issuer: rawSubject,
      subject,
      notBefore: Math.max(now - BACKDATE_MS, info.notBefore),
      notAfter: Math.min(now + validityDays * DAY_MS, info.notAfter),
      publicKey: exportPublicKey(publicKey),
      extensions: [
        ...extensions,
        subjectKeyId(computeKeyIdentifier(exportPublicKey(publicKey))),
        authorityKeyId(issuerKeyId),
      ],
    },
    key,
  );
  return toPem('CERTIFICATE', der);
}
