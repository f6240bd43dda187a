import { t } from '../../../base/language.ts';
import { forEachMember } from '../../checks/helpers.ts';
import type { Cause } from '../types.ts';

export const routeBlocks: Cause = {
  id: 'route-blocks',
  family: 'network',
  title: t`A route on the host forbids the way to another member`,
  explanation: t`For a route of the kind unreachable, blackhole or prohibit the kernel sends nothing, so each connection fails at once or gets no answer. Programs that lock out attackers add such routes, and users who take a host out of service.`,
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
  instructions: t`Delete the route, and find out what added it: it may come back with the next start of that program or of the network.`,
  commands: ['sudo ip route del {kind} {destination}', 'ip route'],
};
