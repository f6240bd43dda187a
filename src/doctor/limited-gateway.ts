/** Why the JSON gateway of a cluster with a key prefix refuses a client, and what to do. */

import { formatSome } from '../base/format.ts';
import { t } from '../base/language.ts';

/** Such a cluster knows its users by their certificates, so the usual advice, one without a common name, would not help. */
export function explainLimitedGateway(cluster: string, limitedClients: readonly string[]) {
  return {
    reason: t`${cluster} limits ${formatSome(limitedClients)} to a key prefix. That turns on authentication, and the gateway then accepts no certificate as a login.`,
    advice: t`Use etcdctl or a gRPC library, or remove "access" from the profile’s clients and replay it.`,
  };
}
