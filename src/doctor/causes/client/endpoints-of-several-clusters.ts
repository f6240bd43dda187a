/** Cause: a client gets different cluster IDs from its endpoints. */

import { t } from '../../../base/language.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import type { Cause } from '../types.ts';

export const endpointsOfSeveralClusters: Cause = {
  id: 'endpoints-of-several-clusters',
  family: 'client',
  title: t`The client’s endpoints belong to different clusters, or the cluster was recreated`,
  explanation: t`Every response carries the cluster ID, and the client received two different IDs. Either one of its endpoints belongs to another cluster, often a member that was started standalone, or all members were recreated or restored while the client was running.`,
  patterns: [
    {
      match: /Etcd Cluster ID changed from \S{1,40} to \S|UUID of the cluster changed from|EtcdClusterIdChanged/,
      blames: 'unknown',
    },
  ],
  checks: [checkPastedClients],
  instructions: [
    t`Get the member list from each endpoint separately. An endpoint with a different list belongs to another cluster: remove it from the client’s endpoints until it has joined this cluster.`,
    t`If all lists match, restart the client: the cluster was recreated.`,
  ],
  commands: ['etcdctl --endpoints=https://ADDRESS:2379 member list', 'etcdctl endpoint status -w json'],
};
