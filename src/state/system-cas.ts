import { getCACertificates, rootCertificates } from 'node:tls';
import { MAX_BYTES } from '../base/limits.ts';
import { readUtf8 } from '../base/regular-file.ts';

/** In the order in which Go searches them (crypto/x509 root_linux.go and others). */
const BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/**
 * Returns the system's CAs as PEM. Node's built-in list lacks what administrators added, so it is only the fallback.
 */
export async function readSystemCas(): Promise<string> {
  // The macOS keychains and the Windows certificate stores hold company CAs that are in no file.
  if (process.platform !== 'linux') return [...getCACertificates('default'), ...getCACertificates('system')].join('\n');
  for (const path of BUNDLES) {
    try {
      return await readUtf8(path, MAX_BYTES.settings);
    } catch {
      // This system does not have that path.
    }
  }
  return rootCertificates.join('\n');
}
