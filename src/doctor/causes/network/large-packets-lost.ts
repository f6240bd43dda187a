import { t } from '../../../base/language.ts';
import { checkDials } from '../../checks/dials.ts';
import type { Cause } from '../types.ts';

export const largePacketsLost: Cause = {
  id: 'large-packets-lost',
  family: 'network',
  title: t`Small packets arrive and large ones are lost: no handshake completes`,
  explanation: t`A VPN, a tunnel or an overlay network accepts smaller packets (MTU) than the hosts at its ends send, and a firewall drops the message that reports this. Connecting, ping and short requests work, but certificates fill whole packets, and those are lost.`,
  checks: [checkDials],
  leadsTo: ['silent-port'],
  instructions: [
    t`Find the largest packet that gets through, and give the interfaces at both ends that MTU (28 bytes more than the number after -s).`,
    t`Where a router is in between, let it lower the size for all: "clamp MSS to path MTU".`,
  ],
  commands: ['ping -M do -s 1472 {address}', 'ping -M do -s 1372 {address}', 'sudo ip link set dev eth0 mtu 1400'],
};
