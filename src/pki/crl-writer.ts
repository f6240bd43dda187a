/** Writes revocation lists as etcd reads them. */
import { buildName } from './certificate-builder.ts';
import { bigInteger, bitString, integer, objectId, rawSequence, sequence, time, toDer } from './der-writer.ts';
import { OID } from './oids.ts';

/**
 * Writes a version 2 CRL in DER, which every etcd release reads; since 3.6 it reads nothing else. At each handshake
 * etcd checks only the serial numbers, not the signature or dates (checkCRL in its client/pkg/transport). So the CA's
 * key, which may not be on this computer, is not needed. The signature is empty, since a throwaway key would add
 * nothing, and there is no next update, so the list cannot expire. It is protected by the permissions of its folder.
 * @param issuer informational only
 * @param revoked `serial` in hex, `at` in epoch milliseconds
 */
export function writeCrl(issuer: string, revoked: readonly { serial: string; at: number }[]): Buffer {
  const algorithm = () => sequence(objectId(OID.ecdsaWithSha256));
  const entries = revoked.map(({ serial, at }) => sequence(bigInteger(toInteger(serial)), time(at)));
  const list = sequence(
    // Version 2 is encoded as 1.
    integer(1),
    algorithm(),
    rawSequence(buildName({ commonName: issuer })),
    time(Math.max(0, ...revoked.map(({ at }) => at))),
    // RFC 5280, 5.1.2.6: without entries, their list must be absent.
    ...(entries.length > 0 ? [sequence(...entries)] : []),
  );
  return toDer(sequence(list, algorithm(), bitString(Buffer.of())));
}

/** DER integers are signed, so a serial number that starts with 0x80 or more needs a leading zero byte. */
function toInteger(serial: string): Buffer {
  const bytes = Buffer.from(serial.length % 2 === 0 ? serial : `0${serial}`, 'hex');
  return (bytes[0] ?? 0) < 0x80 ? bytes : Buffer.concat([Buffer.of(0), bytes]);
}
