/** Reads what openssl prints of certificates: x509 with any of its options, s_client and verify. */

import { normalizeIp } from '../../pki/ip.ts';
import type { PrintedCertificate, PrintedFacts, PrintedOutput } from './types.ts';

const USAGES: Readonly<Record<string, string>> = {
  'TLS Web Server Authentication': 'serverAuth',
  'TLS Web Client Authentication': 'clientAuth',
  'Any Extended Key Usage': 'anyExtendedKeyUsage',
};
const IN_FILE = /(?:^| )-in[= ]+["']?(?<path>[^\s"'|]+)/;
const DATE = '(?<date>[A-Z][a-z]{2} +\\d{1,2} [\\d:]{8} \\d{4} GMT)';
const NOT_BEFORE = new RegExp(`\\bnot ?before ?[:=] ?${DATE}`, 'i');
const NOT_AFTER = new RegExp(`\\bnot ?after ?[:=] ?${DATE}`, 'i');
const SUBJECT = /^subject ?[:=] ?(?<name>\S.*)$/i;
const ISSUER = /^issuer ?[:=] ?(?<name>\S.*)$/i;
const NAMES = /^(?:DNS|IP(?: Address)?|URI|email):\S/;
const ACCEPTED = /^(?<path>\S+): OK$/;

/** "CN = pi1, O = lab", "/O=lab/CN=pi1" and "O=lab, CN=pi1" are one name. */
const normalizeName = (text: string): string =>
  text
    .replace(/^\//, '')
    .split(/\s*[,/]\s*(?=[A-Z][A-Za-z]*\s*=)/)
    .map((part) => part.replace(/\s*=\s*/, '='))
    .toSorted()
    .join(',');

const parseNames = (row: string): NonNullable<PrintedCertificate['names']> => {
  const all = row.split(/,\s*/).map((each) => /^(DNS|IP(?: Address)?):(.+)$/.exec(each.trim()) ?? []);
  const list = (kind: RegExp) => all.flatMap(([, type = '', value = '']) => (kind.test(type) ? value : []));
  return { dnsNames: list(/^DNS/), ipAddresses: list(/^IP/).map(normalizeIp) };
};

const toTime = (pattern: RegExp, row: string): number | undefined => {
  const time = Date.parse(pattern.exec(row)?.groups?.date ?? '');
  return Number.isNaN(time) ? undefined : time;
};

/**
 * @param before the row above, which may be this row's heading
 * @returns the certificate's fields in this row; undefined if it has none
 */
function readRow(row: string, before: string): PrintedCertificate | undefined {
  const notBefore = toTime(NOT_BEFORE, row);
  const notAfter = toTime(NOT_AFTER, row);
  const [subject, issuer] = [SUBJECT, ISSUER].map((pattern) => pattern.exec(row)?.groups?.name);
  if (notBefore !== undefined || notAfter !== undefined)
    return { ...(notBefore !== undefined && { notBefore }), ...(notAfter !== undefined && { notAfter }) };
  if (subject !== undefined) return { subject: normalizeName(subject) };
  if (issuer !== undefined) return { issuer: normalizeName(issuer) };
  if (NAMES.test(row)) return { names: parseNames(row) };
  if (/Extended Key Usage/.test(before))
    return { usages: row.split(/,\s*/).map((each) => USAGES[each.trim()] ?? each.trim()) };
  const ca = /^CA:(TRUE|FALSE)\b/.exec(row)?.[1];
  return ca === undefined ? undefined : { isCa: ca === 'TRUE' };
}

/** Whether this is the full output of `-text`, up to the second "Signature Algorithm". Only then is an absent field missing in the certificate. */
const isComplete = (rows: readonly string[]): boolean =>
  rows.some((row) => /^Version: 3\b/.test(row)) && rows.filter((row) => /^Signature Algorithm:/.test(row)).length > 1;

/** "MD5(stdin)= HEX" from openssl, "HEX  -" from md5sum, or "Modulus=HEX". */
const DIGEST = /^(?:(?:[\w-]*\()?(?:stdin|-)\)?\s*=\s*|Modulus=)?(?<digest>[\da-fA-F]{32,2048})(?:\s+-)?$/;

/**
 * Reads the digest from "openssl … -modulus | openssl md5" and similar commands, which print the same for a certificate
 * and its key.
 */
function readPublicKey(command: string, rows: readonly string[]): PrintedFacts['publicKey'] {
  const [, tool, path] = /^openssl (x509|rsa|ec|pkey)\b.*(?:^| )-in[= ]+["']?([^\s"'|]+)/.exec(command) ?? [];
  const digest = rows.flatMap((row) => DIGEST.exec(row)?.groups?.digest ?? [])[0];
  if (path === undefined || digest === undefined || !/-(?:modulus|pubkey|pubout)\b/.test(command)) return undefined;
  return { path, digest: digest.toLowerCase(), isCertificate: tool === 'x509' };
}

export function readCertificates({ command, rows: untrimmedRows }: PrintedOutput): PrintedFacts {
  const rows = untrimmedRows.map((row) => row.trim());
  const certificates: PrintedCertificate[] = [];
  const path = IN_FILE.exec(command)?.groups?.path;
  rows.forEach((row, index) => {
    const fields = readRow(row, rows[index - 1] ?? '');
    if (fields === undefined) return;
    const last = certificates.at(-1);
    // The same field again begins the next certificate.
    if (last === undefined || Object.keys(fields).some((key) => key in last))
      certificates.push({ ...(path !== undefined && { path }), ...fields });
    else Object.assign(last, fields);
  });
  const [only, ...others] = certificates;
  if (only !== undefined && others.length === 0 && isComplete(rows)) {
    only.names ??= { dnsNames: [], ipAddresses: [] };
    only.usages ??= [];
    only.isCa ??= false;
  }
  const verified = /^openssl verify\b/.test(command)
    ? rows.flatMap((row) => ACCEPTED.exec(row)?.groups?.path ?? [])
    : [];
  const publicKey = readPublicKey(command, rows);
  return {
    ...(certificates.length > 0 && { certificates }),
    ...(verified.length > 0 && { verified }),
    ...(publicKey && { publicKey }),
  };
}
