/** Checks one certificate at its position in a chain: Go's Certificate.isValid. */

import { formatCount } from '../base/format.ts';
import { t } from '../base/language.ts';
import type { Certificate } from './certificate.ts';
import { getValidity } from './expiry.ts';
import { createProblem, type VerifyProblem } from './problems.ts';

/** `leaf` is the certificate that is verified, and `root` any trusted certificate, whether self-signed or not. */
export type ChainPosition = 'leaf' | 'intermediate' | 'root';

/** Go prints the same form; certificates have no fractions of a second. */
const formatTime = (moment: number): string => new Date(moment).toISOString().replace(/\.\d+Z$/, 'Z');

/**
 * Checks critical extensions, dates, CA flag and path length, but not key usage.
 * @param below the chain so far, leaf first
 * @param now epoch milliseconds
 */
export function findValidityProblem(
  certificate: Certificate,
  position: ChainPosition,
  below: readonly Certificate[],
  now: number,
): VerifyProblem | undefined {
  const { info, hasBasicConstraints, unhandledCritical } = certificate;
  const { notBefore, notAfter, pathLength } = info;
  if (unhandledCritical.length > 0)
    return createProblem(
      certificate,
      'unhandled-critical-extension',
      t`has a critical extension that Go does not recognize: ${unhandledCritical.join(', ')}.`,
      'x509: unhandled critical extension',
    );
  const goPrefix = `x509: certificate has expired or is not yet valid: current time ${formatTime(now)}`;
  const validity = getValidity(info, now);
  if (validity === 'not-yet-valid')
    return createProblem(
      certificate,
      position === 'leaf' ? 'not-yet-valid' : 'ca-not-yet-valid',
      t`is not valid before ${formatTime(notBefore)}; the current time is ${formatTime(now)}.`,
      `${goPrefix} is before ${formatTime(notBefore)}`,
    );
  if (validity === 'expired')
    return createProblem(
      certificate,
      position === 'leaf' ? 'expired' : 'ca-expired',
      t`expired at ${formatTime(notAfter)}; the current time is ${formatTime(now)}.`,
      `${goPrefix} is after ${formatTime(notAfter)}`,
    );
  if (position === 'intermediate' && !(hasBasicConstraints && info.isCa))
    return createProblem(
      certificate,
      'issuer-not-ca',
      t`cannot sign certificates: its basic constraints lack CA:TRUE.`,
      'x509: certificate is not authorized to sign other certificates',
    );
  // The leaf does not count.
  const casBelow = below.length - 1;
  if (pathLength !== undefined && casBelow > pathLength)
    return createProblem(
      certificate,
      'path-length',
      t`allows ${pathLength === 0 ? t`no CAs` : t`at most ${formatCount(pathLength, 'CA')}`} between itself and a leaf certificate, but there ${casBelow === 1 ? t`is 1` : t`are ${casBelow}`}.`,
      'x509: too many intermediates for path length constraint',
    );
  return undefined;
}
