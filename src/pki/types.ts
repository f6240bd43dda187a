/** Types for the certificates that a plan wants issued, and for certificates that have been read. */

import type { KeyAlgorithm } from '../profile/schema.ts';

/**
 * `server` is presented on the client port, `peer` on the peer port in both directions, and `client` only when dialing.
 */
export type LeafRole = 'server' | 'peer' | 'client';
/** The trust anchor that signs: for clients and servers, or for peers. With `ca.peers: same` both are one CA. */
export type Anchor = 'client' | 'peer';

/** A certificate to issue. */
export interface LeafSpec {
  /** Unique in the cluster: `pi1/server`, `pi1/peer`, `pi1/client`, `client/root`. */
  id: string;
  role: LeafRole;
  /** Member name; absent for client certificates that stay on this computer. */
  host?: string;
  anchor: Anchor;
  commonName: string;
  organization?: string;
  /** The subject has no common name: `commonName` is written as its organization instead. */
  anonymous?: boolean;
  dnsNames: string[];
  ipAddresses: string[];
  keyAlgorithm: KeyAlgorithm;
  validityDays: number;
}

/** A certificate and its key in memory. `keyPem` is a secret: PKCS#8 PEM, unencrypted as etcd wants it. */
export interface IssuedLeaf {
  spec: LeafSpec;
  /** Leaf first, then intermediates. */
  certificatePem: string;
  keyPem: string;
}

export interface CertificateInfo {
  /** `SHA256:` and colon-separated upper-case hex, as openssl prints it. */
  fingerprint: string;
  subject: string;
  commonName?: string;
  organization?: string;
  issuer: string;
  /** Upper-case hex. */
  serial: string;
  dnsNames: string[];
  ipAddresses: string[];
  /** Milliseconds since the epoch. */
  notBefore: number;
  notAfter: number;
  isCa: boolean;
  /** Self-signed X.509 version 1, which has no basic constraints. */
  isV1Root?: true;
  pathLength?: number;
  /** Names: digitalSignature, keyEncipherment, keyCertSign, … */
  keyUsage: string[];
  /** serverAuth, clientAuth, anyExtendedKeyUsage or dotted OIDs; undefined when the extension is absent. */
  extendedKeyUsage?: string[];
  /** e.g. ecdsa-p256, rsa-2048, ed25519. */
  publicKeyAlgorithm: string;
  signatureAlgorithm: string;
  /** base64 DER SubjectPublicKeyInfo. */
  publicKey: string;
  subjectKeyId?: string;
  authorityKeyId?: string;
  selfSigned: boolean;
}

export interface CertificateAuthority {
  /**
   * Issues certificates for new keys, which are generated in this process.
   * @throws WizardError `pki`, `interrupted`
   */
  issue(specs: readonly LeafSpec[], signal?: AbortSignal): Promise<IssuedLeaf[]>;
}

/** Files' contents, in memory. */
export interface TlsCredentials {
  caPem: string;
  certPem?: string;
  keyPem?: string;
}
