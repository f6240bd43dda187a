/** Issues leaf certificates, and writes signing requests for external CAs. */
import { assertValid, type OpenCa, signCertificate } from './ca.ts';
import { toCertificatePem } from './certificate.ts';
import { buildName, buildRequest } from './certificate-builder.ts';
import { basicConstraints, type Extension, extendedKeyUsage, keyUsage, subjectAltName } from './extension-builder.ts';
import { createKeyPair, exportPrivateKey, exportPublicKey } from './keys.ts';
import { OID } from './oids.ts';
import { toPem } from './pem.ts';
import type { IssuedLeaf, LeafSpec } from './types.ts';

/**
 * Issues a certificate with a new key, followed by the intermediates that a server sends with it. Its validity is
 * capped at the CA's.
 * @param now epoch milliseconds
 * @throws WizardError `pki` if the CA has expired or a name is not valid in a certificate
 */
export async function issueLeaf(ca: OpenCa, spec: LeafSpec, now: number): Promise<IssuedLeaf> {
  assertValid(ca, now);
  const { validityDays, keyAlgorithm } = spec;
  const { privateKey, publicKey } = await createKeyPair(keyAlgorithm);
  const certificatePem = await signCertificate(ca, {
    validityDays,
    now,
    subject: buildName(spec),
    publicKey,
    extensions: [basicConstraints(false), ...requestedExtensions(spec)],
  });
  // Roots stay out: clients that trust one have it already (RFC 8446, 4.4.2).
  const intermediates = [ca.certificate, ...ca.chain].filter(({ info }) => !info.selfSigned);
  return {
    spec,
    certificatePem: certificatePem + toCertificatePem(...intermediates),
    keyPem: exportPrivateKey(privateKey),
  };
}

/** Creates a key and a PKCS#10 request with the names and usages of the spec; the CA decides on the validity. */
export async function createCsr(spec: LeafSpec): Promise<{ spec: LeafSpec; csrPem: string; keyPem: string }> {
  const { privateKey, publicKey } = await createKeyPair(spec.keyAlgorithm);
  const der = await buildRequest(
    { subject: buildName(spec), publicKey: exportPublicKey(publicKey), extensions: requestedExtensions(spec) },
    privateKey,
  );
  return { spec, csrPem: toPem('CERTIFICATE REQUEST', der), keyPem: exportPrivateKey(privateKey) };
}

/**
 * Usages and names, the same in a certificate and in a request. Servers and peers are clients too: a peer dials peers, and etcd's
 * JSON gateway dials its own client port with the server certificate. Only RSA keys get keyEncipherment: RFC 8813, 3 forbids it for EC.
 */
function requestedExtensions({ role, keyAlgorithm, dnsNames, ipAddresses }: LeafSpec): Extension[] {
  return [
    keyAlgorithm.startsWith('rsa') ? keyUsage('digitalSignature', 'keyEncipherment') : keyUsage('digitalSignature'),
    extendedKeyUsage(...(role === 'client' ? [] : [OID.serverAuth]), OID.clientAuth),
    ...(dnsNames.length + ipAddresses.length > 0 ? [subjectAltName(dnsNames, ipAddresses)] : []),
  ];
}
