/** Cause: the port accepts TCP connections, but nothing answers on them. */

import { t } from '../../../base/language.ts';
import { clusterIsHealthy } from '../../checks/contradictions.ts';
import { checkDials } from '../../checks/dials.ts';
import { hasHungMember } from '../../fix/conditions.ts';
import { isEndedWatch } from '../client/shared.ts';
import type { Cause, Pattern } from '../types.ts';

/**
 * curl times out between its Client Hello and the Server Hello. That suggests an MTU problem, because the server's
 * certificates are the first data to fill whole packets.
 */
const LOST_PACKETS: Pattern = {
  match: /^curl: \(28\)/,
  blames: 'unknown',
  when: (_line, _match, lines) =>
    lines.some(({ raw }) => /Client hello/i.test(raw)) && !lines.some(({ raw }) => /Server hello/i.test(raw)),
  title: t`The connection opens, but the TLS handshake gets no response`,
  instructions: [
    t`If a large ping fails and a smaller one works, lower the MTU of the VPN or overlay network on both ends (WireGuard: MTU = 1380).`,
    t`If the large ping works, etcd itself is hung or waiting for a quorum: check its log.`,
  ],
  commands: ['ping -c 3 -M do -s 1372 {remote}', 'ip link', ({ log }) => log()],
};

export const silentPort: Cause = {
  id: 'silent-port',
  family: 'network',
  title: t`The port accepts connections, then never responds or closes them immediately`,
  explanation: t`TCP works, but the handshake never starts. Usually etcd is running but waiting for its peers: without a quorum, it does not serve its client port. Otherwise a process is hung, or a load balancer (HAProxy, a Kubernetes service) has no running etcd behind it; in that case, etcd logs nothing.`,
  patterns: [
    LOST_PACKETS,
    {
      match: /(?:127\.0\.0\.1|localhost):2379 exceeded header timeout|TLS handshake timeout|SSL connection timeout/i,
      blames: 'other-end',
      when: (line, _match, lines) => !isEndedWatch(line, lines),
    },
  ],
  checks: [checkDials],
  covers: ['proxy-backend-dead'],
  ruledOutByLaterOutput: [clusterIsHealthy],
  instructions: [
    t`Check the members’ logs to see whether there is a quorum. If a process is hung or paused (SIGSTOP), restart it on its host.`,
    t`If you use a load balancer, check its backends and connect to the members directly.`,
  ],
  fixedBy: 'restart',
  isFixable: hasHungMember,
  commands: [({ status }) => status, ({ restart }) => restart],
};
