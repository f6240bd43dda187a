/** Values that the evidence lacks. The catalog's commands have a word in capitals there. */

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

const NAME = `(?:${Object.keys(NAMES)
  .toSorted((a, b) => b.length - a.length)
  .map((name) => name.replace('.', String.raw`\.`))
  .join('|')})(?![\\w.'-])`;
/** A folder of a known path may have such a name, too: /etc/pki/CA. */
const PLACEHOLDER = new RegExp(
  String.raw`(?<=://)${NAME}|(?<![\w.$'/-]|grep -v )${NAME}(?!/)|(?<=\betcd-|_tcp\.)(?:NODE|DOMAIN)\b`,
  'g',
);

/** Whether a command can be run as it stands. */
export const isComplete = (command: string): boolean => command.search(PLACEHOLDER) < 0;

/** "openssl x509 -in <certificate file>": a shell refuses it, so that no half-filled command runs. */
export const describePlaceholders = (command: string): string =>
  command.replace(PLACEHOLDER, (name) => `<${NAMES[name] ?? name}>`);
