// Runs a command where no network but loopback exists, if this machine allows it.
import { spawnSync } from 'node:child_process';

/** Each brings loopback up, with whatever tool is there. */
const ALL_ADDRESSES = ['ip link set lo up', 'ifconfig lo up', 'busybox ip link set lo up'];
/** As on macOS, 127.0.0.2 does not exist then. */
const ONE_ADDRESS = [
  'ip link set lo up && ip address del 127.0.0.1/8 dev lo && ip address add 127.0.0.1/32 dev lo',
  'ifconfig lo 127.0.0.1 netmask 255.255.255.255 up',
  'busybox ifconfig lo 127.0.0.1 netmask 255.255.255.255 up',
];

/** Root needs a network namespace only; a user also needs a user namespace, in which the user stays the same. */
const listPrefixes = (script) => [
  ['unshare', '--net', '--', 'sh', '-c', script, 'sh'],
  [
    ...['unshare', '--user', '--map-current-user', '--keep-caps', '--net', '--', 'sh', '-c', script, 'sh'],
    // Only the step before needs capabilities. Tests check what an ordinary user may not do.
    ...['setpriv', '--ambient-caps=-all', '--inh-caps=-all', '--'],
  ],
];

const canRun = ([command, ...args]) => spawnSync(command, [...args, 'true'], { stdio: 'ignore' }).status === 0;

/** @returns {string[]} the words to put before a command; none where this machine offers no network namespaces */
export function isolation({ hasOneAddress = false } = {}) {
  const attempts = (hasOneAddress ? ONE_ADDRESS : ALL_ADDRESSES).map((line) => `{ ${line}; } 2>/dev/null && exec "$@"`);
  return listPrefixes([...attempts, 'exit 1'].join('; ')).find(canRun) ?? [];
}
