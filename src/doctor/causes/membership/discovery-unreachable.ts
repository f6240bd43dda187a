/** Cause: etcd cannot reach its discovery service at the first start. */

import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';

export const discoveryUnreachable: Cause = {
  id: 'discovery-unreachable',
  family: 'membership',
  title: t`etcd cannot reach the discovery service and keeps retrying`,
  explanation: t`At first start, etcd gets the other members from the service set in --discovery. Until then, it does not serve clients.`,
  patterns: [
    {
      match: anyOf([
        /error connecting to \S{1,300}, retrying in/,
        'retry connecting to discovery service',
        'failed to get from discovery server',
        /failed to (?:get cluster (?:size|members) from|register members itself to) the discovery service/,
        'error while waiting for peers',
        /discovery: (?:too many retries|bad discovery endpoint|failed to connect)/,
      ]),
      searchIn: 'message-and-error',
    },
    { match: /discovery: (?:error #|cluster status check)/, certainty: 'possible' },
  ],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: [
    t`Test the discovery URL from this host with curl. If it is only reachable through a proxy, set --discovery-proxy.`,
    t`The quickest fix needs no service: remove --discovery and list all members in --initial-cluster, identically on every host.`,
  ],
};
