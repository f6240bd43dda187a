/** A client that the repair gave a new name passes the handshake, but has no permissions until etcd has that user. */

import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { isDenied } from '../../doctor/client/check-access.ts';
import type { ClientTest } from '../../doctor/client/evidence.ts';
import { isOwnPair } from '../../doctor/client/find-files.ts';
import { command, head, type ReportSection, text } from '../../doctor/report/sections.ts';

const getUser = ({ files }: ClientTest): string | undefined => files.certificate?.certificates[0]?.commonName;

/** Any other client may simply not be allowed to read the key that the doctor asks for. */
export function findMissingUser(before: readonly ClientTest[], after: readonly ClientTest[]): string | undefined {
  const known = before.map(getUser);
  const renamed = after.find((test) => {
    const { config, files, probes } = test;
    if (config.hasLogin || files.certificate === undefined || !isOwnPair(test, files.certificate)) return false;
    return !known.includes(getUser(test)) && probes.some(isDenied);
  });
  return renamed && getUser(renamed);
}

export const explainMissingUser = (user: string): ReportSection[] => [
  head('warn', t`etcd accepts the new certificate, but its user "${user}" has no permissions yet.`),
  text(t`As etcd’s administrator, add the user. Then grant it the role that it needs, in place of ROLE:`),
  command(quoteAll(['etcdctl', 'user', 'add', user, '--no-password'])),
  command(quoteAll(['etcdctl', 'user', 'grant-role', user, 'ROLE'])),
];
