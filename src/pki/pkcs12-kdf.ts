/** PKCS#12's own key derivation (RFC 7292, appendix B): for the MAC, and for encryption older than PBES2. */
import { hash } from 'node:crypto';

export interface Derivation {
  /** What the bytes are for; the standard's diversifier. */
  use: 'key' | 'iv' | 'mac';
  /** By node:crypto's name: `sha1`, `sha256`, … */
  algorithm: string;
  /** From {@link encodePassword}. */
  password: Buffer;
  salt: Buffer;
  iterations: number;
  /** In bytes. */
  length: number;
}

const DIVERSIFIERS = { key: 1, iv: 2, mac: 3 } as const;

/** UTF-16, big-endian, with a zero at the end. */
export const encodePassword = (text: string): Buffer => Buffer.from(`${text}\0`, 'utf16le').swap16();

export function deriveKey({ use, algorithm, password, salt, iterations, length }: Derivation): Buffer {
  const block = /^sha(384|512)/.test(algorithm) ? 128 : 64;
  // Repeats the bytes up to a whole number of the hash's blocks.
  const fillBlocks = (bytes: Buffer) =>
    bytes.length === 0 ? bytes : Buffer.alloc(Math.ceil(bytes.length / block) * block, bytes);
  const diversifier = Buffer.alloc(block, DIVERSIFIERS[use]);
  const input = Buffer.concat([fillBlocks(salt), fillBlocks(password)]);
  let derived = Buffer.alloc(0);
  while (derived.length < length) {
    let digest = hash(algorithm, Buffer.concat([diversifier, input]), 'buffer');
    for (let count = 1; count < iterations; count += 1) digest = hash(algorithm, digest, 'buffer');
    derived = Buffer.concat([derived, digest]);
    const addend = Buffer.alloc(block, digest);
    for (let offset = 0; offset < input.length; offset += block)
      addWithOne(input.subarray(offset, offset + block), addend);
  }
  return derived.subarray(0, length);
}

/** number = number + addend + 1, big-endian; the last carry is dropped. */
function addWithOne(number: Buffer, addend: Buffer): void {
  let carry = 1;
  for (let index = number.length - 1; index >= 0; index -= 1) {
    carry += (number[index] ?? 0) + (addend[index] ?? 0);
    number[index] = carry & 0xff;
    carry >>= 8;
  }
}
