/** Cause: the path's MTU is too small, so connections open but TLS handshakes stall. */

import { t } from '../../../base/language.ts';
import { checkDials } from '../../checks/dials.ts';
import type { Cause } from '../types.ts';

export const largePacketsLost: Cause = {
  id: 'large-packets-lost',
  family: 'network',
  title: t`Small packets arrive but large ones are dropped, so handshakes never complete`,
  explanation: t`A VPN, tunnel or overlay network has a smaller maximum packet size (MTU) than the hosts at either end, and a firewall drops the message that reports this. Connections, ping and short requests work, but certificates fill whole packets, which are lost.`,
  checks: [checkDials],
  leadsTo: ['silent-port'],
  instructions: [
    t`Find the largest packet that gets through, and set that MTU on the interfaces at both ends (the -s value plus 28 bytes).`,
    t`If there is a router in between, have it lower the size for all hosts: "clamp MSS to path MTU".`,
  ],
  commands: ['ping -M do -s 1472 {address}', 'ping -M do -s 1372 {address}', 'sudo ip link set dev eth0 mtu 1400'],
};
