/** Cause: a member's host has a blackhole, unreachable or prohibit route to another member. */

import { t } from '../../../base/language.ts';
import { forEachMember } from '../../checks/helpers.ts';
import type { Cause } from '../types.ts';

export const routeBlocks: Cause = {
  id: 'route-blocks',
  family: 'network',
  title: t`A route on the host blocks traffic to another member`,
  explanation: t`The kernel sends nothing over an unreachable, blackhole or prohibit route, so every connection fails immediately or gets no response. Such routes are added by tools that block attackers, or by users taking a host out of service.`,
  checks: [
    forEachMember(({ name, facts }) =>
      Object.entries(facts?.blockedRoutes ?? {}).map(([address, route]) => {
        const [kind = '', destination = ''] = route.split(' ');
        return {
          text: t`${name} has the route "${kind} ${destination}", so it cannot reach ${address}.`,
          values: { kind, destination },
        };
      }),
    ),
  ],
  leadsTo: ['peer-unreachable', 'name-unknown', 'no-existing-cluster', 'member-down', 'listens-elsewhere'],
  instructions: t`Delete the route and find out what added it: it may come back when that program or the network restarts.`,
  commands: ['sudo ip route del {kind} {destination}', 'ip route'],
};
