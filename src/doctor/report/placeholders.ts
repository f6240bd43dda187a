/**
 * The fix commands in the catalog of causes have placeholders in capitals, such as CA-FILE, for values that the evidence
 * may lack. This file finds the placeholders that were not filled in, and describes them for the user.
 */

import { t } from '../../base/language.ts';

const NAMES: Readonly<Record<string, string>> = {
  ADDRESS: t`address`,
  ARCH: t`architecture`,
  CA: t`CA file`,
  'CA-FILE': t`CA file`,
  CAKEY: t`CA key file`,
  CERTIFICATE: t`certificate file`,
  'CERTIFICATE-FILE': t`certificate file`,
  CONTAINER: t`container`,
  DOMAIN: t`domain`,
  FILE: t`file`,
  FLAG: t`flag`,
  HOST: t`host`,
  ID: t`member ID`,
  'INTERMEDIATE.pem': t`intermediate CA file`,
  KEY: t`key file`,
  'KEY-FILE': t`key file`,
  'LEAF.pem': t`certificate file`,
  NAME: t`name`,
  NODE: t`node`,
  PEER: t`other member`,
  PID: t`process ID`,
  POD: t`pod`,
  PORT: t`port`,
  PREFIX: t`prefix`,
  PROCESS: t`process ID`,
  PROFILE: t`profile`,
  REMOTE: t`address`,
  REVISION: t`revision`,
  ROLE: t`role`,
  TARGET: 'host:port',
};

/** Any of the placeholders, longest first, and not as the start of a longer word. */
const NAME = `(?:${Object.keys(NAMES)
  .toSorted((a, b) => b.length - a.length)
  .map((name) => name.replace('.', String.raw`\.`))
  .join('|')})(?![\\w.'-])`;
const PLACEHOLDER = new RegExp(
  [
    // The host of a URL.
    `(?<=://)${NAME}`,
    // A word of its own: not a variable, a pattern for grep, or a folder such as /etc/pki/CA.
    String.raw`(?<![\w.$'/-]|grep -v )${NAME}(?!/)`,
    // The end of a pod's name or of an SRV record.
    String.raw`(?<=\betcd-|_tcp\.)(?:NODE|DOMAIN)\b`,
  ].join('|'),
  'g',
);

/** Whether a command can be run as it stands. */
export const isComplete = (command: string): boolean => command.search(PLACEHOLDER) < 0;

/**
 * Rewrites placeholders as in "openssl x509 -in <certificate file>". A shell rejects that syntax, so a half-filled command
 * cannot run by accident.
 */
export const describePlaceholders = (command: string): string =>
  command.replace(PLACEHOLDER, (name) => `<${NAMES[name] ?? name}>`);
