import { networkInterfaces } from 'node:os';
import { MAX_BYTES } from '../base/limits.ts';
import { readRegularFileSync } from '../base/regular-file.ts';

/** Interfaces of containers and virtual machines, unreachable from other hosts. */
export const INTERNAL_INTERFACE =
  /^(lo|docker|br-|veth|cni|cbr|flannel|cali|cilium|kube|nodelocaldns|tunl|virbr|vxlan|weave|lxc|lxd|podman)/;

/**
 * This computer's addresses, those of the default route's interface first. Empty on other systems than Linux, which
 * cannot be hosts.
 */
export function listOwnAddresses(): string[] {
  if (process.platform !== 'linux') return [];
  try {
    // The default route has the destination 00000000.
    const routes = readRegularFileSync('/proc/net/route', MAX_BYTES.settings).toString();
    const [, defaultDevice] = /^(\S+)\t0{8}\t/m.exec(routes) ?? [];
    return Object.entries(networkInterfaces())
      .filter(([device]) => !INTERNAL_INTERFACE.test(device))
      .sort(([one], [other]) => Number(other === defaultDevice) - Number(one === defaultDevice))
      .flatMap(([, entries = []]) => entries.map(({ address }) => address));
  } catch {
    // A sandbox may hide the network's configuration.
    return [];
  }
}
