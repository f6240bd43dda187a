import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { type Cause, DOWN } from '../types.ts';

export const discoveryUnreachable: Cause = {
  id: 'discovery-unreachable',
  family: 'membership',
  title: t`etcd cannot reach the discovery service, and tries again and again`,
  explanation: t`At the first start etcd asks the service of --discovery for the other members. It answers no client before it has them.`,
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
      on: 'text',
    },
    { match: /discovery: (?:error #|cluster status check)/, certainty: 'possible' },
  ],
  leadsTo: DOWN,
  instructions: [
    t`Open the discovery URL from this host with curl. If only a proxy leads there, name it in --discovery-proxy.`,
    t`The shortest way needs no service: take --discovery out, and list all members in --initial-cluster, the same on each.`,
  ],
};
