/** Explains why etcd's JSON gateway refuses every client once the profile limits a client to a key prefix. */

import { formatSome } from '../base/format.ts';
import { t } from '../base/language.ts';

/**
 * The usual advice, a certificate without a Common Name, would not help: such a cluster identifies its users by that
 * name.
 */
export function explainLimitedGateway(cluster: string, limitedClients: readonly string[]) {
  return {
    reason: t`${cluster} limits ${formatSome(limitedClients)} to a key prefix. That turns on authentication, and the gateway then accepts no certificate as a login.`,
    advice: t`Use etcdctl or a gRPC library, or remove "access" from the profile’s clients and replay it.`,
  };
}
