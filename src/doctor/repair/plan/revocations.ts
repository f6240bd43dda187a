/** A new certificate has a new serial number, which no revocation list has. So a revoked key is never signed again. */

import type { Evidence } from '../../evidence.ts';
import { memoize } from '../../queries.ts';
import { listFiles, readCertificates, type StoredCertificate } from './certificates.ts';

/** From the members' lists, where etcd ignores the issuer, and from the CA's own lists beside them. */
const listRevokedKeys = memoize((evidence: Evidence): string[] => {
  const enforced = evidence.members.flatMap(({ files }) => [files['client-crl'], files['peer-crl']]);
  const all = listFiles(evidence);
  const isListed = ({ info: { serial, issuer } }: StoredCertificate): boolean =>
    all.some(
      ({ file }) => file.crl?.serials.includes(serial) && (enforced.includes(file) || file.crl.issuer === issuer),
    );
  return all
    .flatMap(({ host, file }) => readCertificates(file, host).slice(0, 1))
    .filter(isListed)
    .map(({ info }) => info.publicKey);
});

export const isRevokedKey = (evidence: Evidence, publicKey: string | undefined): boolean =>
  publicKey !== undefined && listRevokedKeys(evidence).includes(publicKey);

/** A list that could not be read, or only in part, may name any certificate. */
export const hasUnknownRevocations = ({ members }: Evidence): boolean =>
  members.some(({ files: { 'client-crl': file } }) => file !== undefined && (file.crl?.isCut ?? !file.crl));
