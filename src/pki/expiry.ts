/** Evaluates the dates of a certificate: whether it is valid, due for renewal, or about to expire. Pure. */

import { DAY_MS } from '../base/time.ts';

/**
 * Counts the whole days until a certificate expires; 0 means today. After that the days since, as a negative number: -1 as soon as it
 * has expired.
 * @param notAfter epoch milliseconds, as is `now`
 */
export function countDaysLeft(notAfter: number, now: number): number {
  const days = (notAfter - now) / DAY_MS;
  return days > 0 ? Math.floor(days) : Math.min(-1, Math.ceil(days));
}

type Dates = Readonly<Record<'notBefore' | 'notAfter', number>>;

/** By Go's rule (crypto/x509, Certificate.isValid): both limits are inclusive. @param now epoch milliseconds, by the verifier's clock */
export function getValidity({ notBefore, notAfter }: Dates, now: number): 'not-yet-valid' | 'valid' | 'expired' {
  if (now < notBefore) return 'not-yet-valid';
  return now > notAfter ? 'expired' : 'valid';
}

/** The share of a certificate's lifetime that has passed: 0 at its start, 1 at its end. */
export const getLifeShare = ({ notBefore, notAfter }: Dates, now: number): number =>
  (now - notBefore) / Math.max(1, notAfter - notBefore);

/**
 * Fraction of its lifetime after which a certificate is due for renewal. A CA is due later; certificates below it
 * cannot outlive it.
 */
const DUE_AT_SHARE = { leaf: 2 / 3, ca: 0.9 } as const;

export const isRenewalDue = (info: Dates & { isCa: boolean }, now: number): boolean =>
  getLifeShare(info, now) >= (info.isCa ? DUE_AT_SHARE.ca : DUE_AT_SHARE.leaf);

/** When {@link isRenewalDue} becomes true. Epoch milliseconds. */
export const getDueTime = ({ notBefore, notAfter, isCa }: Dates & { isCa: boolean }): number =>
  notBefore + (notAfter - notBefore) * (isCa ? DUE_AT_SHARE.ca : DUE_AT_SHARE.leaf);

/** Certificates with a shorter life need automatic renewal: manual renewal is forgotten too easily. */
export const SHORT_LIFE_DAYS = 45;

/** Warn about an expiry from this many days on. */
const EXPIRY_WARNING_DAYS = 30;

/**
 * Whether to warn about the remaining days. Short-lived certificates (Vault issues them for hours or days) get a
 * warning only once they are due for renewal.
 */
export const isExpiryNear = (daysLeft: number, isShortLived = false): boolean =>
  daysLeft <= EXPIRY_WARNING_DAYS && !isShortLived;

/** True if few days are left of a certificate that is not yet due for renewal. */
export const isShortLived = (info: Dates & { isCa: boolean }, now: number): boolean =>
  countDaysLeft(info.notAfter, now) <= EXPIRY_WARNING_DAYS && !isRenewalDue(info, now);

/**
 * True if automatic renewal on the host has replaced this certificate. `presented` is the certificate that the host's
 * member sent in a TLS handshake. A host renews all its certificates together, so if that one is newer, this one was
 * replaced too.
 */
export const isReplacedByHost = (
  { notBefore }: Pick<Dates, 'notBefore'>,
  presented: Pick<Dates, 'notBefore'> | undefined,
): boolean => presented !== undefined && notBefore < presented.notBefore;
