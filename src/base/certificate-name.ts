/** Localized names of certificates and of the ports that present them. */
import { t } from './language.ts';

const TRANSLATED_NAMES: Readonly<Record<string, string>> = {
  CA: t`CA`,
  'peer CA': t`peer CA`,
  client: t`client`,
  peer: t`peer`,
  server: t`server`,
};

/** The client's name in `client NAME`; undefined for any other certificate. */
export const getClientName = (certificate: string): string | undefined => /^client (.+)$/.exec(certificate)?.[1];

/** @param name as in JSON: `server`, `peer`, `client`, `client NAME`, `CA`, `peer CA`, `apiserver` */
export function formatCertificate(name: string): string {
  const client = getClientName(name);
  return client === undefined ? (TRANSLATED_NAMES[name] ?? name) : t`client ${client}`;
}
