/**
 * Decides whether a changed setting would admit clients or peers that are refused today. ./compare.ts stops such a
 * start, because what they read or write cannot be taken back.
 */

import { normalizeValue } from './guarded-settings.ts';

/** Values by flag. `readValue` gives '' for a flag that is unset or false. */
type Settings = Readonly<Record<string, string>>;

const readValue = (settings: Settings, flag: string): string => normalizeValue(flag, settings[flag]);
const toList = (value: string): string[] => value.split(',').filter(Boolean);

/** @param flag a setting whose value differs between `before` and `after` */
export function admitsMore(flag: string, before: Settings, after: Settings): boolean {
  const [previous, value] = [readValue(before, flag), readValue(after, flag)];
  const prefix = flag.includes('peer-') ? 'peer-' : '';
  const addedItems = toList(value).filter((each) => !toList(previous).includes(each));

  if (flag.endsWith('client-cert-auth')) return value === '';
  if (flag.endsWith('auto-tls') || flag.endsWith('-san-verification')) return value !== '';
  // Another CA file may trust more certificates, and another CRL may revoke fewer.
  if (flag.endsWith('ca-file')) return asksForCertificate(before, prefix);
  if (flag.endsWith('crl-file')) return previous !== '';
  if (flag.includes('-cert-allowed-')) return previous !== '' && (value === '' || addedItems.length > 0);
  if (!flag.startsWith('listen-')) return false;
  const isProtected = (url: string) => /^(?:https|unixs):/.test(url) && asksForCertificate(after, prefix);
  return !addedItems.every(isProtected);
}

/** A trusted CA alone makes etcd ask for a certificate. */
const asksForCertificate = (settings: Settings, prefix: string): boolean =>
  ['client-cert-auth', 'trusted-ca-file', 'ca-file'].some((flag) => readValue(settings, prefix + flag) !== '');
