/** Cause: a host that was left out of a restore or rescue has come back, and runs its old member. */

import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { describeProblem } from '../../../plan/recovery.ts';
import { LEFT_OUT, REVOKED } from '../../checks/start-refused.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS, type Pattern } from '../types.ts';

const detectReturnedHosts: Check = ({ returnedHosts }) => {
  if (returnedHosts === undefined) return [];
  const hosts = Object.keys(returnedHosts);
  const memberAddArguments = hosts.map((name) => quote(`${name}=${returnedHosts[name]}`));
  return {
    hosts,
    isDecisive: true,
    title: describeProblem({ problem: 'returned', hosts }),
    text: t`etcd on ${formatList(hosts)} still has this cluster’s certificates, and may have accepted writes that this cluster lacks.`,
    instructions: t`Stop the old etcd and add the host again. The plan first shows whether its data is newer; that data is moved aside, not deleted:`,
    commands: [`etcd-wizard member add PROFILE ${memberAddArguments.join(' ')}`],
  };
};

const REFUSAL: Omit<Pattern, 'match'> = {
  certainty: 'proved',
  instructions: [
    t`If the host was removed or left out, add it again with the command in that line.`,
    t`If it is still a member, delete the recorded refusal on that host. Its service then asks the other members again:`,
  ],
  commands: ['sudo rm -f {record}'],
};

export const hostReturned: Cause = {
  id: 'host-returned',
  family: 'membership',
  title: t`A host that a restore or rescue left out is running its old member again`,
  explanation: t`Its etcd does not know that the cluster went on without it. If a majority of the old members return, they form a second cluster. Clients that still list their addresses then read old data, and write data that the real cluster never sees.`,
  patterns: [
    {
      ...REFUSAL,
      match: LEFT_OUT,
      title: t`The cluster was restored or rescued without this host, so its old member does not start`,
    },
    {
      ...REFUSAL,
      match: REVOKED,
      title: t`Another member has refused this host as revoked, so its member does not start`,
    },
  ],
  checks: [detectReturnedHosts],
  leadsTo: ['cluster-id-mismatch', 'wrong-ca', 'ca-same-name-other-key', ...DOWNTIME_EFFECTS],
  instructions: t`Stop etcd on that host, and add the host to the cluster again.`,
};
