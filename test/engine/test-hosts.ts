/** The `hosts` of a profile for members that a test has started on this machine. */
import type { TestCluster } from '../health/cluster.ts';

export const listHosts = ({ members }: TestCluster) =>
  members.map(({ name, address, clientPort, peerPort }) => ({ name, address, clientPort, peerPort }));

/** Names the servers m1, m2 and so on. */
export const nameHosts = (servers: readonly { port: number }[]) =>
  servers.map(({ port }, at) => ({ name: `m${at + 1}`, address: '127.0.0.1', clientPort: port, peerPort: 2380 + at }));
