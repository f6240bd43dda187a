/** Runs a job of ./upkeep-by-hand.sh on the first three hosts. */
import { fileURLToPath } from 'node:url';
import type { Run } from '../report.ts';
import type { FilledCluster } from './filled-cluster.ts';

const SCRIPT = fileURLToPath(new URL('../../bench/width/upkeep-by-hand.sh', import.meta.url));

export function runByHand({ lab, sshConfig, etcdctl, exec }: FilledCluster, job: string, argument = ''): Promise<Run> {
  const addresses = lab.hosts.slice(0, 3).map(({ address }) => address);
  return exec(['bash', SCRIPT, job, sshConfig, addresses.join(' '), argument, ...etcdctl]);
}
