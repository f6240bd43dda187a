import { t } from '../../../base/language.ts';
import { checkPastedClients } from '../../checks/pasted-clients.ts';
import type { Cause } from '../types.ts';

export const endpointsOfSeveralClusters: Cause = {
  id: 'endpoints-of-several-clusters',
  family: 'client',
  title: t`The client’s endpoints belong to different clusters, or the cluster was made anew`,
  explanation: t`Each cluster has an ID, which comes with every answer. The client got two of them. Either one of its endpoints is a member of another cluster, often a single one that was started by itself, or all members were set up anew or restored while the client was running.`,
  patterns: [
    {
      match: /Etcd Cluster ID changed from \S{1,40} to \S|UUID of the cluster changed from|EtcdClusterIdChanged/,
      blames: 'nobody',
    },
  ],
  checks: [checkPastedClients],
  instructions: [
    t`Ask each endpoint by itself for its members. One with another list than the others belongs to another cluster: take it out of the client’s endpoints until it has joined this one.`,
    t`If all have the same list, restart the client: the cluster was made anew.`,
  ],
  commands: ['etcdctl --endpoints=https://ADDRESS:2379 member list', 'etcdctl endpoint status -w json'],
};
