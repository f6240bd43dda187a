/** Guesses from a setting's or file's name whether it means a CA file, a certificate or a key. */

import type { ClientFileRole } from '../evidence.ts';

/** "tlsCACert" becomes "tls ca cert". */
export const splitName = (name: string): string =>
  name
    .replace(/([a-z\d])([A-Z])|([A-Z])([A-Z][a-z])/g, '$1$3 $2$4')
    .toLowerCase()
    .replace(/[^a-z\d]+/g, ' ')
    .trim();

/** The first match wins: "ca_cert" is a CA, and "cert_key" a key. */
const ROLES: [ClientFileRole, RegExp][] = [
  [
    'ca',
    /\b(?:(?:etcd|tls|ssl|root)?ca(?:certs?|certificate|file|path|crt|keys)?|trust\w*|^verify$|root (?:cert\w*|cas?))\b/,
  ],
  ['certificate', /\bchain\b/],
  ['key', /\b(?:etcd|tls|ssl|priv|private|client)?key(?:file|path)?\b/],
  ['certificate', /\b(?:etcd|tls|ssl|client)?(?:cert|certificate|crt)(?:file|path)?\b/],
];

export const guessRole = (name: string): ClientFileRole | undefined =>
  ROLES.find(([, pattern]) => pattern.test(splitName(name)) || pattern.test(name.toLowerCase()))?.[0];
