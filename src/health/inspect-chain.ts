import type { CertificateInfo } from '../pki/types.ts';

/** Leaves out unreadable certificates; the handshake reports those. Loads the parser on first use. */
export async function inspectChain(chain: readonly string[]): Promise<CertificateInfo[]> {
  if (chain.length === 0) return [];
  const { inspectCertificates } = await import('../pki/certificate.ts');
  return chain.flatMap((pem) => {
    try {
      return inspectCertificates(pem);
    } catch {
      return [];
    }
  });
}
