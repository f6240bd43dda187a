/** Renders one certificate as labeled rows: subject, names, issuer, key, fingerprint and dates. */

import { formatDaysLeft, formatList } from '../../../src/base/format.ts';
import { t } from '../../../src/base/language.ts';
import { countDaysLeft, getValidity, isExpiryNear, isShortLived } from '../../../src/pki/expiry.ts';
import type { CertificateInfo } from '../../../src/pki/types.ts';
import { formatTime } from '../../../src/terminal/units.ts';
import { bad, dim, fitWidth, type Line, line, paragraph, type Rows, warn } from '../../lines.ts';
import type { Role } from '../../theme.ts';

export const INDENT = 3;
/** The width of the label column. Like every `cells` here, it counts terminal columns. */
export const LABEL = 12;

/** A label and its value, wrapped at the window's edge. */
export function renderFact(label: string, value: string | undefined, cells: number, role?: Role): Line[] {
  if (value === undefined || value === '') return [];
  return paragraph(value, cells - INDENT - LABEL - 1, { role }).map((text, row) =>
    line(' '.repeat(INDENT), fitWidth(dim(row === 0 ? label : ''), LABEL), text),
  );
}

/** @param now epoch milliseconds */
export function renderCertificate(info: CertificateInfo, cells: number, now: number): Rows {
  const names = [...info.ipAddresses, ...info.dnsNames].join(' ');
  return [
    renderFact(t`subject`, info.subject, cells),
    !info.isCa && renderFact(t`names`, names === '' ? t`none` : names, cells),
    !info.selfSigned && renderFact(t`issuer`, info.issuer, cells),
    renderFact(t`serial`, info.serial, cells),
    renderFact(t`key`, `${info.publicKeyAlgorithm}${formatUses(info)}`, cells),
    renderFingerprint(info.fingerprint, cells),
    renderFact(t`valid from`, formatTime(info.notBefore), cells, info.notBefore > now ? 'bad' : undefined),
    renderFact(t`valid until`, formatTime(info.notAfter), cells),
    line(' '.repeat(INDENT + LABEL), renderDaysLeft(info, now)),
  ];
}

function formatUses({ extendedKeyUsage, isCa }: CertificateInfo): string {
  if (isCa) return '';
  // A certificate without the EKU extension is not restricted.
  if (extendedKeyUsage === undefined) return t`, for any use`;
  const useLabels: Record<string, string> = {
    serverAuth: t`servers`,
    clientAuth: t`clients`,
    anyExtendedKeyUsage: t`any use`,
  };
  return t`, for ${formatList(extendedKeyUsage.map((use) => useLabels[use] ?? use))}`;
}

function renderDaysLeft(info: CertificateInfo, now: number) {
  if (getValidity(info, now) === 'not-yet-valid') return warn(t`▲ not yet valid: is a clock wrong?`);
  const days = countDaysLeft(info.notAfter, now);
  if (days < 0) return bad(`✗ ${formatDaysLeft(days)}`);
  return isExpiryNear(days, isShortLived(info, now)) ? warn(`▲ ${formatDaysLeft(days)}`) : dim(formatDaysLeft(days));
}

/** Formatted like openssl if that fits, otherwise without colons, and as a last resort split over two lines. */
function renderFingerprint(fingerprint: string, cells: number): Line[] {
  const withColons = fingerprint.replace(/^SHA256:/, '');
  const room = cells - INDENT - LABEL;
  const withoutColons = withColons.replaceAll(':', '');
  const fittingForm = [withColons, withoutColons].find((each) => each.length <= room);
  if (fittingForm !== undefined) return [line(' '.repeat(INDENT), fitWidth(dim('SHA-256'), LABEL), fittingForm)];
  const half = Math.ceil(withoutColons.length / 2);
  return [withoutColons.slice(0, half), withoutColons.slice(half)].map((part, row) =>
    line(' '.repeat(INDENT), fitWidth(dim(row === 0 ? 'SHA-256' : ''), LABEL), part),
  );
}
