/** Makes key pairs and writes keys, all with node:crypto. */

import { createHash, createPublicKey, generateKeyPair, type KeyObject } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { promisify } from 'node:util';
import { createInterruptedError } from '../base/errors.ts';
import type { KeyAlgorithm } from '../profile/schema.ts';
import { expectTag, readSequence, TAG } from './der-reader.ts';

const CURVES: Readonly<Record<string, string>> = { 'ecdsa-p256': 'prime256v1', 'ecdsa-p384': 'secp384r1' };

/** libuv has four threads for keys, files and name lookups; one stays free for the latter two. */
const KEYS_AT_ONCE = Math.max(1, Math.min(3, availableParallelism()));

const generate = promisify(generateKeyPair);

/** Works off the main thread: an RSA key takes up to seconds on a small machine. */
export async function createKeyPair(algorithm: KeyAlgorithm): Promise<{ privateKey: KeyObject; publicKey: KeyObject }> {
  const namedCurve = CURVES[algorithm];
  if (namedCurve !== undefined) return generate('ec', { namedCurve });
  return generate('rsa', { modulusLength: Number(algorithm.slice('rsa-'.length)) });
}

/**
 * Maps items that each need a new key, with as many at once as key generation can use. Keeps their order.
 * @throws WizardError `interrupted` before the next item once `signal` has aborted: many RSA keys take minutes
 */
export async function mapWithKeyThreads<In, Out>(
  items: readonly In[],
  work: (item: In) => Promise<Out>,
  signal?: AbortSignal,
): Promise<Out[]> {
  const results: Out[] = [];
  // All workers share this iterator, so each item is taken once.
  const queue = items.entries();
  const worker = async () => {
    for (const [index, item] of queue) {
      if (signal?.aborted) throw createInterruptedError();
      results[index] = await work(item);
    }
  };
  await Promise.all(Array.from({ length: KEYS_AT_ONCE }, worker));
  return results;
}

/** Writes unencrypted PKCS#8 PEM, the form that etcd reads. A secret. */
export const exportPrivateKey = (privateKey: KeyObject): string =>
  privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;

/** Writes DER SubjectPublicKeyInfo. */
export const exportPublicKey = (publicKey: KeyObject): Buffer => publicKey.export({ type: 'spki', format: 'der' });

/** base64 SubjectPublicKeyInfo of a private key's public half, as in CertificateInfo.publicKey. */
export const derivePublicKey = (privateKey: KeyObject): string =>
  exportPublicKey(createPublicKey(privateKey)).toString('base64');

/**
 * Computes a key identifier: the leftmost 160 bits of SHA-256 over the public key's bits.
 * @see RFC 7093, 2 method 1, which Go's crypto/x509 uses too; RFC 5280 suggests SHA-1
 */
export function computeKeyIdentifier(spkiDer: Buffer): Buffer {
  // The first byte of a BIT STRING only counts its unused bits.
  const bits = expectTag(readSequence(spkiDer)[1], TAG.bitString).content.subarray(1);
  return createHash('sha256').update(bits).digest().subarray(0, 20);
}
