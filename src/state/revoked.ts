/** Keeps revoked certificates in a form that a CRL can hold. etcd rejects every client while it cannot parse its CRL. */
import type { RevokedCertificate } from '../plan/controller-state.ts';

/** A CRL has four digits for the year. */
const END_OF_DATES = Date.UTC(10_000, 0);

/**
 * Normalizes the serial and the revocation date. An impossible date becomes 0 instead of discarding the entry: etcd
 * ignores the date, and the certificate must stay revoked.
 */
export function repairRevoked(entry: RevokedCertificate): RevokedCertificate {
  // DER allows no leading zero bytes in an integer. One zero digit is put back if the hex needs it for whole bytes.
  const digits = entry.serial.replace(/^0+(?=.)/, '');
  return {
    ...entry,
    serial: digits.length % 2 === 0 ? digits : `0${digits}`,
    at: entry.at >= 0 && entry.at < END_OF_DATES ? entry.at : 0,
  };
}
