/** Members that are far from each other: what a host sends to some addresses arrives later. */
import { fileURLToPath } from 'node:url';
import { must, type Running, start } from '../setup/process.ts';
import type { Host } from './host.ts';
import { MEMBER_NET } from './network.ts';

/** Own routes for what comes out of the tunnel, so that it does not go in again. */
const TABLE = 77;

/**
 * @param ms what one direction takes, and so each round trip
 * @returns what ends it again
 */
export async function slowWay(
  host: Host,
  to: readonly { address: string }[],
  ms: number,
): Promise<() => Promise<void>> {
  // This path also holds in the benchmark's bundle.
  const script = fileURLToPath(new URL('../../test/lab/slow.pl', import.meta.url));
  const tunnel: Running = start('ip', ['netns', 'exec', host.ns, 'perl', script, String(ms)], { timeoutMs: 0 });
  await tunnel.until(/ready/);
  const settings = { ip_forward: 1, 'conf/all/rp_filter': 0, 'conf/slow0/rp_filter': 0, 'conf/slow0/accept_local': 1 };
  const write = Object.entries(settings).map(([name, value]) => `echo ${value} >/proc/sys/net/ipv4/${name}`);
  await must('ip', ['netns', 'exec', host.ns, 'sh', '-ec', write.join('\n')]);
  const commands = [
    'link set slow0 up',
    `rule add iif slow0 lookup ${TABLE}`,
    `route add ${MEMBER_NET}.0/24 dev eth0 table ${TABLE}`,
    ...to.map(({ address }) => `route add ${address}/32 dev slow0 src ${host.address}`),
  ];
  await must('ip', ['-n', host.ns, '-batch', '-'], { input: `${commands.join('\n')}\n` });
  return async () => {
    // The device and its routes go with the process.
    tunnel.child.kill('SIGKILL');
    await tunnel.done;
  };
}
